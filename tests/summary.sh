#!/bin/bash
# usage: summary.sh NAME COMMAND…
# Runs tests, and says at their end which ten took longest, which took most processor time, which failed, and how many passed and
# failed in all. The runners of tests write "ok NAME … 1.2 s" for each, with "1.0 s CPU" before it if they know that, and
# "N passed, N failed" at their end. The sum is kept in build/summary/NAME, and the failures in build/failed/NAME.
set -uo pipefail
cd "$(dirname "$0")/.."
name=$1; shift
mkdir -p build/summary build/failed
log=$(mktemp)
trap 'rm -f "$log"' EXIT

"$@" 2>&1 | tee "$log"
status=$?
echo "The slowest:"
awk '$1 ~ /^(ok|FAIL)$/ && $NF == "s" { printf "%8.1f s  %s\n", $(NF - 1), $2 }' "$log" | sort -rn | head -10
echo "The most processor time:"
awk '$1 ~ /^(ok|FAIL)$/ && / s CPU / { printf "%8.1f s  %s\n", $3, $2 }' "$log" | sort -rn | head -10
grep -E '^ *(FAIL|NONE) ' "$log" >"build/failed/$name" && echo "Failed:" && cat "build/failed/$name"
# What fails without a count of its own, a compiler's error for example, counts as one.
awk -v status=$status '/^[0-9]+ passed, [0-9]+ failed$/ { passed += $1; failed += $3 }
    END { printf "%d passed, %d failed\n", passed, failed + (status && !failed) }' "$log" | tee "build/summary/$name"
exit $status
