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
# Up to 0.8.0, the functions that classify a receiver's response have other names.
grep -rqw post_classify_fn "$tree/coordinator/notify" ||
    sed -i 's/classify/judge/g; s/struct post_response/struct post_answer/' "$tree/tests/whole/recipients.c"
# 0.5.0 takes no samples. Up to 0.9.0, their header is at the top of core/.
if [ ! -d "$tree/coordinator/core/partial" ]; then
    mkdir "$tree/coordinator/core/partial"
    if [ -e "$tree/coordinator/core/sampling.h" ]; then
        echo '#include "coordinator/core/sampling.h"'
    else
        echo '#define round_is_sample(round) false'
    fi >"$tree/coordinator/core/partial/sampling.h"
fi
MAKEFLAGS='' make -C "$tree" -j"$(nproc)" BUILD=build QUICK=1 SANITIZE= CI= WEB=0 build/tests/whole >"$tree/log" 2>&1 ||
    { tail -20 "$tree/log" >&2; exit 1; }
