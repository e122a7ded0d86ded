#!/bin/sh
# usage: packages.sh FOLDER     (by make) fetches into FOLDER what builds and checks the dashboard, and copies the list of it to
# FOLDER/.packages when all is there. Node.js may come from elsewhere than Debian.
set -eu
sh packaging/deps.sh nodejs npm
mkdir -p "$1"
cp coordinator/web/package.json coordinator/web/package-lock.json "$1"
echo "  NPM   what builds the dashboard"
npm ci --prefix "$1" --silent --ignore-scripts --no-audit --no-fund --fetch-timeout=60000 ||
    { echo "make: npm cannot fetch what builds the dashboard; make WEB=0 builds without it" >&2; exit 1; }
cp coordinator/web/package-lock.json "$1/.packages"
