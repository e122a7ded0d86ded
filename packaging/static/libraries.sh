#!/bin/sh
# usage: libraries.sh ARCH     (by `make static`) prepares what the static programs are linked against: Debian's archives in a sysroot,
# and in build/static/ARCH/lib the two that must be built. Debian has no archive of nanomsg, and its libcurl needs Kerberos, LDAP
# and SSH. Each is built once; remove build/static and build/deb/sysroot-static-* to get Debian's updates.
set -eu
arch=$1
unset MAKEFLAGS MFLAGS MAKELEVEL
cd "$(dirname "$0")/../.."
triplet=$(dpkg-architecture -a "$arch" -f -q DEB_HOST_MULTIARCH 2>/dev/null)
root=$PWD/build/deb/sysroot-static-$arch sources=$PWD/build/static/sources work=$PWD/build/static/$arch
archives=$root/usr/lib/$triplet

SYSROOT_NAME=static-$arch sh packaging/debian/sysroot.sh "$arch" libc6-dev libc-ares-dev libssl-dev libnghttp2-dev libjansson-dev \
    libevent-dev libyaml-dev libpcre2-dev zlib1g-dev uthash-dev libidn2-dev libunistring-dev libbrotli-dev libzstd-dev libpsl-dev \
    libsqlite3-dev libglib2.0-dev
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
    echo "Building $source for $arch (its log is build/static/$arch/$source.log)"
    PKG_CONFIG_SYSROOT_DIR=$root PKG_CONFIG_LIBDIR=$archives/pkgconfig cmake -S "$sources/$source" -B "$work/$source" \
        -DCMAKE_POLICY_VERSION_MINIMUM=3.5 -DCMAKE_SYSTEM_NAME=Linux -DCMAKE_C_COMPILER="$triplet-gcc" -DCMAKE_SYSROOT="$root" -DCMAKE_LIBRARY_ARCHITECTURE="$triplet" \
        -DCMAKE_FIND_ROOT_PATH_MODE_LIBRARY=ONLY -DCMAKE_FIND_ROOT_PATH_MODE_INCLUDE=ONLY -DCMAKE_FIND_ROOT_PATH_MODE_PACKAGE=ONLY \
        -DCMAKE_BUILD_TYPE=None -DCMAKE_C_FLAGS="-Os -DNDEBUG -fPIE -fstack-protector-strong -D_FORTIFY_SOURCE=2 -D_FILE_OFFSET_BITS=64 \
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
# HTTP and SMTP remain. curl.c sets the trusted certificates. The results of the tests that cmake would have to run are those of Linux.
# shellcheck disable=SC2046
build curl libcurl -DBUILD_SHARED_LIBS=OFF -DBUILD_CURL_EXE=OFF -DBUILD_TESTING=OFF -DENABLE_MANUAL=OFF -DPICKY_COMPILER=OFF \
    -DCURL_USE_OPENSSL=ON -DENABLE_THREADED_RESOLVER=ON -DUSE_NGHTTP2=ON -DUSE_LIBIDN2=ON -DCURL_USE_LIBPSL=ON -DCURL_USE_LIBSSH2=OFF -DCURL_ZLIB=ON \
    $(printf ' -DCURL_DISABLE_%s=ON' ALTSVC DICT DOH FILE FTP GOPHER HSTS IMAP LDAP LDAPS MQTT POP3 RTSP SMB TELNET TFTP) \
    -DCURL_CA_BUNDLE=none -DCURL_CA_PATH=none -DHAVE_POLL_FINE=1
wait $nanomsg
