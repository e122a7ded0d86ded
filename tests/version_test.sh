#!/bin/sh
# Tests packaging/version.sh in a repository of its own, and that the collection has the version of the release.
set -eu
script=$PWD/packaging/version.sh
release=$(sh "$script" | cut -d+ -f1)
grep -qx "version: $release" ansible/galaxy.yml || { echo "ansible/galaxy.yml: the version is not $release, that of CHANGELOG.md"; exit 1; }

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
expect() { [ "$(sh "$script")" = "$1" ] || { echo "$2: version $(sh "$script"), expected $1"; exit 1; }; }
commit() { git add -A && git -c user.name=test -c user.email=test@example.com commit -q --allow-empty -m "$1"; }
printf '## Unreleased\n\n## [1.2.0] - 2030-01-01\n\n## [1.1.0]\n' >CHANGELOG.md
expect 1.2.0 "without git"
git init -q
commit release
expect 1.2.0 "the commit of the release"
echo '- a change' >>CHANGELOG.md
commit first
commit second
expect "1.2.0+2.g$(git rev-parse --short=7 HEAD)" "two commits later"
git tag v1.2.0
expect 1.2.0 "a commit with the tag"
