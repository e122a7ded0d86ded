#!/bin/sh
# Shows that each rule of calls.sh can fail, and that sound folders pass. Prints nothing when all is well.
set -eu
rules=$(cd "$(dirname "$0")" && pwd)/calls.sh
dir=$(mktemp -d /tmp/calls.XXXXXX)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

object() { # FILE SOURCE
    mkdir -p "$(dirname "$1")"
    echo "$2" >"${1%.o}.c"
    cc -c -o "$1" "${1%.o}.c"
}
expect() { # SENTENCE: what calls.sh has to say of the objects; no SENTENCE: it has to pass
    if out=$(sh "$rules" .); then
        [ -z "$1" ] || { echo "calls_test: '$1' was not noticed"; exit 1; }
    else
        case $out in
        *"$1"*) [ -n "$1" ] || { echo "calls_test: $out"; exit 1; } ;;
        *) echo "calls_test: expected '$1', found: $out"; exit 1 ;;
        esac
    fi
}

mkdir cli
object proto/base/ground.o 'int ground(void) { return 1; }'
object probe/net/low.o 'int ground(void); int low(void) { return ground(); }'
object probe/engine/high.o 'int low(void); int high(void) { return low(); }'
object coordinator/core/core.o 'int core(void) { return 1; }'
expect ''
object probe/net/back.o 'int high(void); int back(void) { return high(); }'
expect 'call each other in a circle'
rm probe/net/back.c # its object stays behind
expect ''
object coordinator/core/outage/part.o 'int core(void); int part(void) { return core(); }'
object coordinator/core/whole.o 'int part(void); int whole(void) { return part(); }'
expect ''
rm coordinator/core/outage/part.c
object coordinator/core/planner/part.o 'int core(void); int part(void) { return core(); }'
expect 'call each other in a circle'
rm coordinator/core/planner/part.c
object cli/core.o 'int core(void) { return 2; }'
expect 'Two libraries define these names: core'
