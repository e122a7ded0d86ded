#!/bin/sh
# usage: version.sh     prints the version of this tree. The commit that gave CHANGELOG.md its newest heading is that release, such as
# 0.2.0; so is a commit with its tag, and a tree without git. Any later commit is 0.2.0+N.gHASH, where N counts the commits since the
# release. dpkg and SemVer accept this form, and dpkg sorts it by N.
set -eu
release=$(sed -n 's/^## \[\([0-9.]*\)\].*/\1/p' CHANGELOG.md | head -1)
released=
if [ -e .git ] && command -v git >/dev/null; then
    released=$(git rev-parse -q --verify "refs/tags/v$release^{commit}" || git log -1 --format=%H -S"## [$release]" -- CHANGELOG.md) 2>/dev/null || true
fi
count=$([ -z "$released" ] || git rev-list --count "$released..HEAD")
if [ "${count:-0}" = 0 ]; then echo "$release"; else echo "$release+$count.g$(git rev-parse --short=7 HEAD)"; fi
