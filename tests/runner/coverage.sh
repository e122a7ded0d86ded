#!/bin/sh
# usage: coverage.sh [--report]   (by make coverage) runs the suites with instrumented programs, and prints the share of executed lines
# by directory. --report only prints the figures of the last run. A process that a test kills writes no counters, so they are lower bounds.
set -eu
cd "$(dirname "$0")/../.."
build=build/coverage

instrumented() { ${MAKE:-make} BUILD=$build SANITIZE= QUICK= CFLAGS='-O0 -U_FORTIFY_SOURCE --coverage -fprofile-update=atomic' LDFLAGS=--coverage "$@"; }

failed=0
if [ "${1:-}" != --report ]; then
    instrumented all test-programs
    # Some tests run the programs as other users, who must be able to add to the counters.
    find $build/obj -name '*.gcno' | sed 's/gcno$/gcda/' | xargs -d '\n' sh -c 'truncate -s 0 "$@" && chmod a+w "$@"' sh
    export GCOV_ERROR_FILE=/dev/null
    for suite in check-parts check-e2e-parts whole-pairs "e2e SET=services" "e2e SET=slow"; do
        # shellcheck disable=SC2086
        instrumented $suite || failed=1
    done
fi

find $build/obj -name '*.gcda' -empty -delete
mkdir -p $build/report
# With several threads, gcovr 5.2 hangs after an error. A process that is killed while it writes can leave a negative count of a branch.
gcovr --root . --gcov-ignore-parse-errors --filter '(cli|coordinator|probe|proto)/' --html-details $build/report/index.html --csv $build/report/files.csv \
    --txt $build/report/missing.txt $build/obj/cli $build/obj/coordinator $build/obj/probe $build/obj/proto
awk -F, 'function add(name) { lines[name] += $2; executed[name] += $3 }
    NR > 1 { n = split($1, part, "/"); add(part[1]); if (n > 2) add(part[1] "/" part[2]) }
    END { for (name in lines) if (lines[name]) printf "%-28s %5.1f %% of %6d lines\n", name, 100 * executed[name] / lines[name], lines[name] }' \
    $build/report/files.csv | sort
[ $failed = 0 ] || { echo "coverage.sh: some tests failed, so the figures may be too low" >&2; exit 1; }
