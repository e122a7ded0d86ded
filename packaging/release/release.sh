#!/bin/sh
# usage: release.sh VERSION NOTES     (by make.sh) collects what was built for VERSION in build/release/, or in RELEASE, and signs it.
# NOTES is the file with the release notes. It reads these variables, which are all optional:
#
#   KEY                            the key of gpg that signs, by default gpg's own default; none: no signatures and no package repository
#   REGISTRY, HOMEPAGE             for the Compose bundle; see compose.sh
#   EARLIER                        a directory with the packages of earlier releases, at any depth, or none
#   STATIC_ARCHES, IMAGE_ARCHES    the static programs in build/static/ and the images in build/images/ that it includes
#
# The files are at the top, because the download pages of code hosts have no directories. Two runs differ in the signatures only.
set -eu
version=$1 notes=$2
cd "$(dirname "$0")/../.."
result=${RELEASE:-build/release}
out=$result.new # EARLIER may be the previous result
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct 2>/dev/null) || SOURCE_DATE_EPOCH=$(stat -c %Y CHANGELOG.md)
export SOURCE_DATE_EPOCH
rm -rf "$out"
mkdir -p "$out/debug"

for package in quorate quorate-probe quorate-coordinator browser/quorate-browser; do
    cp "build/deb/${package}_${version}"_*.deb "$out/" || { echo "make release: no package $package $version in build/deb" >&2; exit 1; }
done
cp build/deb/debug/*_"$version"_*.deb "$out/debug/"
sh packaging/debian/tree.sh "$out/source/quorate-$version" "$version"
(cd "$out/source" && dpkg-source -z2 --build "quorate-$version" >/dev/null && mv ./*.dsc ./*.tar.* ..)
rm -rf "$out/source"
if [ "${KEY:-}" != none ]; then
    set -- "$out"
    [ "${EARLIER:-none}" = none ] || set -- "$@" "$EARLIER"
    sh packaging/release/repository.sh "$out/apt" "$@"
    cp "$out/apt/quorate.asc" "$out/"
fi

set -- "$out"/*.deb
if [ -n "${STATIC_ARCHES:-}" ]; then
    # shellcheck disable=SC2046,SC2086
    sh packaging/static/release.sh "$out" "$version" $STATIC_ARCHES $(printf 'http3-%s ' $STATIC_ARCHES)
    # shellcheck disable=SC2086
    sh packaging/static/copyleft.sh "$out/quorate-$version-library-sources.tar" $STATIC_ARCHES
    for file in "$out"/quorate*-"$version"-linux-*; do
        case ${file##*/} in *.licenses.txt | quorate-probe-http3-*) ;; *) set -- "$@" "$file" ;; esac
    done
    # shellcheck disable=SC2046
    python3 packaging/release/sbom.py "$version" $(for arch in $STATIC_ARCHES; do echo "$out/quorate-probe-http3-$version-linux-$arch"; done) \
        >"$out/quorate-probe-http3-$version.spdx.json"
fi
for arch in ${IMAGE_ARCHES:-}; do
    for program in quorate-probe quorate-coordinator; do
        image=$out/$program-$version-image-$arch.tar.gz
        gzip -n <"build/images/${program}_${version}_$arch.tar" >"$image"
        set -- "$@" "$image"
    done
done
python3 packaging/release/sbom.py "$version" "$@" >"$out/quorate-$version.spdx.json"
sh packaging/release/collection.sh "$out" "$version"
[ -z "${REGISTRY:-}" ] || sh packaging/release/compose.sh "$out" "$version"
cp "$notes" "$out/NOTES.md"

# The repository has a signed index of its own.
(
    cd "$out"
    sums=$(find . -path ./apt -prune -o -type f -printf '%P\n' | LC_ALL=C sort | xargs sha256sum)
    printf '%s\n' "$sums" >SHA256SUMS
    [ "${KEY:-}" = none ] || gpg --batch --yes ${KEY:+--local-user "$KEY"} --armor --detach-sign SHA256SUMS
)
rm -rf "$result"
mv "$out" "$result"
echo "  $result/: the notes are in NOTES.md"
[ ! -d "$result/apt" ] || echo "  $result/apt/ is a package repository"
