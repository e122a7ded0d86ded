#!/bin/bash
# usage: release.sh      (by `make packages`) makes a release of the packages in build/deb/, signed by a key of its own, and uses it as
# those do who get it: apt installs from the repository, and Ansible fetches packages from it.
set -euo pipefail
cd "$(dirname "$0")/../.."
root=$PWD
dir=$(mktemp -d /tmp/quorate-release.XXXXXX)
export GNUPGHOME=$dir/gnupg
trap 'gpgconf --kill all; rm -rf "$dir"' EXIT
fail() { echo "$*"; exit 1; }
mkdir -m 700 "$GNUPGHOME"
gpg --batch --quiet --passphrase '' --quick-gen-key 'A test <test@example.net>' ed25519 sign never 2>/dev/null
arch=$(dpkg --print-architecture)
version=$(dpkg-deb -f build/deb/quorate_*_"$arch".deb Version)

# ---- notes: of one version, and none while there are lines without a version
changelog='# C\n\n%s\n\n- new\n\n## [2.0]\n\n- [two](a.md#b) [c](https://d/)\n\n## [1.0]\n\n- one\n'
[ "$(printf "$changelog" '## [3.0]' | sh packaging/release/notes.sh 2.0 https://h/r)" = "- [two](https://h/r/blob/v2.0/a.md#b) [c](https://d/)" ] || fail "notes of another version"
! printf "$changelog" '## Unreleased' | sh packaging/release/notes.sh 2.0 https://h/r 2>/dev/null || fail "lines without a version were accepted"
! printf "$changelog" '## [3.0]' | sh packaging/release/notes.sh 4.0 https://h/r 2>/dev/null || fail "a version without notes was accepted"

# ---- what `make release` rejects, and what it then builds: in a repository of its own, with echo in place of make
mkdir "$dir/tagged"
cp --parents packaging/version.sh packaging/release/{make,notes,commands}.sh "$dir/tagged"
(
    cd "$dir/tagged"
    mkdir build
    echo /build/ >.gitignore
    echo 'echo "$1 by $MAINTAINER, key ${KEY:-default}"' >packaging/release/release.sh
    printf '## [3.0]\n\n- new\n' >CHANGELOG.md
    git init -q && git add -A && git -c user.name=test -c user.email=test@example.net commit -q -m release
    says() { # WORDS VARIABLE=VALUE…
        said=$(env MAKE=echo ARCHES=amd64 HOMEPAGE=https://git.example.net/quorate EARLIER=none KEY= MAINTAINER= "${@:2}" sh packaging/release/make.sh 2>&1) || true
        [[ $said == *"$1"* ]] || fail "make release ${*:2}: expected '$1' in: $said"
    }
    says "accepted: the commit with the tag v3.0"
    git tag v3.0
    says "3.0 by A test <test@example.net>"
    says "3.0 by B <b@example.net>" "MAINTAINER=B <b@example.net>"
    says "the maintainer is 'B'" MAINTAINER=B
    says "HOMEPAGE is ''" HOMEPAGE=
    says "HOMEPAGE is 'git.example.net'" HOMEPAGE=git.example.net
    says "EARLIER is ''" EARLIER=
    says "EARLIER is 'absent'" EARLIER=absent
    says "cannot sign with absent" KEY=absent
    says "REGISTRY is 'https://r'" REGISTRY=https://r
    says "DOWNLOADS is 'files'" DOWNLOADS=files
    mkdir -m 700 "$dir/no-key" "$dir/empty"
    says "3.0 by test <test@example.net>, key none" GNUPGHOME="$dir/no-key" EARLIER="$dir/empty" REGISTRY=r.example.net/Owner
    grep -q r.example.net/owner/quorate-probe:3.0 build/NOTES.md && [ "$(tail -n 1 build/NOTES.md)" = "- new" ] || fail "the notes: $(cat build/NOTES.md)"
    says "key none" KEY=none
    says "the signed repository in packaging must continue" GNUPGHOME="$dir/no-key" EARLIER=packaging
)
bash tests/systems/earlier_test.sh

# ---- two releases differ in their signatures only
mkdir -p "$dir/old/DEBIAN" "$dir/earlier/pool"
printf 'Package: quorate\nVersion: 0.0.1\nArchitecture: %s\nMaintainer: A test <test@example.net>\nDescription: old\n' "$arch" >"$dir/old/DEBIAN/control"
dpkg-deb --build "$dir/old" "$dir/earlier/pool" >/dev/null
export EARLIER=$dir/earlier HOMEPAGE=https://git.example.net/quorate REGISTRY=r.example.net
echo "- a note" >"$dir/notes"
for n in 1 2; do RELEASE=$dir/$n sh packaging/release/release.sh "$version" "$dir/notes" >"$dir/log" 2>&1 || fail "$(cat "$dir/log")"; done
diff -r -x '*.asc' -x '*.gpg' -x InRelease -x SHA256SUMS "$dir/1" "$dir/2" || fail "two releases differ"
(cd "$dir/1" && gpg --verify SHA256SUMS.asc SHA256SUMS 2>/dev/null && sha256sum --quiet -c SHA256SUMS) || fail "the checksums"
[ "$(find "$dir/1" build/deb/*.deb -name '*-dbgsym_*' -printf '%h\n' | sort -u)" = "$dir/1/debug" ] || fail "debug packages are not in their directory alone"
cp "$dir"/earlier/pool/*.deb "$dir/earlier/quorate_${version}_$arch.deb"
! sh packaging/release/repository.sh "$dir/3" "$dir/1" "$dir/earlier" 2>"$dir/log" && grep -q 'must not change' "$dir/log" || fail "a published version was replaced"
[ "$(grep -E '^ *(image|build|pull_policy):' "$dir/1/compose.yml" | xargs)" = "$(echo "image: $REGISTRY/quorate-"{coordinator,probe}":${version/+/_}")" ] ||
    fail "the Compose bundle does not pull its version"

# ---- apt takes packages and sources from it, and refuses a changed index
apt() { # FOLDER ARGUMENT…
    local repository=$1
    shift
    mkdir -p "$dir/apt/lists/partial" "$dir/apt/archives/partial"
    touch "$dir/apt/status"
    sed -n 's/^echo "\(deb .*\)" >.*/\1/p' "$root/docs/install.md" | sed "s|/etc/apt/keyrings|$dir/1/apt|; s|https://[^ ]*|file://$repository/apt|; p; s/^deb/deb-src/" >"$dir/apt/sources.list"
    apt-get -qq -o Dir::State="$dir/apt" -o Dir::State::status="$dir/apt/status" -o Dir::Cache="$dir/apt" -o Dir::Etc::SourceList="$dir/apt/sources.list" \
        -o Dir::Etc::SourceParts=- -o APT::Sandbox::User="$(id -un)" -o Debug::NoLocking=1 -o APT::Update::Error-Mode=any "$@"
}
mkdir "$dir/got"
apt "$dir/1" update || fail "apt refuses the repository"
(cd "$dir/got" && apt "$dir/1" download quorate quorate-probe quorate-browser quorate-coordinator && apt "$dir/1" source quorate >/dev/null) || fail "apt does not get the packages"
cmp "$dir/got/quorate-probe_${version}_$arch.deb" "build/deb/quorate-probe_${version}_$arch.deb" || fail "another package than the one that was built"
(cd "$dir/got" && apt "$dir/1" download quorate=0.0.1) || fail "the repository lacks the earlier version"
grep -qx "Homepage: $HOMEPAGE" "$dir/got/quorate_$version.dsc" || fail "the source package lacks the publisher's address"
! grep -rlE 'quorate[.]example([^.]|$)' "$dir/got/quorate-$version" || fail "these files have a placeholder for the publisher's address"
[ -x "$dir/got/quorate-$version/debian/rules" ] || fail "the source package has no debian/rules"
make -q -C "$dir/got/quorate-$version" build/web/files.c || fail "the source package needs Node.js"
sed -i 's/^Version: .*/Version: 99/' "$dir/2/apt/dists/stable/main/binary-$arch/Packages"
! apt "$dir/2" update 2>/dev/null || fail "apt accepts an index that was changed"

