#!/bin/sh
# Builds the programs against the newest c-ares, libcurl and OpenSSL of conda-forge, with warnings as errors, and runs the
# tests of the checks. All probes get a library update at about the same time, so a quorum does not protect against one.
set -eu
make="${MAKE:-make} --no-print-directory"
build=build/next
prefix=$PWD/$build/prefix
libraries="c-ares libcurl openssl"
units='check_* resolver* machine_names http_* cert* client_certificate openssl_trim tls_guard dual_stack rebinding
    tcp_session starttls host_name uplink'

install_libraries() {
    if ! command -v micromamba >/dev/null; then
        echo "make check-next needs micromamba in PATH, to install $libraries from conda-forge." >&2
        exit 1
    fi
    action=create
    [ ! -d "$prefix/conda-meta" ] || action=update
    # shellcheck disable=SC2086
    micromamba $action --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge $libraries
}

versions() {
    for library in $libraries; do
        basename "$prefix/conda-meta/$library"-[0-9]*.json .json
    done
}

# The tests would pass with the system's libraries, too.
assert_linked() {
    for library in libcares libcurl libssl libcrypto; do
        if ! ldd $build/quorate-probe | grep -qF "=> $prefix/lib/$library.so"; then
            echo "$build/quorate-probe does not load $library from $prefix/lib." >&2
            exit 1
        fi
    done
}

# Unlike RUNPATH, RPATH also applies to the libraries of libraries, such as the libssl of libevent. The headers of a new
# version can be older than the objects, so the versions are among the flags, whose change rebuilds everything.
next() {
    $make BUILD=$build SANITIZE= WEB=0 \
        CFLAGS="-O0 -Werror -U_FORTIFY_SOURCE -I$build/prefix/include -DNEXT_LIBRARIES=$(versions | cksum | cut -d ' ' -f 1)" \
        LDFLAGS="-L$prefix/lib -Wl,--disable-new-dtags,-rpath,$prefix/lib" "$@"
}

install_libraries
versions
set -f
programs=
for pattern in $units; do
    found=$(find tests/unit -name "${pattern}_test.c" | sed "s|^|$build/|; s|\.c$||")
    [ -n "$found" ] || { echo "$0: no test matches tests/unit/${pattern}_test.c" >&2; exit 1; }
    programs="$programs $found"
done
set +f
# shellcheck disable=SC2086
next --keep-going all $programs
assert_linked
failed=0
# shellcheck disable=SC2086
bash tests/run.sh $programs || failed=1
next e2e TEST="path_by_name websocket grpc journey_check doctor_faults" || failed=1
exit $failed
