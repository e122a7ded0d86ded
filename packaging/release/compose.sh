#!/bin/sh
# usage: compose.sh FOLDER VERSION     writes the Compose bundle to FOLDER, and beside it its compose.yml, which is all that an upgrade replaces.
# It is the Compose file of a clone, but pulls VERSION from REGISTRY. The project and its volumes keep their names, so that an installation
# can move from a clone. The manual is at HOMEPAGE, and the date of all files is SOURCE_DATE_EPOCH.
set -eu
out=$(realpath "$1") version=$2
cd "$(dirname "$0")/../containers"
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
sed -E -e "s|^( *image: )(quorate-[a-z]+)\$|\\1$REGISTRY/\\2:$(echo "$version" | tr + _)|" \
    -e '/^ *(pull_policy|build):/d; /^ *# Only one service builds/d' \
    -e 's|, which an upgrade of the clone does not touch|, because an upgrade replaces this file|' \
    -e "s|docs/containers.md|${HOMEPAGE%/}/blob/v$version/&|" compose.yml >"$out/compose.yml"
mkdir "$dir/quorate-compose"
cp "$out/compose.yml" coordinator.yml probe.yml "$dir/quorate-compose/"
tar -c -C "$dir" --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX quorate-compose |
    gzip -9n >"$out/quorate-$version-compose.tar.gz"