# ---- the collection: its links, its licence, and packages from the repository
export ANSIBLE_COLLECTIONS_PATH="$dir/collections" ANSIBLE_COLLECTIONS_PATHS="$dir/collections" ANSIBLE_NOCOLOR=1 ANSIBLE_LOCALHOST_WARNING=false
ansible-galaxy collection install --offline "$dir"/1/quorate-quorate-*.tar.gz >"$dir/log" 2>&1 || fail "$(cat "$dir/log")"
collection=$dir/collections/ansible_collections/quorate/quorate
python3 tests/lint/links.py "$collection" || fail "links of the collection"
cmp {"$collection/roles/packages/files",build/deb}/"quorate-probe_${version}_$arch.deb" || fail "the collection lacks the packages"
[ -e "$collection/docs/ansible.md" ] && cmp LICENSE "$collection/LICENSE" || fail "the collection lacks its manual or its licence"
grep -q "\"repository\": \"$HOMEPAGE\"" "$collection/MANIFEST.json" || fail "the collection lacks the publisher's address"
ansible localhost -i localhost, -c local -e ansible_python_interpreter=/usr/bin/python3 -m quorate.quorate.package_fetch -a "{
    \"repository\": \"file://$dir/1/apt\", \"key\": \"$dir/1/apt/quorate.asc\", \"names\": [\"quorate-probe\"], \"architecture\": \"$arch\",
    \"folder\": \"$dir/fetched\"}" >"$dir/log" 2>&1 || fail "$(cat "$dir/log")"
cmp "$dir/fetched/quorate-probe_${version}_$arch.deb" "build/deb/quorate-probe_${version}_$arch.deb" || fail "$(cat "$dir/log")"

# ---- the collection from a git URL, which gets nothing from outside its directory
mkdir "$dir/git"
cp -r ansible "$dir/git"
(cd "$dir/git" && git init -q && git add -A && git -c user.name=test -c user.email=test@example.net commit -q -m collection)
ansible-galaxy collection install --force "git+file://$dir/git#/ansible" >"$dir/log" 2>&1 || fail "$(cat "$dir/log")"
[ ! -e "$collection/docs" ] && python3 tests/lint/links.py "$collection" && cmp LICENSE "$collection/LICENSE" || fail "links or licence of the collection from git"
grep -Fq "\"version\": \"$(sed -n 's/^version: //p' ansible/galaxy.yml)\"" "$collection/MANIFEST.json" || fail "the version of the collection from git"
