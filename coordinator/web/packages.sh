#!/bin/sh
# usage: packages.sh FOLDER     (by make) fetches into FOLDER what builds and checks the dashboard, and copies the list of it to
# FOLDER/.packages when all is there. A second run with the same list does nothing. Node.js may come from elsewhere than Debian.
set -eu
mkdir -p "$1"
exec 8>"$1/.lock" && flock 8 # two recipes may want the packages at once, and npm begins by deleting them
if ! cmp -s coordinator/web/package-lock.json "$1/.packages"; then
    sh packaging/deps.sh nodejs npm
    cp coordinator/web/package.json coordinator/web/package-lock.json "$1"
    echo "  NPM   what builds the dashboard"
    npm ci --prefix "$1" --loglevel=error --ignore-scripts --no-audit --no-fund --fetch-timeout=60000 >/dev/null ||
        { echo "make: npm cannot fetch what builds the dashboard; make WEB=0 builds without it" >&2; exit 1; }
    cp coordinator/web/package-lock.json "$1/.packages"
fi
