#!/bin/sh
# usage: debian13.sh PACKAGE.deb…     makes a bare Debian 13 host in build/debian13/tree, and in build/debian13/mirror a package
# repository with the dependencies of these packages. It stands in for Debian's, which the hosts of a test cannot reach.
set -eu
dir=$PWD/build/debian13
HOSTS=$dir sh tests/systems/hosttree.sh trixie wget,ca-certificates
mkdir -p "$dir/lists/partial" "$dir/mirror/partial"
apt() {
    apt-get -qq -o Dir::State="$dir" -o Dir::State::status="$dir/tree/var/lib/dpkg/status" -o Dir::Cache="$dir" -o Dir::Cache::archives="$dir/mirror" \
        -o Dir::Etc::SourceList="$dir/sources.list" -o Dir::Etc::SourceParts=- -o APT::Sandbox::User=root "$@"
}
apt update
apt --download-only --no-install-recommends install "$@"
cd "$dir/mirror"
dpkg-scanpackages --multiversion . 2>/dev/null >Packages
