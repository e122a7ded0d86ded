#!/bin/bash
# What a newcomer does, in an empty Debian 12 root with only git, make and apt: a fresh clone of the current commit,
# the demo, the tests, and everything a second time (which has to install and rebuild nothing).
#
#   make check-chroot            or  sh tests/systems/chroot.sh [TARGET …]; default: demo again check
#   make check-source-stage      the commands of the Containerfile's stage `source`, without git and make
#
# Needs root and debootstrap. The mirror is the one of this machine's apt. The empty root is kept as build/chroot/base.tar;
# the one that was used is removed, KEEP=1 leaves it. Mounts and processes are in namespaces of their own and end with it.
set -euo pipefail
cd "$(dirname "$0")/../.."
suite=bookworm cache=$PWD/build/chroot

[ "$(id -u)" = 0 ] || { echo "tests/systems/chroot.sh: needs root" >&2; exit 1; }
command -v debootstrap >/dev/null || { echo "tests/systems/chroot.sh: needs debootstrap (apt-get install debootstrap)" >&2; exit 1; }
if [ -z "${QUORATE_CHROOT_INSIDE:-}" ]; then
    QUORATE_CHROOT_INSIDE=1 exec unshare --mount --pid --fork --kill-child -- "$0" "$@"
fi
[ $# -gt 0 ] || set -- demo again check

say() { printf '\n==== %s\n' "$*"; }

mirror_of() { # SUITE
    apt-get indextargets --format '$(REPO_URI) $(CODENAME)' 'Created-By: Packages' | awk -v s="$1" '$2 == s && !n++ { print $1 }' | grep . ||
        { echo "tests/systems/chroot.sh: this machine's apt has no $1 to take packages from" >&2; return 1; }
}
mirror=$(mirror_of $suite)
security=$(mirror_of $suite-security)

mkdir -p "$cache"
root=$(mktemp -d "$cache/root.XXXXXX")
trap '[ -n "${KEEP:-}" ] || { umount -R "$root/proc" "$root/dev/shm" "$root/dev/ptmx" "$root/dev/pts" 2>/dev/null || true; rm -rf --one-file-system "$root"; }' EXIT
if [ ! -e "$cache/base.tar" ]; then
    say "An empty $suite root (debootstrap)"
    debootstrap --variant=minbase --include=git,make "$suite" "$root" "$mirror" >"$cache/debootstrap.log" 2>&1 ||
        { tail "$cache/debootstrap.log" >&2; exit 1; }
    rm -rf "$root"/var/cache/apt/archives/*.deb
    tar -C "$root" -cf "$cache/base.tar.part" . && mv "$cache/base.tar.part" "$cache/base.tar"
else
    say "An empty $suite root (unpacked from build/chroot/base.tar)"
    tar -C "$root" -xf "$cache/base.tar"
fi
chmod 755 "$root"
# Debian's installer and images add this suite, which has Clang 22; debootstrap does not.
echo "deb $security $suite-security main" >>"$root/etc/apt/sources.list"
cp -L /etc/resolv.conf "$root/etc/resolv.conf"
for scheme in http https; do # this machine's way out, if it has a special one
    eval "$(apt-config shell proxy "Acquire::$scheme::Proxy")"
    [ -z "${proxy:-}" ] || echo "Acquire::$scheme::Proxy \"$proxy\";" >>"$root/etc/apt/apt.conf.d/01proxy"
    unset proxy
done
mount -t proc proc "$root/proc"
mount -t devpts -o newinstance,ptmxmode=666 devpts "$root/dev/pts" && mount --bind "$root/dev/pts/ptmx" "$root/dev/ptmx"
mkdir -p "$root/dev/shm" && mount -t tmpfs tmpfs "$root/dev/shm"

# npm needs this machine's registry and certificate authorities, if it has special ones.
registry=$(npm config get registry 2>/dev/null) || registry=
[ -z "${NODE_EXTRA_CA_CERTS:-}" ] || cp -L "$NODE_EXTRA_CA_CERTS" "$root/root/authorities.pem"

inside() {
    env -i HOME=/root TERM="${TERM:-dumb}" PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
        ${http_proxy:+http_proxy="$http_proxy"} ${https_proxy:+https_proxy="$https_proxy"} \
        ${registry:+npm_config_registry="$registry"} ${NODE_EXTRA_CA_CERTS:+NODE_EXTRA_CA_CERTS=/root/authorities.pem} \
        ${DEB_BUILD_OPTIONS:+DEB_BUILD_OPTIONS="$DEB_BUILD_OPTIONS"} chroot "$root" sh -ec "$1"
}
source_stage() {
    local version instruction arguments folder=/ package
    version=$(inside 'cd /root/quorate && sh packaging/version.sh')
    inside 'apt-get -qq -y purge --auto-remove git make >/dev/null; rm -rf /var/lib/apt/lists/*'
    while read -r instruction arguments; do
        case "$instruction $arguments" in
        "FROM "* | "ARG "* | "#"* | " ") ;;
        "WORKDIR "*) folder=$arguments; mkdir -p "$root$folder" ;;
        "COPY . .") tar -C "$root/root/quorate" --exclude=./.git -c . | tar -C "$root$folder" -x ;;
        "RUN "*) inside "cd $folder; export VERSION=$version; $arguments" </dev/null ;;
        *) echo "tests/systems/chroot.sh: cannot run '$instruction $arguments'" >&2; exit 1 ;;
        esac
    done < <(sed -n '/^FROM .* AS source$/,/^FROM /p' "$root/root/quorate/packaging/containers/Containerfile")
    for package in quorate quorate-probe quorate-coordinator browser/quorate-browser; do
        inside "dpkg-deb --show /packages/${package}_${version}_*.deb"
    done
}
git bundle create -q "$root/root/quorate.bundle" HEAD
inside 'cd /root && git -c advice.detachedHead=false clone -q quorate.bundle quorate'
say "Clone of $(git log -1 --format='%h (%s)'); installed: $(inside 'dpkg-query -f . -W | wc -c') packages"

for step in "$@"; do
    began=$SECONDS
    case $step in
    demo) say "DEMO_EXIT=1 make demo"; inside 'cd /root/quorate && DEMO_EXIT=1 make demo' ;;
    again) say "once more: nothing to install, nothing to build"
        out=$(inside 'cd /root/quorate && DEMO_EXIT=1 make demo 2>&1') || { echo "$out"; exit 1; }
        ! grep -E 'Installing|Unpacking|  CC |  LINK ' <<<"$out" || { echo "a second run did something" >&2; exit 1; } ;;
    source-stage) say "the stage source of the Containerfile"; source_stage ;;
    *) say "make $step"; inside "cd /root/quorate && make $step" ;;
    esac
    say "$step: $((SECONDS - began)) s"
done
