#!/bin/sh
# Builds a Debian 13 with Docker, Compose and a user-mode Linux kernel under build/docker/tree, and its disk image. tests/e2e/kit/docker_host.py
# boots it, so the tests get a real container engine on a machine that has none. The guest has no systemd. A second run does nothing.
#
# Needs root, mmdebstrap, mke2fs and apt's sources. 1.5 GB.
set -eu
dir=build/docker
tree=$dir/tree
packages=user-mode-linux,kmod,tini,openssh-server,iproute2,iptables,sudo,git,ca-certificates,curl,docker.io,docker-cli,docker-compose,docker-buildx

[ "$(cat "$dir/.done" 2>/dev/null)" = "$packages" ] && exit 0
[ "$(id -u)" = 0 ] || { echo "tests/systems/dockertree.sh: needs root, to make a tree whose files belong to root" >&2; exit 1; }
rm -rf --one-file-system "$dir" # an interrupted mmdebstrap may have left mounts
mkdir -p "$dir"
echo "Unpacking a Debian 13 with Docker under $tree"
mmdebstrap --quiet --variant=apt --include=$packages --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/doc/*' \
    --dpkgopt='path-exclude=/usr/share/man/*' --dpkgopt='path-exclude=/usr/share/locale/*' trixie "$tree" >"$dir/log" 2>&1 ||
    { tail -20 "$dir/log" >&2; exit 1; }

kernel=$(ls "$tree/usr/lib/uml/modules")
mkdir -p "$tree/usr/lib/modules"
mv "$tree/usr/lib/uml/modules/$kernel" "$tree/usr/lib/modules/"
chroot "$tree" sh -eu <<GUEST
depmod $kernel
update-alternatives --quiet --set iptables /usr/sbin/iptables-legacy # this kernel's nftables has no tables for IPv4
update-alternatives --quiet --set ip6tables /usr/sbin/ip6tables-legacy
useradd --create-home --shell /bin/bash --groups docker --password '*' admin
echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin
rm -f /etc/apt/sources.list /etc/apt/sources.list.d/* /etc/hostname
GUEST
mke2fs -q -t ext4 -d "$tree" "$dir/disk" 5G
echo "$packages" >"$dir/.done"
