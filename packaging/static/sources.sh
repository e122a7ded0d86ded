#!/bin/sh
# usage: sources.sh DIRECTORY [NAME=VERSION…]     downloads Debian's sources of curl and nanomsg from this machine's mirrors, security
# updates included, and unpacks them in DIRECTORY. apt verifies them against the signed index. curl gets Debian's patches;
# of nanomsg only the upstream archive is used. With names, it downloads those source packages instead, and unpacks nothing.
# SYSROOT_SUITE names another release of Debian than this machine's; curl then comes from its backports.
set -eu
mkdir -p "$1/apt/lists/partial"
suite=${SYSROOT_SUITE:-}
sh "$(dirname "$0")/../debian/mirrors.sh" deb-src "$suite" ${suite:+backports} >"$1/apt/sources.list"
cd "$1"
shift
: >apt/status
apt() {
    apt-get -qq -o APT::Sandbox::User="$(id -un)" -o Dir::Etc::SourceList="$PWD/apt/sources.list" -o Dir::Etc::SourceParts=- \
        -o Dir::State::status="$PWD/apt/status" -o Dir::State::lists="$PWD/apt/lists" -o Dir::Cache="$PWD/apt" -o Debug::NoLocking=1 "$@"
}
apt update
[ $# = 0 ] || { apt --download-only --only-source source "$@"; exit; }
apt --download-only --only-source source "curl${suite:+/$suite-backports}"
apt --download-only --only-source --tar-only source nanomsg
apt --download-only --only-source --dsc-only source nanomsg # linked.py reads its version
rm -rf curl nanomsg
dpkg-source -q --no-check --extract curl_*.dsc curl
mkdir nanomsg
tar -xf nanomsg_*.orig.tar.* -C nanomsg --strip-components=1
