#!/bin/sh
# Runs the tests of the checks with the newest c-ares, libcurl and OpenSSL of conda-forge, twice: compiled with their headers,
# and with this system's, as the packages are. All probes get a library update at about the same time, so a quorum does not
# protect against one.
set -eu
make="${MAKE:-make} --no-print-directory"
prefix=$PWD/build/next/prefix
libraries="c-ares libcurl openssl"
units='check_* resolver* machine_names http_* cert* client_certificate openssl_trim tls_guard dual_stack rebinding
    race tcp_session starttls host_name uplink'
end_to_end='path_by_name websocket grpc journey_check doctor_faults'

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
assert_loads() { # PROGRAM DIRECTORY
    for library in libcares libcurl libssl libcrypto; do
        if ! ldd "$1" 2>/dev/null | grep -qF "=> $2/$library.so"; then
            echo "$1 does not load $library from $2." >&2
            exit 1
        fi
    done
}

programs_in() { # BUILD
    set -f
    for pattern in $units; do
        find tests/unit -name "${pattern}_test.c" | sed "s|^|$1/|; s|\.c$||" | grep . ||
            { echo "$0: no test matches tests/unit/${pattern}_test.c" >&2; exit 1; }
    done
}

# Unlike RUNPATH, RPATH also applies to the libraries of libraries, such as the libssl of libevent. LD_LIBRARY_PATH would
# make the loader warn on standard error, because this libcurl lacks Debian's symbol versions.
make_next() {
    $make BUILD="$build" SANITIZE= WEB=0 CFLAGS="-O0 -Werror -U_FORTIFY_SOURCE $headers" \
        LDFLAGS="-L$prefix/lib -Wl,--disable-new-dtags,-rpath,$prefix/lib" "$@"
}

run_tests() { # BUILD FLAGS
    build=$1 headers=$2
    programs=$(programs_in "$build")
    # shellcheck disable=SC2086
    make_next --keep-going all $programs
    assert_loads "$build/quorate-probe" "$prefix/lib"
    # shellcheck disable=SC2086
    bash tests/run.sh $programs || failed=1
    make_next e2e TEST="$end_to_end" || failed=1
}

install_libraries
versions
failed=0

# The headers of a new version can be older than the objects, so the versions are among the flags, whose change rebuilds everything.
echo "Compiled with the headers of these libraries:"
run_tests build/next "-Ibuild/next/prefix/include -DNEXT_LIBRARIES=$(versions | cksum | cut -d ' ' -f 1)"
echo "Compiled with the system's headers:"
run_tests build/next/system ""
exit $failed
