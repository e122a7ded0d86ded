#!/bin/sh
# usage: released-images.sh VERSION     builds the images of a released version from its packages and with its own scripts, into
# build/released/VERSION/images/. It needs `tests/systems/released.sh --packages` first. A second run does nothing.
set -eu
cd "$(dirname "$0")/../.."
version=$1 folder=$PWD/build/released/$1
[ ! -e "$folder/images" ] || exit 0
work=build/images/released
rm -rf "$work"
mkdir -p build/images/storage build/images/run "$work/build/deb" "$work/build/images" "$work/images"
git archive "$(cat "$folder/.done")" packaging/containers | tar -x -C "$work"
cp "$folder"/packages/*.deb "$work/build/deb/"
ln -s ../../../storage ../../../run "$work/build/images/" # the base image is shared
sh "$work/packaging/containers/images.sh" "$version" "$(dpkg --print-architecture)"
mv "$work"/build/images/*.tar "$work/images/"
mv "$work/images" "$folder/"
rm -rf "$work"
