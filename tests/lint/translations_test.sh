#!/bin/sh
# Shows that each rule of translations.py can fail, and that a good catalog passes.
set -eu
cd "$(dirname "$0")/../.."
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
mkdir -p "$root/coordinator/i18n"
echo '| monitor | モニター | 監視項目 |' >"$root/CONTRIBUTING.md"
cat >"$root/coordinator/a.c" <<'END'
f("%s has "
	"%d", '"', "%" PRId64 " of %.*s"); /* "only a comment" */
END

expect() { # FAULT ENTRIES   FAULT "": none
    printf 'catalog[] = {%s, {0}};\n' "$2" >"$root/coordinator/i18n/ja.c"
    status=0
    out=$(python3 tests/lint/translations.py "$root" 2>&1) || status=$?
    case $status:$1:$out in
    0::) ;;
    1:?*:*"$1"*) [ -n "$1" ] || { echo "$2: $out"; exit 1; } ;;
    *) echo "$2: expected '$1', got status $status: $out"; exit 1 ;;
    esac
}
# shellcheck disable=SC2016
{
    expect "" '{"%s has %d", "%2$d %1$.9s"}, {"%" PRId64 " of %.*s", "%3$.*2$s %1$" PRId64}'
    expect "" '{"%s has %d", "%s"}'
    expect "no source has" '{"%s had %d", "%s %d"}'
    expect "no source has" '{"only a comment", "x"}'
    expect "twice" '{"%s has %d", "%s"}, {"%s has %d", "%s"}'
    expect "argument 1 as %d" '{"%s has %d", "%d %s"}'
    expect "argument 1 as %ld" '{"%" PRId64 " of %.*s", "%ld"}'
    expect "the key has 2" '{"%s has %d", "%s %d %s"}'
    expect "skips argument 1" '{"%s has %d", "%2$d"}'
    expect "mixes" '{"%s has %d", "%1$s %d"}'
    expect "no conversion" '{"%s has %d", "%s 5% d"}'
    expect "write モニター" '{"%s has %d", "監視項目 %s"}'
    mkdir "$root/coordinator/api"
    echo 'problems_add(p, f("a path", 1), x ? "is not set, %s" : "%s", "an argument");' >"$root/coordinator/api/b.c"
    expect "" '{"is not set, %s", "%s"}'
    expect 'no translation of "is not set, %s"' '{"%s has %d", "%s"}'
}
