#!/bin/sh
# Tests packaging/version.sh in a repository of its own, and that the changelog, the collection and tests/released name the same versions.
set -eu

# Prints the problems of the tree in the current directory. Only the commit of a release may lack its own line in tests/released, and
# only there does the collection have the release's version: Ansible installs it from git as it is.
compare_records() {
    version=$(sh packaging/version.sh)
    release=${version%%+*}
    headings=$(sed -n 's/^## \[\([0-9.]*\)\].*/\1/p' CHANGELOG.md | tac | xargs)
    records=$(awk '/^[^#]/ { print $1 }' tests/released | xargs)
    case "$headings/$version" in
    "$records/"*) collection=$release+0.dev ;;
    "$records $release/$release" | "$records $release/$release+0."*) collection=$release ;;
    *) collection= && echo "CHANGELOG.md has headings for $headings, but tests/released has lines for $records" ;;
    esac
    [ -z "$collection" ] || grep -Fqx "version: $collection" ansible/galaxy.yml || echo "ansible/galaxy.yml: the version must be $collection"
    for version in $records; do
        [ -d "tests/released-interface/$version" ] || echo "tests/released-interface/$version is missing; see CONTRIBUTING.md"
    done
}
# A released version reaches back to the one before it. Changes after it belong to the next version, which reaches back to the released one.
compare_previous() {
    wanted=$(grep '^## ' CHANGELOG.md | sed -n '2s/^## \[\([0-9.]*\)\].*/\1/p')
    previous=$(sh tests/systems/previous.sh)
    [ "${previous% *}" = "$wanted" ] || echo "the previous release has to be $wanted, but is ${previous% *}; see CONTRIBUTING.md"
}
problems=$(compare_records && compare_previous)
[ -z "$problems" ] || { echo "$problems"; exit 1; }

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
mkdir "$dir/origin"
cp --parents .gitattributes packaging/version.sh "$dir/origin"
cd "$dir/origin"
expect() { # VERSION WHAT [DIRECTORY]
    found=$(cd "${3:-.}" && sh packaging/version.sh)
    [ "$found" = "$1" ] || { echo "$2: version $found, expected $1"; exit 1; }
    dpkg --compare-versions "$found" gt 0.9.0+999.gfffffff || { echo "$2: dpkg sorts $found before a build of 0.9.0"; exit 1; }
}
expect_problems() { [ "$(compare_records | wc -l)" = "$1" ] || { echo "$2: expected $1 problems, found: $(compare_records)"; exit 1; }; }
commit() { git add -A && git -c user.name=test -c user.email=test@example.com commit -q --allow-empty -m "$1"; }
hash() { git rev-parse --short=7 HEAD; }
dated() { git log -1 --format=0.10.0+0.t%ct.g%h; }
expect_copies() { # OF-AN-ARCHIVE OF-A-SHALLOW-CLONE WHAT
    rm -rf ../archive ../shallow
    git archive --prefix=archive/ HEAD | tar -x -C ..
    git -c advice.detachedHead=false clone -q --depth 1 "file://$PWD" ../shallow
    expect "$1" "an archive of $3" ../archive
    expect "$2" "a shallow clone of $3" ../shallow
}

printf '## Unreleased\n\n## [0.10.0] - 2030-01-01\n\n## [0.9.0]\n' >CHANGELOG.md
expect 0.10.0+0.dev "without git"
mkdir -p ansible tests/released-interface/0.9.0
echo '0.9.0 0123456' >tests/released
echo 'version: 0.10.0' >ansible/galaxy.yml
git init -q
commit release
expect "0.10.0+0.g$(hash)" "the commit of the heading"
expect_problems 0 "the commit of the heading"
echo '- a change' >>CHANGELOG.md
commit first
commit second
expect "0.10.0+2.g$(hash)" "two commits later"
expect_copies "$(dated)" "$(dated)" "a commit without the tag"
expect_problems 1 "a release that was not recorded"

git tag v0.10.0
expect 0.10.0 "the commit with the tag"
expect_copies 0.10.0 0.10.0 "the commit with the tag"
expect_problems 0 "the commit with the tag"
touch new.c
expect "0.10.0+0.g$(hash)" "the tag and an untracked file"
rm new.c
echo "0.10.0 $(git rev-parse HEAD~1)" >>tests/released
expect "0.10.0+1.g$(hash)" "the tag and a changed file, one commit after the recorded one"
commit record
expect_copies "$(dated)" "$(dated)" "a commit after the release"
mkdir tests/released-interface/0.10.0 tests/released-interface/0.11.0
expect_problems 1 "a later collection with the version of the release"
echo 'version: 0.10.0+0.dev' >ansible/galaxy.yml
expect_problems 0 "a recorded release"
rmdir tests/released-interface/0.10.0
expect_problems 1 "a release without its interface"
mkdir tests/released-interface/0.10.0
echo '0.11.0 0123456' >>tests/released
expect_problems 1 "a release without its heading"
