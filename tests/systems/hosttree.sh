#!/bin/sh
# usage: hosttree.sh [SUITE PACKAGE,…]
# Builds the file tree of a bare Debian 12 host under build/hosts/tree, as a fresh cloud image is: systemd, sshd, python3,
# a user `admin` who may sudo; no way out and no package repository. tests/e2e/kit/hosts.py boots it. A second run does nothing.
#
# tzdata is there because Debian calls it required: every installed host has it, and apt never removes it as left over.
#
# Needs root, mmdebstrap and apt's sources. About a minute and a half, 200 MB.
set -eu
dir=${HOSTS:-build/hosts} suite=${1:-bookworm}
packages=systemd,systemd-sysv,dbus,libpam-systemd,openssh-server,python3,iproute2,sudo,procps,tzdata${2:+,$2}

[ "$(cat "$dir/.done" 2>/dev/null)" = "$packages" ] && exit 0
[ "$(id -u)" = 0 ] || { echo "tests/systems/hosttree.sh: needs root, to make a tree whose files belong to root" >&2; exit 1; }
rm -rf "$dir"
mkdir -p "$dir"
echo "Unpacking Debian $suite under $dir/tree"
mmdebstrap --quiet --variant=apt --include="$packages" --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/man/*' \
    --dpkgopt='path-exclude=/usr/share/locale/*' "$suite" "$dir/tree" >"$dir/log" 2>&1 || { tail -20 "$dir/log" >&2; exit 1; }
tree=$dir/tree
chroot "$tree" useradd -m -s /bin/bash admin
install -d -m 700 -o 1000 -g 1000 "$tree/home/admin/.ssh"
echo 'admin ALL=(ALL) NOPASSWD: ALL' >"$tree/etc/sudoers.d/admin"
cp "$tree/etc/apt/sources.list" "$dir/"
rm -f "$tree"/etc/ssh/ssh_host_* "$tree/etc/hostname" "$tree"/etc/apt/sources.list "$tree"/etc/apt/sources.list.d/*
rm -f "$tree"/var/lib/apt/lists/* 2>/dev/null || true
: >"$tree/etc/resolv.conf"
echo "$packages" >"$dir/.done"
