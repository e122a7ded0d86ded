#!/bin/sh
# Shows that links.py finds each kind of dead link, and that good ones pass. Prints nothing when all is well.
set -eu
check=$(cd "$(dirname "$0")" && pwd)/links.py
dir=$(mktemp -d /tmp/links.XXXXXX)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
mkdir docs
printf '# Title\n\n## Two words: `here`\n\n## Twice\n\n## Twice\n' >docs/page.md

# expect DEAD TEXT: links.py names DEAD, on line 3, in a page with TEXT there; no DEAD: the page passes
expect() {
    printf '# Start\n\n%s\n' "$2" >README.md
    if out=$(python3 "$check" "$dir"); then
        [ -z "$1" ] || { echo "links_test: '$2' was not noticed"; exit 1; }
    elif [ "$out" != "README.md:3: $1 leads nowhere" ]; then
        echo "links_test: '$2': $out"
        exit 1
    fi
}
expect '' 'See [a](docs/page.md), [b](docs/page.md#two-words-here), [c](docs/page.md#twice-1), [d](#start), [e](docs), [f](https://example.com/).'
expect '' 'Code has no links: `x[1](y)`.'
expect 'docs/none.md' 'See [a](docs/none.md).'
expect 'docs/page.md#three' 'See [a](docs/page.md#three).'
expect '#none' 'See [a](#none).'
expect 'docs/none.md' 'See `docs/none.md`.'

expect '' 'No link.'
printf 'int present[1];\n' >table.c
printf 'Add a row to `present[]`, and call `absent()`.\n' >CONTRIBUTING.md
[ "$(python3 "$check" "$dir")" = "CONTRIBUTING.md:1: absent leads nowhere" ] || { echo "links_test: a missing function was not noticed"; exit 1; }
