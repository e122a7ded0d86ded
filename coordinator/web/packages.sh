#!/bin/sh
# usage: packages.sh FOLDER [--omit=dev]     (by make) fetches into FOLDER what builds the dashboard, and without the option also what
# checks it. When all is there, it copies the list to FOLDER/.bundle-packages, and without the option also to FOLDER/.packages.
# A second run with the same list does nothing. The checks need Node.js 26. The bundle does not, so that Debian 12 can build its packages.
set -eu
mkdir -p "$1"
exec 8>"$1/.lock" && flock 8 # two recipes may want the packages at once, and npm begins by deleting them
stamp=$1/.${2:+bundle-}packages
if ! cmp -s coordinator/web/package-lock.json "$stamp"; then
    rm -f "$1/.packages" "$1/.bundle-packages"
    sh packaging/deps.sh nodejs npm
    cp coordinator/web/package.json coordinator/web/package-lock.json "$1"
    echo "  NPM   what builds the dashboard"
    npm ci --prefix "$1" "${2:---engine-strict}" --loglevel=error --ignore-scripts --no-audit --no-fund --fetch-timeout=60000 >/dev/null ||
        { echo "make: npm cannot fetch what builds the dashboard; make WEB=0 builds without it" >&2; exit 1; }
    cp coordinator/web/package-lock.json "$1/.bundle-packages"
    cp coordinator/web/package-lock.json "$stamp"
fi
