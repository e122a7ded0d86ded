#!/bin/sh
# usage: release.sh DIRECTORY VERSION [http3-]ARCH…     (by `make release`) fills DIRECTORY with the static programs, the licences of what
# they contain, and an archive of the probe's files for systemd, which is unpacked in / on hosts without the command line.
set -eu
out=$1 version=$2
shift 2
mkdir -p "$out"
for build; do
    arch=${build#http3-}
    for program in quorate-probe quorate-coordinator quorate; do
        case $build in armhf | http3-*) [ $program = quorate-probe ] || continue ;; esac
        name=$program-${build%"$arch"}$version-linux-$arch
        cp "build/static/$name" "$out/" || { echo "make release: run make static-all first" >&2; exit 1; }
        cp "build/static/$build/$program.licenses.txt" "$out/$name.licenses.txt"
    done
done

tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
put() { install -D -m 644 "packaging/$1" "$tree/$2"; }
put systemd/quorate-probe.service usr/lib/systemd/system/quorate-probe.service
put systemd/quorate-probe.sysusers usr/lib/sysusers.d/quorate-probe.conf
put systemd/quorate-probe.tmpfiles usr/lib/tmpfiles.d/quorate-probe.conf
put systemd/quorate-probe.sysctl usr/lib/sysctl.d/50-quorate-probe.conf
put systemd/raw-ping.conf usr/share/quorate-probe/raw-ping.conf
put systemd/proxy-password.conf usr/share/quorate-probe/proxy-password.conf
put systemd/no-user-namespace.conf usr/share/quorate-probe/no-user-namespace.conf
put examples/probe.yml.example usr/share/quorate-probe/probe.yml
# Files only, so that unpacking changes no existing directory.
(cd "$tree" && find usr -type f | LC_ALL=C sort | tar -c -T - --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH") |
    gzip -n >"$out/quorate-probe-$version-systemd.tar.gz"
