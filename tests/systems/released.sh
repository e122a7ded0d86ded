#!/bin/sh
# Builds the programs of the previous release (previous.sh) into build/released/VERSION, for the tests that run them
# beside the current ones. A second run does nothing. Where the history does not reach back to it (a shallow clone, an unpacked
# archive) build/released/VERSION/missing says so, and those tests report that they were skipped.
#
#   make released          (MAKE=…: the make that called, whose jobs are shared)
#
# With --packages, it also builds what operators installed then: the version's packages, in build/released/VERSION/packages/, and its
# Ansible collection, in build/released/VERSION/ansible/.
set -eu
cd "$(dirname "$0")/../.."

mkdir -p build/released
exec 9>build/released/.lock && flock 9 # two makes may want them at once

# These programs are only counterparts, so they are built as cheaply as possible: without optimization, the dashboard and
# quorate-browser. The settings of the calling make (sanitizers, compiler, -Werror) do not apply to them.
compile() { # FOLDER
    "${MAKE:-make}" -C "$1/source" QUICK=1 BUILD=build SANITIZE= CC=gcc CI= T= TEST= CFLAGS=-O0 HARDEN=-fPIE WEB=0 \
        build/quorate build/quorate-probe build/quorate-coordinator >"$1/log" 2>&1 ||
        { tail -20 "$1/log" >&2; echo "tests/systems/released.sh: $1/log has the rest" >&2; return 1; }
}

history_lacks() { # VERSION COMMIT: says why its source cannot be had
    if ! why=$(git rev-parse --git-dir 2>&1); then echo "version $1 cannot be built without its history: $why"
    elif ! git cat-file -e "$2^{commit}" 2>/dev/null; then
        echo "version $1 cannot be built: the history here does not reach back to it (git fetch --unshallow)"
    else return 1; fi
}

unpack() { # COMMIT FOLDER
    mkdir "$2"
    git archive "$1" | tar -x -C "$2"
}

build() { # VERSION COMMIT FOLDER
    rm -rf "$3"
    mkdir -p "$3"
    if history_lacks "$1" "$2" >"$3/why"; then
        mv "$3/why" "$3/missing"
        echo "  SKIP  $(cat "$3/missing")"
        return 0
    fi
    echo "  MAKE  $3"
    unpack "$2" "$3/source"
    compile "$3"
    mv "$3/source/build/quorate" "$3/source/build/quorate-probe" "$3/source/build/quorate-coordinator" "$3"
    rm -rf "$3/source" "$3/why"
    echo "$2" >"$3/.done"
}

package() { # VERSION COMMIT FOLDER
    echo "  MAKE  $3/packages"
    rm -rf "$3/source" "$3/ansible" "$3/packages"
    unpack "$2" "$3/source"
    "${MAKE:-make}" -C "$3/source" SANITIZE= QUICK= CI= ARCH="$(dpkg --print-architecture)" deb >"$3/log" 2>&1 ||
        { tail -20 "$3/log" >&2; return 1; }
    mv "$3/source/ansible" "$3/ansible"
    mkdir "$3/source/packages"
    mv "$3"/source/build/deb/*.deb "$3/source/packages"
    mv "$3/source/packages" "$3" # it is there when all of it is
    rm -rf "$3/source"
}

previous=$(sh tests/systems/previous.sh)
version=${previous% *}
commit=${previous#* }
folder=build/released/$version
[ "$(cat "$folder/.done" 2>/dev/null)" = "$commit" ] || build "$version" "$commit" "$folder"
if [ "${1:-}" = --packages ] && [ -e "$folder/.done" ] && [ ! -e "$folder/packages" ]; then package "$version" "$commit" "$folder"; fi
