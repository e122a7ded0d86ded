#!/bin/sh
# usage: lint.sh SOURCE…   include layers, format, clang-tidy, Python, man pages, links. Says what is wrong, exits 1.
# LINT=quick leaves out clang-tidy and ansible-lint. The objects in BUILD (default: build/quick) have to be current.
# LINT=changed gives clang-tidy only the C files that differ from the newest release.
# LINT_NODES is how far clang-tidy's analyzer looks into each function. The default is for every day and CI. A release
# has four times as many, and `make check-all` has clang's own default.
set -eu
LINT_NODES=${LINT_NODES:-5000}
cd "$(dirname "$0")/../.."
stamps=build/lint
mkdir -p $stamps

passed=0 failed=0
BUILD=${BUILD:-build/quick}
step() { # NAME COMMAND…
    name=$1 status=0 began=$(date +%s); shift
    out=$("$@" 2>&1) || status=$?
    case $status in
    0) passed=$((passed + 1)); echo "  ok    $name ($(($(date +%s) - began)) s)" ;;
    *) failed=$((failed + 1)); printf '%s\n' "$out"; echo "  FAIL  $name" ;;
    esac
}

sources=$(printf '%s\n' "$@" | grep '\.c$')
LINT_CFLAGS="-std=c23 -D_GNU_SOURCE -DQUORATE_VERSION=\"0\" -Iinclude -I. $(pkg-config --cflags \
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
    done | xargs -P2 -I{} "$(sh packaging/compiler.sh)" $LINT_CFLAGS -Wall -Wextra -fsyntax-only -x c {}
}
unique_tags() { # no two headers of the programs define the same struct, union or enum
    printf '%s\n' "$@" | grep '\.h$' | grep -v '^tests/' | xargs awk '
        /^(struct|union|enum) [a-z0-9_]+ [{]/ {
            if ($2 in first) { print FILENAME ":" FNR ": the tag " $2 " is also defined in " first[$2]; faults = 1 }
            first[$2] = FILENAME
        }
        END { exit faults }'
}
# The C files that are unchanged since the newest release. None without its history, or if the checks have changed.
released_sources() {
    release=$(tail -n 1 tests/released | cut -d' ' -f2)
    git diff --quiet "$release" -- .clang-tidy tests/lint/analyzer tests/lint/tidy.py 2>/dev/null || return 0
    git ls-tree -r --name-only "$release" | grep '\.c$' | grep -vxF "$(git diff --name-only "$release" -- '*.c')"
}
# shellcheck disable=SC2046
tidy() {
    if [ "${LINT:-}" = changed ]; then released_sources; fi >$stamps/omitted
    sh tests/lint/tidy_test.sh && /usr/bin/python3 tests/lint/tidy.py $(echo "$sources" | grep -vxFf $stamps/omitted)
}
man_pages() {
    for page in docs/man/*; do
        [ -e "$page" ] || continue
        warnings=$(LC_ALL=C.UTF-8 MANROFFSEQ='' MANWIDTH=80 man --warnings -E UTF-8 -l -Tutf8 -Z "$page" 2>&1 >/dev/null)
        [ -z "$warnings" ] || { echo "$page: $warnings"; return 1; }
    done
}

# A global of ours with the name of a library's would be called by that library instead of its own (libyaml exports a
# yaml_free, found the hard way).
symbols() {
    # shellcheck disable=SC2046,SC2086
    nm -D --defined-only $(ldd $BUILD/quorate-coordinator $BUILD/quorate-probe | sed -n 's/.*=> \(\/[^ ]*\).*/\1/p' | grep -v san.so | sort -u) 2>/dev/null |
        awk 'NF == 3 && $2 ~ /[TDBR]/ { sub(/@.*/, "", $3); print $3 }' | sort -u >$stamps/theirs
    nm -g --defined-only "$BUILD"/lib*.a 2>/dev/null |
        awk 'NF == 3 && $3 !~ /^_/ { print $3 }' | sort -u >$stamps/ours
    both=$(comm -12 $stamps/ours $stamps/theirs)
    [ -z "$both" ] || { echo "these names are a library's too: $both"; return 1; }
}
# The scripts that this pattern names are older than the check.
shell_scripts() {
    { find .ci cli packaging tests ansible -type f \( -name '*.sh' -o -name '*.bash' \); grep -rlIE '^#!.*[/ ](ba)?sh$' .ci cli packaging; } |
        grep -vE '^(\.ci/run|cli/discover/discover-aws|packaging/(debian/sysroot|static/(libraries|sources))\.sh|tests/[a-z]+/(ansible|calls|chroot|links_test|lint|make_test|packages|release|summary)\.sh)$' |
        sort -u | xargs shellcheck --format=gcc
}
# GitHub blocks a push with text in these forms, or reports it. The records of released versions never change.
credentials() {
    ! grep -rnE --exclude-dir=build --exclude-dir=.git --exclude-dir=released-interface --exclude-dir=node_modules --exclude-dir=__pycache__ \
        -e '\b(AC|SK)[0-9a-fA-F]{32}\b|\b(AKIA|ASIA)[A-Z0-9]{16}\b|whsec_[A-Za-z0-9]{24}|-----BEGIN [A-Z ]*PRIVATE KEY-----' \
        -e 'hooks\.slack\.com/services/T[A-Z0-9]+/B|xox[a-z]-[0-9]|discord(app)?\.com/api/webhooks/[0-9]|[0-9]{8}:[A-Za-z0-9_-]{35}' \
        -e '\b([sr]k_(live|test)|gh[opsur]|github_pat)_[A-Za-z0-9]{20}|\bAIza[A-Za-z0-9_-]{35}' . ||
        { echo "these look like real credentials; use a value in another form, or join it from parts"; return 1; }
}
calls() { sh tests/lint/calls_test.sh && sh tests/lint/calls.sh "$BUILD/obj"; }

step "include layers, and their test" sh -c 'sh tests/lint/layers_test.sh && awk -f tests/lint/layers.awk "$@"' sh "$@"
step "headers compile alone" headers "$@"
step "tags of headers are unique" unique_tags "$@"
step "clang-format" format "$@"
step "width of comments, and its test" sh -c 'sh tests/lint/comments_test.sh && python3 -B tests/lint/comments.py "$@"' sh "$@"
step "names of libraries" symbols
step "calls between folders" calls
step "make without apt; uninstall" env BUILD="$BUILD" sh tests/lint/make_test.sh
step "shell scripts" shell_scripts
step "Python" /usr/bin/python3 -m flake8
step "no test imports a test, and its test" sh -c 'sh tests/lint/imports_test.sh && sh tests/lint/imports.sh'
step "types of Python" /usr/bin/python3 -m mypy --cache-dir $stamps/mypy
step "operations that the dashboard uses" python3 tests/lint/web_operations.py
step "dashboard" sh tests/web/check.sh
step "translations, and their test" sh -c 'sh tests/lint/translations_test.sh && python3 tests/lint/translations.py'
step "log lines, and their test" sh -c 'sh tests/lint/log_lines_test.sh && python3 -B tests/lint/log_lines.py "$@"' sh "$@"
step "every suite runs, and its test" sh -c 'sh tests/lint/suites_test.sh && python3 -B tests/lint/suites.py'
step "invented credentials" credentials
step "man pages" man_pages
step "version" sh tests/lint/version_test.sh
step "links of the pages, and their test" sh -c 'sh tests/lint/links_test.sh && python3 tests/lint/links.py'
step "figures of the README" python3 tests/bench/page.py --check
if [ "${LINT:-}" != quick ]; then
    step "ansible collection" sh tests/systems/ansible.sh
    step "clang-tidy, and its test" tidy
    [ ! -s $stamps/omitted ] || echo "  not run: clang-tidy on $(wc -l <$stamps/omitted) files that are as in the newest release"
fi
echo "$passed passed, $failed failed"
[ $failed = 0 ]
