#!/bin/sh
# usage: images.sh VERSION ARCH     (by `make images`) builds the images of ARCH from the packages in build/deb/, and writes them to
# build/images/, as `docker load` and `podman load` read them. No registry of images is asked: the base is made of Debian's packages.
set -eu
version=$1 arch=$2
tag=$(echo "$version" | tr + _) # a tag may not contain +
cd "$(dirname "$0")/../.."
out=$PWD/build/images
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct 2>/dev/null) || SOURCE_DATE_EPOCH=$(stat -c %Y CHANGELOG.md)
export SOURCE_DATE_EPOCH
mkdir -p "$out"
quietly() { "$@" >"$out/log" 2>&1 || { tail -20 "$out/log" >&2; echo "make images: the whole log is $out/log" >&2; exit 1; }; }
images() { quietly buildah --root "$out/storage" --runroot "$out/run" "$@"; }

if ! buildah --root "$out/storage" --runroot "$out/run" inspect --type image localhost/debian >/dev/null 2>&1; then
    quietly mmdebstrap --quiet --variant=apt bookworm "$out/base.tar"
    images from --name base scratch
    images add base "$out/base.tar" /
    images commit --rm base localhost/debian
    rm "$out/base.tar"
fi
for program in quorate-probe quorate-coordinator; do
    archive=$out/${program}_${version}_$arch.tar
    images build --isolation chroot --format docker --timestamp "$SOURCE_DATE_EPOCH" --platform "linux/$arch" --layers --pull-never \
        --build-arg "BUILDPLATFORM=linux/$(dpkg --print-architecture)" --build-arg DEBIAN=localhost/debian --build-arg PACKAGES=ready --target "$program" --tag "$program:$tag" \
        --label "org.opencontainers.image.version=$version" ${HOMEPAGE:+--label "org.opencontainers.image.source=$HOMEPAGE"} \
        --file packaging/containers/Containerfile .
    rm -f "$archive"
    images push "$program:$tag" "docker-archive:$archive:$program:$tag"
    echo "  build/images/${archive##*/}"
done
