#!/bin/sh
# usage: candidate.sh     (by `make candidate`) runs a real `make release` without a key, in a tagged copy of this tree. The result is
# build/candidate/build/release, and its URLs are those that tests/e2e/deployment/test_candidate.py serves. Unreleased changes get the next minor version.
set -eu
cd "$(dirname "$0")/../.."
copy=build/candidate
mkdir -p $copy
rsync -rlp --checksum --delete --exclude=/.git --exclude='/build*' --exclude=__pycache__ ./ $copy/
cd $copy
newest() { sed -n 's/^## \[\([0-9.]*\)\].*/\1/p' CHANGELOG.md | head -1; }
next=$(newest | awk -F. '{ print $1 "." $2 + 1 ".0" }')
sed -i "s/^## Unreleased\$/## [$next] - $(date -u +%F)/" CHANGELOG.md
rm -rf .git
git init -q
git add -A
git -c user.name='A test' -c user.email=test@example.net commit -q -m candidate
git tag "v$(newest)"

GNUPGHOME=$(mktemp -d)
export GNUPGHOME
trap 'gpgconf --kill all; rm -rf "$GNUPGHOME"' EXIT
"${MAKE:-make}" release HOMEPAGE=https://git.example.com/Owner/quorate REGISTRY=registry.example.com/Owner/quorate EARLIER=none
