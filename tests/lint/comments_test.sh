#!/bin/sh
# Tests comments.py on small files.
set -eu
check=$(cd "$(dirname "$0")" && pwd)/comments.py
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
mkdir -p probe tests cli/client
x=$(printf '%094d' 0)
finds() { # LINE FILE TEXT; LINE is empty if nothing is too long
    printf '%b\n' "$3" >"$2"
    found=$(python3 "$check" "$2" | cut -d: -f2)
    [ "$found" = "$1" ] || { echo "comments.py reports the line '$found' instead of '$1' in $2: $3"; exit 1; }
}
finds '' probe/a.c "/* $x */"
finds 1 probe/a.c "/* ${x}0 */"
finds 1 probe/a.c "\t/* $x */"
finds 3 probe/a.c "/*\n * a\n * ${x}0000\n */"
finds 2 probe/a.c "char c = '\"';\nint i; /* $x */"
finds '' probe/a.c "f(\"/* $x */\");"
finds '' probe/a.c "// clang-format off\n{1}, /* $x */"
finds 3 probe/a.c "// clang-format off\n// clang-format on\n{1}, /* $x */"
finds '' tests/a.c "/* ${x}0 */"
finds '' cli/client/sse.c "/* ${x}0 */"
