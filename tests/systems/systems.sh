#!/bin/bash
# usage: systems.sh [--source] SUITE…     How long does a newcomer need on a bare system, with the packages in build/deb/ or from the source of
# the current commit, until the first alert about a site of their own? SUITE is a release that mmdebstrap can unpack here: bookworm, trixie, noble, … The steps are those of
# docs/install.md, "Try it on one machine". Ubuntu's key is expected where mmdebstrap looks for it (package ubuntu-keyring of Debian 13), or
# in KEYRING; MIRROR says where its packages are.
#
# Needs root and mmdebstrap. The bare system is kept as build/systems/SUITE.tar.
set -euo pipefail
cd "$(dirname "$0")/../.."
[ "$(id -u)" = 0 ] || { echo "tests/systems/systems.sh: needs root" >&2; exit 1; }
if [ -z "${QUORATE_SYSTEMS_INSIDE:-}" ]; then # everything that is started ends with this process
    QUORATE_SYSTEMS_INSIDE=1 exec unshare --mount --pid --fork --kill-child --mount-proc -- "$0" "$@"
fi
cache=$PWD/build/systems
mkdir -p "$cache"
way=packages
[ "${1:-}" != --source ] || { way=source; shift; }

steps=$(awk '/^# 1. a coordinator/ { on = 1 } /^```$/ { on = 0 } on' docs/install.md |
    sed "s|state_dir: %s.n' |state_dir: %s\\\\nallow: [127.0.0.0/8]\\\\n' |; s|https://example.com/|http://127.0.0.1:8000/|")
[[ $steps == *"allow: [127"*127.0.0.1:8000* ]] || { echo "tests/systems/systems.sh: docs/install.md has other steps" >&2; exit 1; }

install_packages() { # ROOT
    cp build/deb/quorate{,-probe,-coordinator}_[0-9]*_"$(dpkg --print-architecture)".deb "$1/root/"
    chroot "$1" sh -c 'apt-get -qq update && DEBIAN_FRONTEND=noninteractive apt-get -qq -y install /root/*.deb'
}
install_source() { # ROOT
    git bundle create -q "$1/root/quorate.bundle" HEAD
    chroot "$1" sh -ec 'apt-get -qq update; DEBIAN_FRONTEND=noninteractive apt-get -qq -y install --no-install-recommends git make
        [ ! -e /root/authorities.pem ] || export NODE_EXTRA_CA_CERTS=/root/authorities.pem
        cd /root; git -c advice.detachedHead=false clone -q quorate.bundle quorate; cd quorate; make; make install'
}
try() { # SUITE
    local suite=$1 root began installed
    case $suite in
    jammy | noble) set -- --components=main,universe ${KEYRING:+--keyring="$KEYRING"} "$suite" "$cache/$suite.tar.part" \
        "${MIRROR:?the address of a mirror of Ubuntu}" ;;
    *) set -- "$suite" "$cache/$suite.tar.part" ;;
    esac
    [ -e "$cache/$suite.tar" ] || { mmdebstrap --quiet --format=tar --variant=apt "$@" && mv "$cache/$suite.tar.part" "$cache/$suite.tar"; }
    root=$(mktemp -d "$cache/$suite.XXXXXX")
    trap 'umount -l -R "$root" 2>/dev/null; rm -rf --one-file-system "$root"' RETURN
    tar -x -p -C "$root" -f "$cache/$suite.tar"
    mount --bind "$root" "$root"
    mount --rbind /proc "$root/proc"
    mount --rbind /dev "$root/dev"
    cp -L /etc/resolv.conf "$root/etc/"
    # Some networks look into TLS with an authority of their own, which npm in there has to know, too.
    [ -z "${NODE_EXTRA_CA_CERTS:-}" ] || cp -L "$NODE_EXTRA_CA_CERTS" "$root/root/authorities.pem"
    began=$SECONDS
    "install_$way" "$root" >"$cache/$suite.log" 2>&1 || { tail -5 "$cache/$suite.log"; return 1; }
    installed=$((SECONDS - began))

    echo "cd /home/newcomer; $steps" >"$root/root/steps"
    chmod 755 "$root/root"
    unshare --net bash -euc 'first_alert "$@"' "$0" "$root" >>"$cache/$suite.log" 2>&1 || { tail -5 "$cache/$suite.log"; return 1; }
    grep '^decision' "$cache/$suite.log" | tail -1
    echo "$suite: installed after $installed s, the first alert after $((SECONDS - began)) s"
}
first_alert() { # ROOT     in a network of its own; the site is a server that ends when the monitor is up
    ip link set lo up
    python3 -m http.server --bind 127.0.0.1 --directory "$1/home" 8000 &
    local site=$!
    install -d -m 755 -o nobody "$1/home/newcomer"
    # shellcheck disable=SC2016
    chroot --userspec=nobody "$1" timeout 1200 sh -euc '. /root/steps
        until quorate monitor list | grep -q "^example .* up "; do sleep 0.2; done
        touch ready
        until quorate alert list | grep example; do sleep 0.2; done
        quorate explain example | grep "^decision"
        jobs -p >pids; kill $(cat pids)' &
    until [ -e "$1/home/newcomer/ready" ]; do kill -0 $! && sleep 0.2; done
    kill $site
    wait $!
}
export -f first_alert
for suite in "$@"; do try "$suite"; done
