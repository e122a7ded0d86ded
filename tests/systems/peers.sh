#!/bin/sh
# usage: peers.sh SET     fetches the real servers that the demo and the tests talk to, and the tools that ours are compared with.
# They are Debian's packages, unpacked and never installed, so that none becomes a service of this machine. Needs no root.
# The lists name no libraries and no versions, which differ between releases: apt adds the dependencies that this machine lacks.
#
#   basic       nginx, unbound and libfaketime, in build/peers; without apt, the system's
#   more        haproxy, squid, nsd, chronyd, Alertmanager and monitoring plugins, added to build/peers
#   monitoring  Prometheus, promtool and etcd, in build/peers-monitoring/bin
#   exporter    blackbox_exporter, in build/peers-exporter/bin
#   quic        Caddy, in build/peers-quic/bin
#   apache      Apache, in build/peers-apache/bin
#   acme        Pebble, a certificate authority for tests, and its name server, in build/peers-acme/bin
#   servers     servers of mail, files, directories and databases, in build/peers-servers/root
#   logins      sshd, TigerVNC and fail2ban, in build/peers-logins/root
#   pgbouncer   PgBouncer, in build/peers-pgbouncer/bin
#   victoria    VictoriaMetrics, in build/peers-victoria/bin
#   zabbix      Zabbix's server and frontend for PostgreSQL, with PHP and fping, in build/peers-zabbix/root
#   registry    the registry of container images, in build/peers-registry/bin
#   bench       what only `make bench` runs, in build/peers-bench/bin
#   counted     the kernel of the machine that counts instructions (tests/bench/counted.py), in build/peers-counted/root
set -eu
set=${1:?usage: peers.sh SET} dir=build/peers-$1
linked= # programs that need no other package
wrapped= # programs that need unpacked libraries
meta= # empty packages, which stand for their direct dependencies that are not virtual
rival= # a package that conflicts with another one of the set
case $set in
basic)
    dir=build/peers linked=sbin/nginx wrapped=sbin/unbound
    packages="nginx libnginx-mod-stream unbound libfaketime" ;;
more)
    dir=build/peers linked="lib/nagios/plugins/check_http lib/nagios/plugins/check_tcp bin/prometheus-alertmanager"
    wrapped="sbin/squid sbin/haproxy sbin/chronyd sbin/nsd bin/ldns-keygen bin/ldns-signzone"
    packages="haproxy squid squid-common squid-langpack monitoring-plugins-basic monitoring-plugins-standard prometheus-alertmanager
        chrony nsd ldnsutils python3-websockets python3-django" ;;
monitoring) packages="prometheus etcd-server" linked="bin/prometheus bin/promtool bin/etcd" ;;
exporter) packages="prometheus-blackbox-exporter" linked="bin/prometheus-blackbox-exporter" ;;
quic) packages="caddy" linked="bin/caddy" ;;
apache) packages="apache2-bin" wrapped="sbin/apache2" ;;
acme) packages="pebble" linked="bin/pebble bin/pebble-challtestsrv" ;;
bench) packages="prometheus-blackbox-exporter fping" linked="bin/prometheus-blackbox-exporter bin/fping" ;;
logins) packages="openssh-server tigervnc-standalone-server fail2ban" ;;
pgbouncer) packages="pgbouncer" wrapped="sbin/pgbouncer" ;;
victoria) packages="victoria-metrics" linked="bin/victoria-metrics" ;;
zabbix) packages="zabbix-server-pgsql zabbix-frontend-php php-cli php-pgsql fping" wrapped="sbin/zabbix_server" ;;
registry) packages="docker-registry" linked="bin/docker-registry" ;;
counted) packages=busybox-static meta=linux-image-amd64 ;;
servers) # run where they were built for, in a mount namespace
    meta="postgresql postgresql-client" rival=postfix
    packages="exim4-daemon-light dovecot-core dovecot-imapd dovecot-pop3d dovecot-lmtpd dovecot-managesieved dovecot-sieve vsftpd slapd
        mariadb-server-core prosody lua5.4 lua-unbound patroni python3-etcd" ;;
*) echo "$0: no set '$set'; accepted: basic, more, monitoring, exporter, quic, apache, acme, servers, logins, pgbouncer, victoria, zabbix, registry, bench, counted" >&2; exit 2 ;;
esac

