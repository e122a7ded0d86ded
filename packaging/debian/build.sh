#!/bin/sh
# usage: build.sh ARCH VERSION PACKAGE…     (by `make deb`) builds the packages in a copy of the tree, build/deb/ARCH/quorate,
# and puts them into build/deb/. The copy stays, so that a second run compiles what changed only. PACKAGE…: what programs
# for another architecture than this machine's are compiled against.
set -eu
arch=$1 version=$2
shift 2
unset MAKEFLAGS MFLAGS MAKELEVEL # dpkg's make is one of its own
cd "$(dirname "$0")/../.."
out=$PWD/build/deb work=$PWD/build/deb/$arch
mkdir -p "$work"
sh packaging/debian/tree.sh "$work/quorate" "$version"

show_progress() {
    total=$(find proto probe coordinator cli -name '*.c' | wc -l) n=0
    while IFS= read -r line; do
        case $line in
        "  CC  "*) n=$((n + 1)); [ $((n % 25)) != 0 ] || echo "  CC    $n of about $total files" ;;
        "  LINK  "*) echo "$line" ;;
        esac
    done
}

if [ "$arch" != "$(dpkg --print-architecture)" ]; then
    sh packaging/debian/sysroot.sh "$arch" "$@"
    SYSROOT=$PWD/build/deb/sysroot-$arch
    library=$SYSROOT/usr/lib/$(dpkg-architecture -a "$arch" -f -q DEB_HOST_MULTIARCH)
    export SYSROOT PKG_CONFIG_SYSROOT_DIR="$SYSROOT" PKG_CONFIG_LIBDIR="$library/pkgconfig:$SYSROOT/usr/share/pkgconfig"
fi

rm -f "$work"/*.deb "$work"/*.changes "$work"/*.buildinfo "$out"/*_"$arch".deb "$out"/browser/*_"$arch".deb "$out"/debug/*_"$arch".deb
cd "$work/quorate"
echo "Building the packages for $arch (the log is build/deb/$arch/log)"
rm -f "$work/succeeded"
{ dpkg-buildpackage --host-arch "$arch" -b -d -nc -us -uc 2>&1 && touch "$work/succeeded"; } | tee "$work/log" | show_progress
[ -e "$work/succeeded" ] || {
    tail -40 "$work/log" >&2
    echo "make deb: the whole log is $work/log" >&2
    exit 1
}
# In directories of their own, so that `apt install ./quorate*.deb` installs neither debug symbols nor Chromium.
mkdir -p "$out/debug" "$out/browser"
find "$work" -maxdepth 1 -name '*-dbgsym_*.deb' -exec mv {} "$out/debug/" \;
mv "$work"/quorate-browser*.deb "$out/browser/"
mv "$work"/*.deb "$out/"
(cd "$out" && printf '  build/deb/%s\n' *_"$arch".deb browser/*_"$arch".deb)
