#!/bin/sh
# usage: tree.sh FOLDER VERSION     makes FOLDER the source package of this tree: a copy with the folder `debian` at its top.
# What was compiled in FOLDER/build stays there. MAINTAINER and HOMEPAGE name the publisher, if there is one.
set -eu
cd "$(dirname "$0")/../.."
tree=$1 version=$2 maintainer=${MAINTAINER:-Unpublished build <nobody@unpublished.invalid>}
mkdir -p "$tree"
rsync -a --delete --exclude=/.git --exclude='/build*' --exclude=/debian --exclude=/fleet --exclude=__pycache__ --exclude=.mypy_cache ./ "$tree/"
rsync -a --delete --exclude=build.sh --exclude=tree.sh --exclude=sysroot.sh packaging/debian/ "$tree/debian/"
# The dashboard is built already, so that building from the source package needs neither Node.js nor its packages.
mkdir -p "$tree/build/web"
[ ! -e build/web/files.c ] || cp build/web/files.c "$tree/build/web/"
{
    head -n 1 packaging/debian/control
    printf 'Maintainer: %s\n' "$maintainer"
    [ -z "${HOMEPAGE:-}" ] || printf 'Homepage: %s\n' "$HOMEPAGE"
    tail -n +2 packaging/debian/control
} >"$tree/debian/control"

# One history is enough: CHANGELOG.md is what people read. The date makes the build reproducible.
date=$(git log -1 --format=%cD 2>/dev/null) || date=$(date -R -r CHANGELOG.md)
printf 'quorate (%s) unstable; urgency=medium\n\n  * What changed is in CHANGELOG.md.\n\n -- %s  %s\n' \
    "$version" "$maintainer" "$date" >"$tree/debian/changelog"
