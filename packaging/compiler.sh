#!/bin/sh
# usage: compiler.sh [TRIPLET]     prints the command of the default C compiler, for this machine or for TRIPLET.
#        compiler.sh --check CC…   fails unless that compiler is recent enough.
# The sources are C23, and need GCC 16 or Clang 22. Debian 12 has only the second, which also compiles for other architectures.
set -eu

is_recent() {
    printf '%s\n' '#if defined __clang__ ? __clang_major__ < 22 : __GNUC__ < 16' '#error' '#endif' | "$@" -E -x c - >/dev/null 2>&1
}

if [ "${1:-}" = --check ]; then
    shift
    is_recent "$@" || { echo "make: '$*' is missing or too old; quorate needs GCC 16 or Clang 22, or newer (make CC=…)" >&2; exit 1; }
    exit 0
fi
triplet=${1:-}
[ "$triplet" != "$(uname -m)-linux-gnu" ] || triplet=
for gcc in gcc gcc-16; do
    ! is_recent "${triplet:+$triplet-}$gcc" || { echo "${triplet:+$triplet-}$gcc"; exit 0; }
done
# With a sysroot, Clang would look there for the start files and libraries of Debian's GCC.
echo "clang-22${1:+ --target=$1 --gcc-toolchain=/usr}"
