#!/bin/sh
# Runs each test program given, and says which failed. They wait more than they work, so twice as many run at once as there are
# processors. A program that ran no test is a failure.
set -eu
# Runs a program in a network of its own where this machine allows that: a port that a test found free then stays free.
apart() {
    # shellcheck disable=SC2016
    if unshare --net ip link set lo up 2>/dev/null; then unshare --net sh -c 'ip link set lo up && exec "$0"' "$1"; else "$1"; fi
}
if [ "$1" = --one ]; then
    out=$2 t=$3 began=$(date +%s%N)
    if apart "$t" >"$out/${t##*/}" 2>&1; then
        took=$((($(date +%s%N) - began) / 100000000)) # tenths of a second
        n=$(sed -n 's/.*\[  PASSED  \] \([0-9]*\) test.*/\1/p' "$out/${t##*/}" | tail -1)
        [ "${n:-0}" -gt 0 ] || { printf '  NONE  %s ran no test\n' "${t##*/}"; exit 0; }
        skipped=$(sed -n 's/.*\[  SKIPPED \] \([0-9]*\) test.*/\1/p' "$out/${t##*/}" | tail -1)
        printf '  ok    %-24s %s tests%s %5d.%d s\n' "${t##*/}" "$n" "${skipped:+, $skipped SKIPPED on this machine}" \
            $((took / 10)) $((took % 10))
        [ -z "$skipped" ] || echo "$skipped" >"$out/${t##*/}.skipped"
        echo "$n" >"$out/${t##*/}.passed"
    else
        { cat "$out/${t##*/}"; printf '  FAIL  %s\n' "$t"; } >"$out/${t##*/}.report" 2>&1
        cat "$out/${t##*/}.report" # at once: reports of programs that run at the same time stay apart
    fi
    exit 0
fi
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
printf '%s\n' "$@" | xargs -P $((2 * $(nproc))) -n 1 sh "$0" --one "$out"
passed=$(cat "$out"/*.passed 2>/dev/null | awk '{ n += $1 } END { print n + 0 }')
skipped=$(cat "$out"/*.skipped 2>/dev/null | awk '{ n += $1 } END { print n + 0 }')
failed=$(($# - $(find "$out" -name '*.passed' | wc -l)))
[ "$skipped" = 0 ] || echo "$skipped skipped: this machine cannot run them"
echo "$passed passed, $failed failed"
[ "$failed" = 0 ] && [ "$passed" -gt 0 ]
