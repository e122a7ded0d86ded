#!/bin/sh
# usage: roots.sh ARCH     (by the Containerfile) makes the root file systems of the images in /roots, from our packages in /packages and
# from Debian's. Packages are only unpacked, so that ARCH may be another architecture than this machine's.
#
# What only an installation runs is left out. Programs that list the packages of an image, to find known
# weaknesses, read var/lib/dpkg/status.d.
set -eu
arch=$1
user=7443

apt() { # with no package installed, so that all are fetched
    apt-get -qq -o APT::Architecture="$arch" -o APT::Architectures="$arch" -o APT::Sandbox::User=root -o Dir::State::status=/apt/status \
        -o Dir::State::lists=/apt/lists -o Dir::Cache=/apt "$@"
}
root_of() { # PROGRAM OUR-PACKAGES DEBIAN-PACKAGES
    program=$1 root=/roots/$1
    # shellcheck disable=SC2046,SC2086
    set -- $(printf "/packages/%s_*_$arch.deb " $2) $3
    rm -f /apt/archives/*.deb
    mkdir -p "$root/var/lib/dpkg/status.d"
    apt -y --no-install-recommends --download-only install systemd-standalone-sysusers "$@"
    for deb in /apt/archives/*.deb "$@"; do
        [ -e "$deb" ] || continue # the name of a package of Debian's
        name=$(dpkg-deb -f "$deb" Package)
        case $name in debconf | debianutils | dpkg | openssl | perl-base | systemd-standalone-sysusers | tar) continue ;; esac
        dpkg-deb -x "$deb" "$root"
        dpkg-deb -f "$deb" >"$root/var/lib/dpkg/status.d/$name"
    done
    furnish
}
furnish() { # what the installation of the packages does on a machine
    cd "$root"
    mkdir -p etc/ssl/certs etc/quorate tmp "var/lib/$program"
    find usr/share/ca-certificates -name '*.crt' | LC_ALL=C sort | xargs cat >etc/ssl/certs/ca-certificates.crt
    find usr/share/doc -type f ! -name copyright -delete
    rm -rf usr/share/man usr/share/locale usr/share/lintian usr/share/bash-completion usr/share/perl5 usr/share/ca-certificates usr/sbin \
        lib/systemd usr/lib/systemd usr/lib/sysusers.d usr/lib/tmpfiles.d usr/lib/sysctl.d
    cp "usr/share/$program/${program#quorate-}.yml" etc/quorate/
    cp /usr/lib/os-release etc/
    printf 'root:x:0:0::/:/bin/false\nquorate:x:%s:%s::/var/lib/%s:/bin/false\n' $user $user "$program" >etc/passwd
    printf 'root:x:0:\nquorate:x:%s:\n' $user >etc/group
    chown $user:$user "var/lib/$program"
    chmod 700 "var/lib/$program"
    chmod 1777 tmp
}

mkdir -p /apt/lists/partial /apt/archives/partial
: >/apt/status
apt update
root_of quorate-probe quorate-probe ""
# The shell and BusyBox serve the scripts of compose.yml, and work on the files of a volume. libpq is for a store on PostgreSQL.
root_of quorate-coordinator "quorate-coordinator quorate" "dash busybox libpq5"
install -d -m 700 -o $user -g $user /roots/quorate-coordinator/join # a volume of compose.yml gets its owner
