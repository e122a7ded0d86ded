#!/bin/sh
# Shows that imports.sh finds each form of importing a test file, and nothing else.
set -eu
checker=$(dirname "$0")/imports.sh
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
printf 'from kit.probes import self_test_state  # see test_link.py\n' >"$dir/a.py"
sh "$checker" "$dir"
for line in 'from test_join import add' 'from link.test_join import add' '    import test_join' 'from link import test_join' 'from .test_join import add'; do
    echo "$line" >"$dir/b.py"
    ! sh "$checker" "$dir" >/dev/null || { echo "imports.sh accepts: $line"; exit 1; }
done
