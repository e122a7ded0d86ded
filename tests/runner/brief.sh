#!/bin/bash
# usage: brief.sh NAME COMMAND…     runs a simulation, and prints its result as run.sh does. Its other output is shown only if it fails.
set -u
name=$1; shift
log=$(mktemp)
trap 'rm -f "$log" "$log.time"' EXIT
LC_NUMERIC=C TIMEFORMAT='%1U %1S %1R'
{ time "$@" >"$log" 2>&1; } 2>"$log.time"
status=$?
took=$(tail -1 "$log.time" | awk '{ printf "%6.1f s CPU %6.1f s", $1 + $2, $3 }')
if [ $status = 0 ]; then
    printf '  ok    %-28s %s\n' "$name" "$took"
    grep -E '^[0-9]+ passed, 0 failed$' "$log"
else
    cat "$log"
    printf '  FAIL  %-28s %s\n' "$name" "$took"
    grep -A1 '^FAIL' "$log" | sed 's/^/    /'
fi
exit $status
