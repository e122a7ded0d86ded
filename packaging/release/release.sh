#!/bin/sh
# usage: release.sh VERSION NOTES [KEY]     (by `make release`) makes build/release/ from the packages of VERSION in build/deb/: what is
# published. NOTES is the file with the release notes. KEY is the key of gpg that signs, by default gpg's own default.
# STATIC_ARCHES names the static probes in build/static/ that it includes.
# Two runs over the same commit differ in the signatures only.
set -eu
version=$1 notes=$2 key=${3:-}
cd "$(dirname "$0")/../.."
out=${RELEASE:-build/release}
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct 2>/dev/null) || SOURCE_DATE_EPOCH=$(stat -c %Y CHANGELOG.md)
export SOURCE_DATE_EPOCH
case $(sh packaging/release/contact.sh <packaging/debian/control) in *quorate.example*)
    echo "make release: the contact data are still examples: include/quorate/contact.h" >&2 ;;
esac

rm -rf "$out"
mkdir -p "$out/apt/pool"
for package in quorate quorate-probe quorate-coordinator browser/quorate-browser; do
    cp "build/deb/${package}_${version}"_*.deb "$out/apt/pool/" || { echo "make release: no package $package $version in build/deb" >&2; exit 1; }
done
sh packaging/debian/tree.sh "$out/source/quorate-$version" "$version"
(cd "$out/source" && dpkg-source -z2 --build "quorate-$version" >/dev/null && mv ./*.dsc ./*.tar.* ../apt/pool/)
rm -rf "$out/source"
sh packaging/release/repository.sh "$out/apt" "$key"

cp "$notes" "$out/NOTES.md"
# shellcheck disable=SC2086
[ -z "${STATIC_ARCHES:-}" ] || sh packaging/static/release.sh "$out/static" "$version" $STATIC_ARCHES
set -- "$out"/apt/pool/*.deb
for arch in ${STATIC_ARCHES:-}; do set -- "$@" "$out/static/quorate-probe-$version-linux-$arch"; done
python3 packaging/release/sbom.py "$version" "$@" >"$out/quorate-$version.spdx.json"
sh packaging/release/collection.sh "$out"
cd "$out"
find . -type f ! -name SHA256SUMS | LC_ALL=C sort | xargs sha256sum >SHA256SUMS
gpg --batch --yes ${key:+--local-user "$key"} --armor --detach-sign SHA256SUMS
echo "  $out/: apt/ is a package repository; the notes are in NOTES.md"