fail() { echo "$0: $1" >&2; exit 1; }
# Upgrades, which have the installed version in brackets, are left out: a newer C library would not work with this machine's loader.
# Other libraries are taken if they have the version of a new package, because programs use the private symbols of their own source.
missing_for() { # APT-OPTION… PACKAGE…
    plan=$(apt-get --simulate --no-install-recommends install "$@") || { echo "$plan" >&2; return 1; }
    echo "$plan" | awk '$1 == "Inst" && $3 !~ /^\[/ { print $2; new[$3] }
        $1 == "Inst" && $3 ~ /^\[/ && $2 ~ /^lib/ && $2 !~ /^libc[6-]/ { upgrade[$2] = $4 }
        END { for (name in upgrade) if (upgrade[name] in new) print name }'
}
# shellcheck disable=SC2086
download() { # APT-OPTION…
    wanted=$packages
    [ -z "$meta" ] || wanted="$wanted $(apt-cache "$@" depends $meta | sed -n 's/^ *Depends: \([^<]\)/\1/p')"
    dependencies=$(missing_for "$@" $wanted && { [ -z "$rival" ] || missing_for "$@" $rival; }) || return 1
    # As root, apt wants to drop to _apt, which may not write here.
    (cd "$dir/deb" && apt-get -qq -o APT::Sandbox::User="$(id -un)" "$@" download $wanted $rival $dependencies)
}
download_with_own_lists() { # the system's lists may be missing or outdated, and only root can refresh those
    lists=$PWD/build/apt-lists
    mkdir -p "$lists/partial"
    set -- -o Dir::State::Lists="$lists" -o Dir::Cache="$lists"
    apt-get -qq -o APT::Sandbox::User="$(id -un)" "$@" update && download "$@"
}
unpack() {
    if [ "$set" = counted ]; then # only what the kernel needs to boot, of 400 MB
        dpkg-deb -x "$dir"/deb/busybox-static_*.deb "$dir/root"
        dpkg-deb --fsys-tarfile "$dir"/deb/linux-image-[0-9]*.deb | tar -x -C "$dir/root" --wildcards './boot/vmlinuz-*' \
            '*/kernel/drivers/virtio' '*/kernel/net/9p' '*/kernel/fs/9p' '*/kernel/fs/netfs' '*/kernel/fs/fscache'
    else
        for deb in "$dir"/deb/*.deb; do dpkg-deb -x "$deb" "$dir/root"; done
        [ ! -d "$dir/root/lib" ] || cp -a --remove-destination "$dir/root/lib" "$dir/root/usr" # Debian 12 still has libraries in /lib
    fi
    root=$(cd "$dir/root" && pwd -P)
    for program in sbin/squid-gnutls lib/nagios/plugins/check_http.deprecated; do # Debian 13 links these on installation
        [ ! -e "$root/usr/$program" ] || ln -sf "${program##*/}" "$root/usr/${program%[-.]*}"
    done
    libraries=$root/usr/lib/$(uname -m)-linux-gnu
    for program in $linked; do ln -sf "../root/usr/$program" "$dir/bin"; done
    for program in $wrapped; do
        printf '#!/bin/sh\nLD_LIBRARY_PATH="%s" exec "%s/usr/%s" "$@"\n' "$libraries" "$root" "$program" >"$dir/bin/${program#*/}"
        chmod +x "$dir/bin/${program#*/}"
    done
    for program in $linked $wrapped; do
        [ -x "$root/usr/$program" ] || fail "the packages of the set '$set' have no /usr/$program"
        ! LD_LIBRARY_PATH=$libraries ldd "$root/usr/$program" 2>/dev/null | grep 'not found' >&2 || fail "$program lacks these libraries"
    done
}

mkdir -p "$dir/bin" "$dir/root"
exec 9>build/.apt.lock && flock 9
named="$packages${meta:+ $meta}${rival:+ $rival}"
[ "$(cat "$dir/.$set" 2>/dev/null)" != "$named" ] || exit 0
if command -v apt-get >/dev/null; then
    # shellcheck disable=SC2086
    echo "Unpacking under $dir:" $named
    rm -rf "$dir/deb" && mkdir "$dir/deb"
    { download || download_with_own_lists; } >"$dir/log" 2>&1 || { cat "$dir/log" >&2; fail "cannot download the packages"; }
    unpack
    rm -rf "$dir/deb"
elif [ "$set" = basic ]; then
    for program in nginx unbound; do
        ln -sf "$(PATH=$PATH:/usr/sbin command -v $program)" "$dir/bin" 2>/dev/null || fail "install $program: it is not in PATH"
    done
    library=$(find /usr/lib /usr/lib64 /usr/local/lib -maxdepth 3 -name libfaketimeMT.so.1 2>/dev/null | head -1)
    [ -n "$library" ] || fail "install libfaketime: libfaketimeMT.so.1 is not below /usr/lib, /usr/lib64 or /usr/local/lib"
    mkdir -p "$dir/root/usr/lib/system" && ln -sfn "${library%/*}" "$dir/root/usr/lib/system/faketime"
else
    fail "the set '$set' consists of Debian's packages, and this system has no apt"
fi
echo "$named" >"$dir/.$set"
