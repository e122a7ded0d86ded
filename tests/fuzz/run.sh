#!/bin/sh
# usage: run.sh SECONDS PROGRAM…   runs each fuzz target, built with libFuzzer, ASan and UBSan by make fuzz, for SECONDS.
# Inputs that reach new code are kept under build/fuzz/TARGET/found; a crash stops the run and names its file. To keep
# what was found, put the file (or a few of the found ones) into tests/fuzz/corpus/TARGET, which CI replays.
set -eu
cd "$(dirname "$0")/../.."
seconds=$1
shift
[ $# -gt 0 ] || { echo "usage: run.sh SECONDS PROGRAM..." >&2; exit 2; }

for program in "$@"; do
    name=${program##*/fuzz_}
    out=build/fuzz/$name
    mkdir -p "$out/found"
    "$program" -max_total_time="$seconds" -max_len=65536 -timeout=10 -rss_limit_mb=2048 \
        -artifact_prefix="$out/" "$out/found" "tests/fuzz/corpus/$name" >"$out/log" 2>&1 ||
        { tail -40 "$out/log"; echo "fuzz_$name: FAILED, see $out/"; exit 1; }
    printf '  ok    %-24s %s\n' "fuzz_$name" "$(grep -o '#[0-9]*.DONE.*' "$out/log" | tr '\t' ' ')"
done
