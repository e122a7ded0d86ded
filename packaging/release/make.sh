#!/bin/sh
# usage: make.sh     (by `make release`, whose variables are in the environment) validates the arguments of a release, builds its parts,
# and has release.sh collect them. The build is long, so everything that can be rejected is rejected first.
set -eu
cd "$(dirname "$0")/../.."
reject() { echo "make release: $*" >&2; exit 1; }

version=$(sh packaging/version.sh)
release=${version%%+*}
notes=$(sh packaging/release/notes.sh "$release" "${HOMEPAGE:-}" <CHANGELOG.md)
[ "$version" = "$release" ] || reject "this tree is $version; accepted: the commit with the tag v$release, without changed or untracked files"
printf '%s\n' "${HOMEPAGE:-}" | grep -Eqx 'https://[A-Za-z0-9._~:/%+-]+' ||
    reject "HOMEPAGE is '${HOMEPAGE:-}'; accepted: the https URL of the repository's web page"
[ "${EARLIER:-}" = none ] || [ -d "${EARLIER:-}" ] ||
    reject "EARLIER is '${EARLIER:-}'; accepted: a directory with the packages that were published so far, which a rollback needs, or none"
signer=$(echo | gpg --batch ${KEY:+--local-user "$KEY"} --sign | gpg --batch --verify --status-fd 1 2>/dev/null | sed -n 's/.* GOODSIG [^ ]* //p')
[ -n "$signer" ] || reject "gpg cannot sign with ${KEY:-its default key}; accepted: KEY=ID of a secret key"
export MAINTAINER="${MAINTAINER:-$signer}"
printf '%s\n' "$MAINTAINER" | grep -Eqx '[^<>]+ <[^<>@ ]+@[^<>@ ]+>' || reject "the maintainer is '$MAINTAINER'; accepted: MAINTAINER='Name <address>'"

for arch in $ARCHES; do "$MAKE" images ARCH="$arch"; done
"$MAKE" static-all
printf '%s\n' "$notes" >build/NOTES.md
IMAGE_ARCHES=$ARCHES sh packaging/release/release.sh "$version" build/NOTES.md
