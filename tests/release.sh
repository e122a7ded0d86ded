#!/bin/bash
# usage: release.sh      (by `make packages`) makes a release of the packages in build/deb/, signed by a key of its own, and uses it as
# those do who get it: apt installs from the repository, and Ansible fetches packages from it.
set -euo pipefail
cd "$(dirname "$0")/.."
root=$PWD
dir=$(mktemp -d /tmp/quorate-release.XXXXXX)
export GNUPGHOME=$dir/gnupg
trap 'gpgconf --kill all; rm -rf "$dir"' EXIT
fail() { echo "$*"; exit 1; }
mkdir -m 700 "$GNUPGHOME"
gpg --batch --quiet --passphrase '' --quick-gen-key 'A test <test@quorate.example>' ed25519 sign never 2>/dev/null
arch=$(dpkg --print-architecture)
version=$(dpkg-deb -f build/deb/quorate_*_"$arch".deb Version)

# ---- notes: of one version, and none while there are lines without a version
changelog='# C\n\n%s\n\n- new\n\n## [2.0]\n\n- two\n\n## [1.0]\n\n- one\n'
[ "$(printf "$changelog" '## [3.0]' | sh packaging/release/notes.sh 2.0)" = "- two" ] || fail "notes of another version"
! printf "$changelog" '## Unreleased' | sh packaging/release/notes.sh 2.0 2>/dev/null || fail "lines without a version were accepted"
! printf "$changelog" '## [3.0]' | sh packaging/release/notes.sh 4.0 2>/dev/null || fail "a version without notes was accepted"

# ---- two releases differ in their signatures only
echo "- a note" >"$dir/notes"
for n in 1 2; do RELEASE=$dir/$n sh packaging/release/release.sh "$version" "$dir/notes" >"$dir/log" 2>&1 || fail "$(cat "$dir/log")"; done
diff -r -x '*.asc' -x '*.gpg' -x InRelease -x SHA256SUMS "$dir/1" "$dir/2" || fail "two releases differ"
(cd "$dir/1" && gpg --verify SHA256SUMS.asc SHA256SUMS 2>/dev/null && sha256sum --quiet -c SHA256SUMS) || fail "the checksums"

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
[ -x "$dir/got/quorate-$version/debian/rules" ] || fail "the source package has no debian/rules"
make -q -C "$dir/got/quorate-$version" build/web/files.c || fail "the source package needs Node.js"
sed -i 's/^Version: .*/Version: 99/' "$dir/2/apt/dists/stable/main/binary-$arch/Packages"
! apt "$dir/2" update 2>/dev/null || fail "apt accepts an index that was changed"

# ---- the collection: its links, its licence, and packages from the repository
export ANSIBLE_COLLECTIONS_PATH="$dir/collections" ANSIBLE_COLLECTIONS_PATHS="$dir/collections" ANSIBLE_NOCOLOR=1 ANSIBLE_LOCALHOST_WARNING=false
ansible-galaxy collection install --offline "$dir"/1/quorate-quorate-*.tar.gz >"$dir/log" 2>&1 || fail "$(cat "$dir/log")"
collection=$dir/collections/ansible_collections/quorate/quorate
python3 tests/links.py "$collection" || fail "links of the collection"
grep -q '](docs/' "$collection/README.md" && cmp LICENSE "$collection/LICENSE" || fail "the collection lacks its manual or its licence"
ansible localhost -i localhost, -c local -e ansible_python_interpreter=/usr/bin/python3 -m quorate.quorate.package_fetch -a "{
    \"repository\": \"file://$dir/1/apt\", \"key\": \"$dir/1/apt/quorate.asc\", \"names\": [\"quorate-probe\"], \"architecture\": \"$arch\",
    \"folder\": \"$dir/fetched\"}" >"$dir/log" 2>&1 || fail "$(cat "$dir/log")"
cmp "$dir/fetched/quorate-probe_${version}_$arch.deb" "build/deb/quorate-probe_${version}_$arch.deb" || fail "$(cat "$dir/log")"
