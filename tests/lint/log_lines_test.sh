#!/bin/sh
# Shows that each rule of log_lines.py can fail, and that good calls pass.
set -eu
cd "$(dirname "$0")/../.."
source=$(mktemp)
trap 'rm -f "$source"' EXIT

expect() { # FAULT CODE   FAULT "": none
    printf '%s\n' "$2" >"$source"
    status=0
    out=$(python3 -B tests/lint/log_lines.py "$source" 2>&1) || status=$?
    case $status:$out in
    0:) [ -z "$1" ] ;;
    1:*"$1"*) [ -n "$1" ] ;;
    *) false ;;
    esac || { echo "$2: expected '$1', got status $status: $out"; exit 1; }
}
expect "" 'log_info("probe.lost name=%s silent_ms=%" PRId64 " detail=\"a b=c " "d\"%s", x);'
expect "key msg twice" 'log_warning("a.b msg=\"text\"");'
expect "key level twice" 'log_info("a.b level=%s", x);'
expect "key errno twice" 'log_errno("a.b errno=%d", x);'
expect "key name twice" 'log_error("a.b name=%s " "name=%s", x, y);'
expect "no key=value" 'log_error("a.b why=two words");'
expect "no key=value" 'log_error("a.b why=\"open");'
expect "begin with an event" 'log_debug("cannot open the file");'
expect "second msg" 'more = denied ? " msg=\"text\"" : "";'
