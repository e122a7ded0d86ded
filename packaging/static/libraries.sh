#!/bin/sh
# usage: libraries.sh ARCH FLAGS     (by `make static`) prepares what the static programs are linked against: the archives of Debian 13
# in a sysroot, and in build/static/ARCH/lib the two that must be built, with the preprocessor's FLAGS. Debian has no archive of nanomsg,
# and its libcurl needs Kerberos, LDAP and SSH. Each is built once; remove build/deb/sysroot-static-* to get Debian's updates.
set -eu
arch=$1 flags=$2
unset MAKEFLAGS MFLAGS MAKELEVEL
cd "$(dirname "$0")/../.."
triplet=$(dpkg-architecture -a "$arch" -f -q DEB_HOST_MULTIARCH 2>/dev/null)
root=$PWD/build/deb/sysroot-static-$arch work=$PWD/build/static/$arch
archives=$root/usr/lib/$triplet sources=$work/sources

# Only the ngtcp2 of the backports works with OpenSSL.
# shellcheck disable=SC2046
SYSROOT_NAME=static-$arch SYSROOT_SUITE=trixie sh packaging/debian/sysroot.sh "$arch" libc6-dev libgcc-14-dev libc-ares-dev libssl-dev \
    libnghttp2-dev libjansson-dev libevent-dev libyaml-dev libpcre2-dev zlib1g-dev uthash-dev libidn2-dev libunistring-dev libbrotli-dev \
    libzstd-dev libpsl-dev libsqlite3-dev libglib2.0-dev \
    $(printf '%s/trixie-backports ' libngtcp2-dev libngtcp2-16 libngtcp2-crypto-ossl-dev libnghttp3-dev libnghttp3-9)
# Objects do not depend on system headers, so a new sysroot needs a new build.
if [ -z "$(find "$sources/nanomsg" -maxdepth 0 -newer "$root/.done" 2>/dev/null)" ]; then
    rm -rf "$work"
    sh packaging/static/sources.sh "$sources"
fi
mkdir -p "$work/lib" "$work/include"
ln -sfn "$sources/curl/include/curl" "$work/include/curl"
ln -sfn "$sources/nanomsg/src" "$work/include/nanomsg"
ln -sfn /usr/include/systemd "$work/include/systemd" # declarations only: see systemd.c

# nanomsg asks for policies that CMake 4 no longer has. Debian's cross GCC would prefer its own C library's headers to the sysroot's.
build() { # SOURCE TARGET CMAKE-OPTION…
    source=$1 target=$2
    shift 2
    [ "$(cat "$work/$source.options" 2>/dev/null)" != "$flags $*" ] || return 0
    rm -rf "${work:?}/$source"
    echo "Building $source for $arch (its log is build/static/$arch/$source.log)"
    PKG_CONFIG_SYSROOT_DIR=$root PKG_CONFIG_LIBDIR=$archives/pkgconfig cmake -S "$sources/$source" -B "$work/$source" \
        -DCMAKE_POLICY_VERSION_MINIMUM=3.5 -DCMAKE_SYSTEM_NAME=Linux -DCMAKE_C_COMPILER=clang-22 -DCMAKE_C_COMPILER_TARGET="$triplet" \
        -DCMAKE_C_COMPILER_EXTERNAL_TOOLCHAIN="$root/usr" -DCMAKE_SYSROOT="$root" -DCMAKE_LIBRARY_ARCHITECTURE="$triplet" \
        -DCMAKE_FIND_ROOT_PATH_MODE_LIBRARY=ONLY -DCMAKE_FIND_ROOT_PATH_MODE_INCLUDE=ONLY -DCMAKE_FIND_ROOT_PATH_MODE_PACKAGE=ONLY \
        -DCMAKE_BUILD_TYPE=None -DCMAKE_C_FLAGS="-Os -DNDEBUG -fPIE -fstack-protector-strong -D_FORTIFY_SOURCE=2 $flags \
            -ffunction-sections -ffile-prefix-map=$sources/=" "$@" >"$work/$source.log" 2>&1 &&
        cmake --build "$work/$source" --target "$target" -j "${JOBS:-$(nproc)}" >>"$work/$source.log" 2>&1 || {
        tail -30 "$work/$source.log" >&2
        exit 1
    }
    find "$work/$source" -name "lib$source.a" -exec cp {} "$work/lib/" \;
    echo "$flags $*" >"$work/$source.options"
}
build nanomsg nanomsg -DNN_STATIC_LIB=ON -DNN_TESTS=OFF -DNN_TOOLS=OFF -DNN_ENABLE_DOC=OFF -DNN_ENABLE_NANOCAT=OFF -DNN_ENABLE_GETADDRINFO_A=OFF &
nanomsg=$!
# HTTP and SMTP remain, with NTLM for mail servers. curl.c sets the trusted certificates, and the probe decompresses bodies itself.
# shellcheck disable=SC2046
build curl libcurl_static -DBUILD_SHARED_LIBS=OFF -DPICKY_COMPILER=OFF -DENABLE_CURL_MANUAL=OFF \
    $(printf ' -DBUILD_%s=OFF' CURL_EXE EXAMPLES LIBCURL_DOCS MISC_DOCS TESTING) \
    -DCURL_USE_OPENSSL=ON -DENABLE_THREADED_RESOLVER=ON -DUSE_NGHTTP2=ON -DUSE_NGTCP2=ON -DUSE_LIBIDN2=ON -DCURL_USE_LIBPSL=ON \
    -DCURL_USE_LIBSSH2=OFF -DCURL_ZLIB=ON -DCURL_BROTLI=OFF -DCURL_ZSTD=OFF -DCURL_ENABLE_NTLM=ON \
    $(printf ' -DCURL_DISABLE_%s=ON' ALTSVC DICT DOH FILE FTP GOPHER HSTS IMAP IPFS LDAP LDAPS MQTT POP3 RTSP TELNET TFTP WEBSOCKETS) \
    -DCURL_CA_BUNDLE=none -DCURL_CA_PATH=none
wait $nanomsg
