#!/bin/sh
# usage: build.sh VERSION COMMIT     links this tree's simulation with the coordinator of a release, in build/compare/VERSION
set -eu
cd "$(dirname "$0")/../.."
tree=build/compare/$1

if [ ! -d "$tree" ]; then
    git cat-file -e "$2^{commit}" || { echo "version $1 needs the git history (git fetch --unshallow)" >&2; exit 1; }
    mkdir -p "$tree.new"
    git archive "$2" | tar -x -C "$tree.new"
    find "$tree.new/tests/whole" -name '*.[ch]' ! -name disk.c -delete
    mv "$tree.new" "$tree"
fi
# disk.c replaces internal functions of the store, so each version keeps its own.
find tests/whole -name '*.[ch]' ! -name disk.c | while read -r file; do
    cmp -s "$file" "$tree/$file" || cp --parents "$file" "$tree"
done
MAKEFLAGS='' make -C "$tree" -j"$(nproc)" BUILD=build QUICK=1 SANITIZE= CI= WEB=0 build/tests/whole >"$tree/log" 2>&1 ||
    { tail -20 "$tree/log" >&2; exit 1; }
