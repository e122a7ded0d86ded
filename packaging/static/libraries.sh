#!/bin/sh
# usage: libraries.sh [http3-]ARCH FLAGS     (by `make static`) prepares what the static programs are linked against: Debian's archives in
# a sysroot, and in build/static/[http3-]ARCH/lib the two that must be built, with the preprocessor's FLAGS. Debian has no archive of nanomsg,
# and its libcurl needs Kerberos, LDAP and SSH. Each is built once; remove build/static and build/deb/sysroot-static-* to get Debian's updates.
set -eu
name=$1 flags=$2 arch=${1#http3-}
unset MAKEFLAGS MFLAGS MAKELEVEL
cd "$(dirname "$0")/../.."
triplet=$(dpkg-architecture -a "$arch" -f -q DEB_HOST_MULTIARCH 2>/dev/null)
root=$PWD/build/deb/sysroot-static-$name sources=$PWD/build/static/${name%"$arch"}sources work=$PWD/build/static/$name
archives=$root/usr/lib/$triplet

if [ "$name" = "$arch" ]; then
    # The results of the tests that cmake would have to run are those of Linux.
    compiler=$triplet-gcc packages='' curl_target=libcurl curl_options='-DENABLE_MANUAL=OFF -DHAVE_POLL_FINE=1'
else
    # Debian's cross GCC would prefer its own C library's headers to the sysroot's. Only the ngtcp2 of the backports works with OpenSSL.
    export SYSROOT_SUITE=trixie
    compiler="clang-22;--target=$triplet;--gcc-toolchain=$root/usr" curl_target=libcurl_static
    packages="libgcc-14-dev $(printf '%s/trixie-backports ' libngtcp2-dev libngtcp2-16 libngtcp2-crypto-ossl-dev libnghttp3-dev libnghttp3-9)"
    # The probe decompresses bodies itself.
    curl_options="-DUSE_NGTCP2=ON -DCURL_BROTLI=OFF -DCURL_ZSTD=OFF -DCURL_DISABLE_IPFS=ON -DCURL_DISABLE_WEBSOCKETS=ON
        -DENABLE_CURL_MANUAL=OFF $(printf ' -DBUILD_%s=OFF' EXAMPLES LIBCURL_DOCS MISC_DOCS)"
fi

# shellcheck disable=SC2086
SYSROOT_NAME=static-$name sh packaging/debian/sysroot.sh "$arch" libc6-dev libc-ares-dev libssl-dev libnghttp2-dev libjansson-dev \
    libevent-dev libyaml-dev libpcre2-dev zlib1g-dev uthash-dev libidn2-dev libunistring-dev libbrotli-dev libzstd-dev libpsl-dev \
    libsqlite3-dev libglib2.0-dev $packages
[ -d "$sources/nanomsg" ] || sh packaging/static/sources.sh "$sources"
mkdir -p "$work/lib" "$work/include"
ln -sfn "$sources/curl/include/curl" "$work/include/curl"
ln -sfn "$sources/nanomsg/src" "$work/include/nanomsg"
ln -sfn /usr/include/systemd "$work/include/systemd" # declarations only: see systemd.c

# Debian 12's curl and nanomsg ask for policies that CMake 4 no longer has.
build() { # SOURCE TARGET CMAKE-OPTION…
    source=$1 target=$2
    shift 2
    [ "$(cat "$work/$source.options" 2>/dev/null)" != "$*" ] || return 0
    rm -rf "${work:?}/$source"
    echo "Building $source for $name (its log is build/static/$name/$source.log)"
    PKG_CONFIG_SYSROOT_DIR=$root PKG_CONFIG_LIBDIR=$archives/pkgconfig cmake -S "$sources/$source" -B "$work/$source" \
        -DCMAKE_POLICY_VERSION_MINIMUM=3.5 -DCMAKE_SYSTEM_NAME=Linux -DCMAKE_C_COMPILER="$compiler" -DCMAKE_SYSROOT="$root" -DCMAKE_LIBRARY_ARCHITECTURE="$triplet" \
        -DCMAKE_FIND_ROOT_PATH_MODE_LIBRARY=ONLY -DCMAKE_FIND_ROOT_PATH_MODE_INCLUDE=ONLY -DCMAKE_FIND_ROOT_PATH_MODE_PACKAGE=ONLY \
        -DCMAKE_BUILD_TYPE=None -DCMAKE_C_FLAGS="-Os -DNDEBUG -fPIE -fstack-protector-strong -D_FORTIFY_SOURCE=2 $flags \
            -ffunction-sections -ffile-prefix-map=$sources/=" "$@" >"$work/$source.log" 2>&1 &&
        cmake --build "$work/$source" --target "$target" -j "${JOBS:-$(nproc)}" >>"$work/$source.log" 2>&1 || {
        tail -30 "$work/$source.log" >&2
        exit 1
    }
    find "$work/$source" -name "lib$source.a" -exec cp {} "$work/lib/" \;
    echo "$*" >"$work/$source.options"
}
build nanomsg nanomsg -DNN_STATIC_LIB=ON -DNN_TESTS=OFF -DNN_TOOLS=OFF -DNN_ENABLE_DOC=OFF -DNN_ENABLE_NANOCAT=OFF -DNN_ENABLE_GETADDRINFO_A=OFF &
nanomsg=$!
# HTTP and SMTP remain. curl.c sets the trusted certificates.
# shellcheck disable=SC2046,SC2086
build curl $curl_target -DBUILD_SHARED_LIBS=OFF -DBUILD_CURL_EXE=OFF -DBUILD_TESTING=OFF -DPICKY_COMPILER=OFF \
    -DCURL_USE_OPENSSL=ON -DENABLE_THREADED_RESOLVER=ON -DUSE_NGHTTP2=ON -DUSE_LIBIDN2=ON -DCURL_USE_LIBPSL=ON -DCURL_USE_LIBSSH2=OFF -DCURL_ZLIB=ON \
    $(printf ' -DCURL_DISABLE_%s=ON' ALTSVC DICT DOH FILE FTP GOPHER HSTS IMAP LDAP LDAPS MQTT POP3 RTSP SMB TELNET TFTP) \
    -DCURL_CA_BUNDLE=none -DCURL_CA_PATH=none $curl_options
wait $nanomsg
