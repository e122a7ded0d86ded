#!/bin/sh
# usage: earlier.sh DIRECTORY     (by the release workflow) downloads the packages of all signed releases of the GitHub repository GH_REPO.
# The next release signs them again, so it accepts only files whose checksums were signed by a key in gpg's keyring.
#
# Releases before the first signed one are skipped, because nothing proves their origin. From then on, users rely on the package
# repository, so a missing key or signature is an error.
set -eu
reject() { echo "earlier.sh: $*" >&2; exit 1; }
download() { # TAG
    mkdir "$1"
    gh release download "$1" --dir "$1" --pattern SHA256SUMS --pattern SHA256SUMS.asc
    gpg --batch --quiet --verify "$1/SHA256SUMS.asc" "$1/SHA256SUMS" ||
        reject "the signature of $1 cannot be verified; the secret SIGNING_KEY must have the key that signed it"
    grep -E '  quorate[^/]*_[^/]*\.(deb|dsc|tar\.xz)$' "$1/SHA256SUMS" >"$1/wanted"
    while read -r _ file; do gh release download "$1" --dir "$1" --pattern "$file"; done <"$1/wanted"
    (cd "$1" && sha256sum --quiet --check wanted)
}

mkdir -p "$1"
cd "$1"
releases=$(gh api --paginate 'repos/{owner}/{repo}/releases' --jq '.[] | select(.draft or .prerelease or .assets == [] | not) |
    "\(.published_at) \(.tag_name) \(any(.assets[]; .name == "SHA256SUMS.asc"))"')
[ -n "$releases" ] || exit 0
signed=
printf '%s\n' "$releases" | LC_ALL=C sort | while read -r _ tag has_signature; do
    if [ "$has_signature" = true ]; then
        download "$tag" </dev/null
        signed=$tag
    elif [ -n "$signed" ]; then
        reject "$tag has no SHA256SUMS.asc, but the earlier $signed is signed; restore that file, or mark $tag as a pre-release"
    else
        echo "Skipping $tag, which is not signed"
    fi
done
