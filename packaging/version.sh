#!/bin/sh
# usage: version.sh     prints the version of this tree. The newest heading of CHANGELOG.md names the release, such as 0.3.0.
#
#   0.3.0              the unchanged commit with the tag v0.3.0, or `git archive` of it
#   0.3.0+N.gHASH      any other commit. N counts the commits since the release.
#   0.3.0+0.tT.gHASH   an archive, or a clone whose history does not reach back to the release. T is the time of the commit.
#   0.3.0+0.dev        any other tree without git
#
# dpkg and SemVer accept these forms, and dpkg sorts them by N and T. The count begins at the commit in tests/released. A commit cannot name
# itself, so until that line exists it begins at the tag, or else at the commit that added the heading.
set -eu
release=$(sed -n 's/^## \[\([0-9.]*\)\].*/\1/p' CHANGELOG.md | head -1)
# shellcheck disable=SC2016
archived='$Format:%D$' # `git archive` puts the names of the commit here (.gitattributes)
# shellcheck disable=SC2016
stamp='$Format:t%ct.g%h$'
case $stamp in t*) ;; *) stamp=dev ;; esac

commit() { git rev-parse -q --verify "$1^{commit}" 2>/dev/null; }
if [ ! -e .git ] || ! head=$(commit HEAD); then
    case "$archived," in
    *"tag: v$release,"*) echo "$release" ;;
    *) echo "$release+0.$stamp" ;;
    esac
elif [ "$(commit "refs/tags/v$release")" = "$head" ] && [ -z "$(git --no-optional-locks status --porcelain)" ]; then
    echo "$release"
else
    recorded=$(awk -v release="$release" '$1 == release { print $2 }' tests/released 2>/dev/null) || true
    released=$(commit "${recorded:-refs/tags/v$release}") || [ -n "$recorded" ] ||
        released=$(git log -1 --format=%H -S"## [$release]" -- CHANGELOG.md)
    count=$(git rev-list --count "${released:-HEAD}..HEAD")
    [ "$count" != 0 ] || [ "$(git rev-parse --is-shallow-repository)" != true ] || count=0.t$(git log -1 --format=%ct)
    echo "$release+$count.g$(git rev-parse --short=7 HEAD)"
fi
