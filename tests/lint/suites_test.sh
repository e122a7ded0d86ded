#!/bin/sh
# Shows that suites.py finds a suite and a test that nothing runs, and follows prerequisites, variables and recursive makes.
set -eu
checker=$(cd "$(dirname "$0")" && pwd)/suites.py
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
mkdir -p "$dir/tests/e2e" "$dir/tests/systems"
touch "$dir/tests/systems/packages.sh"
printf '@needs("by_name")\ndef test_%s(lab):\n' named forgotten >"$dir/tests/e2e/test_a.py"
cat >"$dir/Makefile" <<'END'
.PHONY: help check-all first second mentioned
GOALS := first
help:
check-all:
	for goal in $(GOALS); do \
		$(MAKE) $$goal; done
first: second
	echo mentioned forgotten
second:
	tests/e2e/run.py named
mentioned:
END
! out=$(python3 -B "$checker" "$dir") || { echo "suites.py found nothing"; exit 1; }
[ "$(echo "$out" | grep -oE 'make [a-z]+`|test [a-z]+$' | tr '\n' ,)" = 'test forgotten,make mentioned`,' ] || { echo "suites.py: $out"; exit 1; }
