#!/bin/sh
# usage: make.sh     (by `make release`, whose variables are in the environment) validates the arguments of a release, builds its parts,
# and has release.sh collect them. The build is long, so everything that can be rejected is rejected first.
set -eu
cd "$(dirname "$0")/../.."
reject() { echo "make release: $*" >&2; exit 1; }
is_url() { printf '%s\n' "$1" | grep -Eqx 'https://[A-Za-z0-9._~:/%+-]+'; }

version=$(sh packaging/version.sh)
release=${version%%+*}
notes=$(sh packaging/release/notes.sh "$release" "${HOMEPAGE:-}" <CHANGELOG.md)
[ "$version" = "$release" ] || reject "this tree is $version; accepted: the commit with the tag v$release, without changed or untracked files"
is_url "${HOMEPAGE:-}" || reject "HOMEPAGE is '${HOMEPAGE:-}'; accepted: the https URL of the repository's web page"
[ "${EARLIER:-}" = none ] || [ -d "${EARLIER:-}" ] ||
    reject "EARLIER is '${EARLIER:-}'; accepted: a directory with the packages that were published so far, which a rollback needs, or none"
REGISTRY=$(echo "${REGISTRY:-}" | tr '[:upper:]' '[:lower:]') # the name of a repository may have capitals, but not that of an image
export REGISTRY="${REGISTRY%/}"
printf '%s\n' "$REGISTRY" | grep -Eqx '([a-z0-9.-]+(:[0-9]+)?(/[a-z0-9._-]+)*)?' ||
    reject "REGISTRY is '$REGISTRY'; accepted: the prefix of the images' names, such as registry.example.net/quorate"
[ -z "${DOWNLOADS:-}" ] || is_url "$DOWNLOADS" || reject "DOWNLOADS is '$DOWNLOADS'; accepted: the https URL of the directory with this release's files"

[ -n "${KEY:-}$(gpg --batch --list-secret-keys 2>/dev/null)" ] || export KEY=none
if [ "${KEY:-}" = none ]; then
    [ "$EARLIER" = none ] || [ -z "$(ls -A "$EARLIER")" ] ||
        reject "there is no key, but the signed repository in $EARLIER must continue; accepted: KEY=ID of a secret key"
    echo "make release: there is no key, so this release has no signatures and no package repository"
    publisher=$(git log -1 --format='%an <%ae>' 2>/dev/null) || true
else
    publisher=$(echo | gpg --batch ${KEY:+--local-user "$KEY"} --sign | gpg --batch --verify --status-fd 1 2>/dev/null | sed -n 's/.* GOODSIG [^ ]* //p')
    [ -n "$publisher" ] || reject "gpg cannot sign with ${KEY:-its default key}; accepted: KEY=ID of a secret key, or KEY=none"
fi
export MAINTAINER="${MAINTAINER:-$publisher}"
printf '%s\n' "$MAINTAINER" | grep -Eqx '[^<>]+ <[^<>@ ]+@[^<>@ ]+>' || reject "the maintainer is '$MAINTAINER'; accepted: MAINTAINER='Name <address>'"

for arch in $ARCHES; do "$MAKE" images ARCH="$arch"; done
"$MAKE" static-all
sh packaging/release/commands.sh "$version" >build/NOTES.md
printf '%s\n' "$notes" >>build/NOTES.md
IMAGE_ARCHES=$ARCHES sh packaging/release/release.sh "$version" build/NOTES.md
