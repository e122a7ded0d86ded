#!/bin/sh
# usage: libraries.sh SET     (by `make check-libraries`) runs the tests of the probe under ASan with other libraries than this system's.
# The packages are compiled on Debian 12 and load the libraries of the host. All probes get a library update at about the same time,
# so a quorum does not protect against one.
set -eu
set=${1:?usage: libraries.sh SET}
make="${MAKE:-make} --no-print-directory SANITIZE=address WEB=0"
build=build/libraries/$set
end_to_end='options path_by_name websocket grpc journey_check doctor_faults tolerance tolerance_limits loading_servers loading_early receiver_protocols'

fail() { echo "$0: $1" >&2; exit 1; }

# ---- the sources: each sets lib, the directory of the libraries, and ldflags
from_debian() { # NAME SUITE [PACKAGE…]
    name=$1 suite=$2
    shift 2
    # The libraries need the C library of their release, and that needs its loader and the sanitizers that know its functions.
    # shellcheck disable=SC2086
    SYSROOT_NAME=$name SYSROOT_SUITE=$suite sh packaging/debian/sysroot.sh "$(dpkg --print-architecture)" ${PACKAGES:?} libasan8 libubsan1 "$@"
    root=$PWD/build/deb/sysroot-$name
    lib=$root/usr/lib/$(uname -m)-linux-gnu
    ldflags="-Wl,--dynamic-linker=$(echo "$lib"/ld-linux*.so.*),--allow-shlib-undefined"
    # shellcheck disable=SC2016
    dpkg-query --admindir="$root/var/lib/dpkg" -W -f '${source:Package} ${source:Version}\n' | grep -E '^(c-ares|curl|ngtcp2|nghttp3|openssl|glibc) ' | sort -u
}

conda_versions() {
    for library in c-ares libcurl openssl; do basename "$prefix/conda-meta/$library"-[0-9]*.json .json; done
}
from_conda() { # PACKAGE…
    command -v micromamba >/dev/null || fail "the set '$set' needs micromamba in PATH, to install from conda-forge"
    prefix=$PWD/$build/prefix
    rm -rf "$prefix"
    micromamba create --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge "$@"
    lib=$prefix/lib
    # LD_LIBRARY_PATH instead would make the loader warn on standard error, because this libcurl lacks Debian's symbol versions.
    ldflags=-L$lib
    conda_versions
}

# ---- the sets
cflags= # if empty, the objects of build/address are linked again
case $set in
debian-13) from_debian trixie trixie ;;
debian-13-backports)
    # shellcheck disable=SC2046
    from_debian trixie-backports trixie $(printf '%s/trixie-backports ' libcurl4-openssl-dev libcurl4t64 \
        libngtcp2-dev libngtcp2-16 libnghttp3-dev libnghttp3-9) ;;
ubuntu-24.04) from_conda libcurl=8.5 c-ares=1.27 openssl=3.2 ;; # this build of libcurl does not load with OpenSSL 3.0
newest) from_conda libcurl c-ares openssl ;;
newest-headers)
    from_conda libcurl c-ares openssl
    # The headers of a new version can be older than the objects, so the versions are among the flags, whose change rebuilds everything.
    cflags="-O0 -g1 -Werror -I$build/prefix/include -DLIBRARY_VERSIONS=$(conda_versions | cksum | cut -d ' ' -f 1)" ;;
*) echo "$0: no set '$set'; accepted: debian-13, debian-13-backports, ubuntu-24.04, newest, newest-headers" >&2; exit 2 ;;
esac

# Unlike RUNPATH, RPATH also applies to the libraries of libraries, such as the libssl of libevent.
make_with_libraries() {
    if [ -n "$cflags" ]; then set -- CFLAGS="$cflags" "$@"; else set -- OBJECTS_FROM=build/address "$@"; fi
    $make BUILD="$build" LDFLAGS="$ldflags -Wl,--disable-new-dtags,-rpath,$lib" "$@"
}

# The unit tests that include a header of the probe, directly or through fixtures.
probe_tests() {
    files='' headers='probe/'
    while found=$(grep -lE "^#include \"($headers)" tests/unit/*.[ch] tests/prop/*.c) && [ "$found" != "$files" ]; do
        files=$found
        headers=$(echo "$files" | sed -n 's/.*\.h$/&|/p' | tr -d '\n')probe/
    done
    echo "$files" | sed -n 's/\.c$//p'
}
in_directory() { for test in $tests; do echo "$1/$test${2:-}"; done; }

# The tests would also pass with the system's libraries. The variable makes the program's own loader list what it loads.
assert_loads() { # PROGRAM COUNT: it loads at least COUNT of the four libraries, and none from elsewhere
    all=$(LD_TRACE_LOADED_OBJECTS=1 "$1" 2>&1)
    case $all in *"not found"*) fail "$1 cannot be loaded: $all" ;; esac
    loaded=$(echo "$all" | grep -E 'lib(cares|curl|ssl|crypto)\.so') || true
    from_set=$(echo "$loaded" | grep -cF "=> $lib/") || true
    if [ "$from_set" -lt "$2" ] || [ "$from_set" != "$(echo "$loaded" | grep -c .)" ]; then
        fail "$1 does not load c-ares, libcurl and OpenSSL from $lib: $loaded"
    fi
}

tests=$(probe_tests)
programs=$(in_directory "$build")
# shellcheck disable=SC2046
[ -n "$cflags" ] || $make --silent BUILD=build/address all build/address/libquorate-test.so $(in_directory build/address/obj .o)
# shellcheck disable=SC2086
make_with_libraries --silent --keep-going all $programs
assert_loads "$build/quorate-probe" 4
for program in $programs; do assert_loads "$program" 0; done

failed=0
# shellcheck disable=SC2086
bash tests/runner/run.sh $programs || failed=1
make_with_libraries e2e TEST="$end_to_end" || failed=1
make_with_libraries e2e TEST=matrix || failed=1 # alone, because it keeps two processors busy, and its checks have timeouts
exit $failed
