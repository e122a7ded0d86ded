#!/bin/bash
# usage: run.sh PROGRAM…     runs test programs, and says which failed. A program that ran no test has failed.
# They wait more than they work, so twice as many run at once as there are processors; with BOUNDS=1, one at a time.
set -eu
LIMIT_S=600 # catches a hang, and says nothing about speed

# Runs a program in a network of its own where this machine allows that: a port that a test found free then stays free.
isolated() {
    local in_namespace=()
    # shellcheck disable=SC2016
    [ -z "$CAN_ISOLATE" ] || in_namespace=(unshare --net sh -c 'ip link set lo up && exec "$0"')
    timeout --verbose --kill-after=10 $LIMIT_S "${in_namespace[@]}" "$1"
}

run_one() { # FOLDER PROGRAM: writes the report to FOLDER first, so that those of programs that end together stay apart
    local name=${2##*/} status=0 TIMEFORMAT='%1U %1S %1R'
    local log=$1/$name
    { time isolated "$2" >"$log" 2>&1 || status=$?; } 2>"$log.time"
    local passed took
    passed=$(sed -n 's/.*\[  PASSED  \] \([0-9]*\) test.*/\1/p' "$log" | awk '{ n += $1 } END { print n + 0 }')
    took=$(tail -1 "$log.time" | awk '{ printf "%6.1f s CPU %6.1f s", $1 + $2, $3 }')
    {
        sed -n "s|.*\[  SKIPPED \] \([^ ]*\)$|  SKIP  $name/\1|p" "$log" | sort -u
        if [ $status != 0 ]; then
            cat "$log"
            printf '  FAIL  %-28s %s\n' "$name" "$took"
        elif [ "$passed" = 0 ]; then
            printf '  FAIL  %-28s ran no test\n' "$name"
        else
            [ -z "${BOUNDS:-}" ] || grep '^bound: ' "$log" || true
            printf '  ok    %-28s %s\n' "$name" "$took"
            echo "$passed" >"$log.passed"
        fi
    } >"$log.report"
    cat "$log.report"
}

if [ "${1:-}" = --one ]; then
    run_one "$2" "$3"
    exit
fi
[ $# -gt 0 ] || { echo "run.sh: no such test program; T is the name of a file in tests/unit or tests/prop, without .c" >&2; exit 2; }
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
export CAN_ISOLATE=
! unshare --net ip link set lo up 2>/dev/null || CAN_ISOLATE=1
jobs=$((2 * $(nproc)))
[ -z "${BOUNDS:-}" ] || jobs=1
printf '%s\n' "$@" | LC_NUMERIC=C xargs -P $jobs -n 1 bash "$0" --one "$out"
passed=$(cat "$out"/*.passed 2>/dev/null | awk '{ n += $1 } END { print n + 0 }')
failed=$(($# - $(find "$out" -name '*.passed' | wc -l)))
echo "$passed passed, $failed failed"
[ "$failed" = 0 ]
