#!/bin/sh
# usage: copyleft.sh ARCHIVE ARCH…     (by `make release`) writes ARCHIVE with Debian's source packages of the libraries under the LGPL or
# the MPL in both static builds, in exactly the linked versions. A reference would not do: mirrors drop superseded versions.
set -eu
archive=$1
shift
sources=$(mktemp -d)
trap 'rm -rf "$sources"' EXIT
for suite in '' trixie; do
    packages=$(python3 - "${suite:+http3-}" "$@" <<'END'
import json, re, sys
linked = [x for arch in sys.argv[2:] for x in json.load(open(f"build/static/{sys.argv[1]}{arch}/linked.json"))]
print(*sorted({f"{x['name']}={x['version']}" for x in linked if re.search("LGPL|MPL", x["license"])}))
END
    )
    # shellcheck disable=SC2086
    SYSROOT_SUITE=$suite sh packaging/static/sources.sh "$sources" $packages || {
        echo "make release: cannot download $packages. If a version was superseded, remove build/static and build/deb/sysroot-static-*" >&2
        exit 1
    }
done
rm -rf "$sources/apt"
tar -c -f "$archive" -C "$sources" --transform "s|^\.|$(basename "$archive" .tar)|" --sort=name --owner=0 --group=0 --numeric-owner \
    --mode=u=rwX,go=rX --mtime="@$SOURCE_DATE_EPOCH" .
