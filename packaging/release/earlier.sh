#!/bin/sh
# usage: earlier.sh DIRECTORY     (by the release workflow) downloads the packages of all published releases of the GitHub repository
# GH_REPO. The next release signs them again, so it accepts only files whose checksums were signed by a key in gpg's keyring.
set -eu
mkdir -p "$1"
cd "$1"
tags=$(gh api --paginate 'repos/{owner}/{repo}/releases' --jq '.[] | select(.draft or .prerelease or .assets == [] | not) | .tag_name')
for tag in $tags; do
    mkdir "$tag"
    gh release download "$tag" --dir "$tag" --pattern SHA256SUMS --pattern SHA256SUMS.asc
    gpg --batch --quiet --verify "$tag/SHA256SUMS.asc" "$tag/SHA256SUMS"
    grep -E '  quorate[^/]*_[^/]*\.(deb|dsc|tar\.xz)$' "$tag/SHA256SUMS" >"$tag/wanted"
    while read -r _ file; do gh release download "$tag" --dir "$tag" --pattern "$file"; done <"$tag/wanted"
    (cd "$tag" && sha256sum --quiet --check wanted)
done
