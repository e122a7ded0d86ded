#!/bin/bash
# usage: summary.sh NAME COMMAND…
# Runs a suite of tests, and ends with the slowest, the skipped and the failed ones, and the totals. Runners write one line for each
# test, "ok|FAIL|SKIP NAME … 1.0 s CPU 1.2 s", and "N passed, N failed" at their end. The totals are kept in build/summary/NAME, and
# the failures in build/failed/NAME.
#
# A skipped test is a failure in `make check`, and in any suite when CI is set, unless tests/runner/allowed-skips lists it.
set -uo pipefail
cd "$(dirname "$0")/../.."
name=$1; shift
mkdir -p build/summary build/failed
log=$(mktemp)
trap 'rm -f "$log"' EXIT

echo "$name: building what has changed, then testing"
IN_SUITE=1 "$@" 2>&1 | tee "$log" | sed -uE '/^[0-9]+ passed, 0 failed$/d'
status=$?

top() { sort -rn | head -5 | awk -v title="$1" 'NR == 1 { print title } { printf "%8.1f s  %s\n", $1, $2 }'; }
awk '$1 ~ /^(ok|FAIL)$/ && $NF == "s" { print $(NF - 1), $2 }' "$log" | top "The slowest:"
awk '$1 ~ /^(ok|FAIL)$/ && / s CPU / { print $3, $2 }' "$log" | top "The most processor time:"

skipped=$(grep -c '^ *SKIP ' "$log")
allowed=tests/runner/allowed-skips
[ "$name" != check ] || allowed=/dev/null
if [ "$name" = check ] || [ -n "${CI:-}" ]; then
    awk -v list=$allowed 'BEGIN { while ((getline <list) > 0) listed[$1] = 1 }
        $1 == "SKIP" && !($2 in listed) { print "  FAIL  " $2 " was skipped"; n++ } END { if (n) printf "0 passed, %d failed\n", n }' \
        "$log" >"$log.skips"
    [ ! -s "$log.skips" ] || status=1
    cat "$log.skips" >>"$log" && rm "$log.skips"
fi
[ "$skipped" = 0 ] || { echo "Skipped:"; grep '^ *SKIP ' "$log"; }
# With the indented lines that say why, because the middle of a long log may be cut off.
awk '/^ *FAIL / { print; left = 12; next } /^    / && left-- > 0 { print substr($0, 1, 600); next } { left = 0 }' "$log" >"build/failed/$name"
[ ! -s "build/failed/$name" ] || { echo "Failed:"; cat "build/failed/$name"; }
# What fails without a count of its own, a compiler's error for example, counts as one.
awk -v status=$status -v skipped="$skipped" '/^[0-9]+ passed, [0-9]+ failed$/ { passed += $1; failed += $3 }
    END { printf "%d passed, %d failed%s\n", passed, failed + (status && !failed), skipped ? ", " skipped " skipped" : "" }' "$log" |
    tee "build/summary/$name"
exit $status
