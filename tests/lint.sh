#!/bin/sh
# usage: lint.sh SOURCE…   include layers, format, clang-tidy, cppcheck, Python, man pages, links. Says what is wrong, exits 1.
# LINT_NODES is how far clang-tidy's analyzer looks into each function. The default is for every day; `make check-all` lets it
# look as far as clang does by itself.
set -eu
LINT_NODES=${LINT_NODES:-20000}
cd "$(dirname "$0")/.."
stamps=build/lint
mkdir -p $stamps/cppcheck

passed=0 failed=0
NOT_BUILT=77 # the exit status of a step that needs built programs and finds none
step() { # NAME COMMAND…
    name=$1 status=0; shift
    out=$("$@" 2>&1) || status=$?
    case $status in
    0) passed=$((passed + 1)); echo "  ok    $name" ;;
    "$NOT_BUILT") echo "  SKIP  $name: nothing is built yet" ;;
    *) failed=$((failed + 1)); printf '%s\n' "$out"; echo "  FAIL  $name" ;;
    esac
}

sources=$(printf '%s\n' "$@" | grep '\.c$')
LINT_CFLAGS="-std=c11 -D_GNU_SOURCE -DQUORATE_VERSION=\"0\" -Iinclude -I. $(pkg-config --cflags \
    nanomsg libcurl libcares libssl jansson libevent sqlite3 yaml-0.1 libsystemd glib-2.0 libpq)"
export LINT_CFLAGS LINT_NODES
# The analyzers walk through much memory, which is faster in huge pages.
export GLIBC_TUNABLES=glibc.malloc.hugetlb=1

format() { # names the files; `make format` and `git diff` show the rest
    printf '%s\n' "$@" | xargs -P2 -n50 clang-format --dry-run -Werror >$stamps/format 2>&1 && return 0
    sed -n 's/^\([^ :]*\):.*clang-format-violations.*/\1: not formatted (make format)/p' $stamps/format | sort -u
    return 1
}
# shellcheck disable=SC2086
headers() { # each header compiles on its own: those that their own source includes first have shown it
    printf '%s\n' "$@" | grep '\.h$' | grep -v '^tests/' | while read -r header; do
        source=${header%.h}.c
        [ -e "$source" ] && grep -m1 '^#include' "$source" | grep -q "\"$header\"" || echo "$header"
    done | xargs -P2 -I{} cc $LINT_CFLAGS -Wall -Wextra -fsyntax-only -x c {}
}
# shellcheck disable=SC2086
tidy() { /usr/bin/python3 tests/tidy.py $sources; }
cppcheck_all() {
    ours=$(printf '%s\n' $sources | grep -v '^tests/') || return 0 # tests only
    cppcheck --quiet --std=c11 --enable=warning,performance,portability --inline-suppr --error-exitcode=1 -j2 \
        --cppcheck-build-dir=$stamps/cppcheck --suppressions-list=tests/cppcheck.suppress -D_GNU_SOURCE \
        -DQUORATE_VERSION='"0"' -Iinclude -I. $ours
}
man_pages() {
    for page in docs/man/*; do
        [ -e "$page" ] || continue
        warnings=$(LC_ALL=C.UTF-8 MANROFFSEQ='' MANWIDTH=80 man --warnings -E UTF-8 -l -Tutf8 -Z "$page" 2>&1 >/dev/null)
        [ -z "$warnings" ] || { echo "$page: $warnings"; return 1; }
    done
}

# The path of a program of any build of these sources; released versions are other sources.
built() { find build -maxdepth 3 -path build/released -prune -o -name "$1" -type f -print | head -1; }

# A global of ours with the name of a library's would be called by that library instead of its own (libyaml exports a
# yaml_free, found the hard way). Needs built programs.
symbols() {
    program=$(built quorate-coordinator)
    probe=$(built quorate-probe)
    [ -n "$program$probe" ] || return $NOT_BUILT
    # shellcheck disable=SC2046,SC2086
    nm -D --defined-only $(ldd $program $probe | sed -n 's/.*=> \(\/[^ ]*\).*/\1/p' | grep -v san.so | sort -u) 2>/dev/null |
        awk 'NF == 3 && $2 ~ /[TDBR]/ { sub(/@.*/, "", $3); print $3 }' | sort -u >$stamps/theirs
    # shellcheck disable=SC2046
    nm -g --defined-only $(ls "$(dirname "${program:-$probe}")"/lib*.a) 2>/dev/null |
        awk 'NF == 3 && $3 !~ /^_/ { print $3 }' | sort -u >$stamps/ours
    both=$(comm -12 $stamps/ours $stamps/theirs)
    [ -z "$both" ] || { echo "these names are a library's too: $both"; return 1; }
}
calls() {
    sh tests/calls_test.sh || return 1
    program=$(built quorate-coordinator)
    [ -n "$program" ] || return $NOT_BUILT
    sh tests/calls.sh "$(dirname "$program")/obj"
}

step "include layers, and their test" sh -c 'sh tests/layers_test.sh && awk -f tests/layers.awk "$@"' sh "$@"
step "headers compile alone" headers "$@"
step "clang-format" format "$@"
step "names of libraries" symbols
step "calls between folders" calls
step "Python" /usr/bin/python3 -m flake8
step "types of Python" /usr/bin/python3 -m mypy --cache-dir $stamps/mypy
step "dashboard" sh tests/web/check.sh
step "man pages" man_pages
step "links of the pages, and their test" sh -c 'sh tests/links_test.sh && python3 tests/links.py'
step "figures of the README" python3 tests/bench/page.py --check
step "ansible collection" sh tests/ansible.sh
# These two come last, since they can use all processors when the other tests have ended.
step "cppcheck" cppcheck_all
step "clang-tidy" tidy
echo "$passed passed, $failed failed"
[ $failed = 0 ]
