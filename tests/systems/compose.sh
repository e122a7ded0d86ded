#!/bin/bash
# usage: compose.sh      How long does a newcomer need with containers, from a clone of the current commit until the first alert about a site of
# their own? The commands are those of docs/containers.md, "Docker Compose".
#
# Podman and Docker Compose come from conda-forge, into build/podman: the Podman of Debian 12 starts no container where the machine's control
# groups are of both versions. No registry of images is asked: the base image is made of Debian's packages. What the images need is
# fetched when they are built; the containers then run in a network of their own.
#
# Needs root, mmdebstrap, micromamba and jq.
set -euo pipefail
cd "$(dirname "$0")/../.."
[ "$(id -u)" = 0 ] || { echo "tests/systems/compose.sh: needs root" >&2; exit 1; }
if [ -z "${QUORATE_COMPOSE_INSIDE:-}" ]; then # everything that is started ends with this process
    QUORATE_COMPOSE_INSIDE=1 exec unshare --mount --pid --fork --kill-child --mount-proc -- "$0" "$@"
fi
export HERE=$PWD/build/podman
SITE=10.99.0.1
mkdir -p "$HERE"

prepare() {
    [ -e "$HERE/env/bin/podman" ] || micromamba create -q -y -p "$HERE/env" -c conda-forge podman crun conmon netavark docker-compose jq >"$HERE/log"
    # What gives containers their names, which conda-forge does not have.
    [ -e "$HERE/env/lib/podman/aardvark-dns" ] || (cd "$HERE" && apt-get -qq download aardvark-dns && dpkg-deb -x aardvark-dns_*.deb dns &&
        mv dns/usr/lib/podman/aardvark-dns env/lib/podman/)
    ! grep -q '/sys/fs/cgroup/unified' /proc/mounts || { mount --bind /sys/fs/cgroup/unified /mnt && umount -l /sys/fs/cgroup && mount --move /mnt /sys/fs/cgroup; }
    rm -rf "$HERE/clone" "$HERE/run"
    cat >"$HERE/containers.conf" <<EOF
[containers]
cgroups = "disabled"
default_ulimits = ["nofile=$(ulimit -Hn):$(ulimit -Hn)", "nproc=$(ulimit -Hu):$(ulimit -Hu)"]
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
runtime = "crun"
conmon_path = ["$HERE/env/bin/conmon"]
helper_binaries_dir = ["$HERE/env/lib/podman"]
[engine.runtimes]
crun = ["$HERE/crun"]
EOF
    # Some kernels cannot bound which devices a group of processes uses.
    printf '#!/bin/sh\nexec %s/env/bin/crun --cgroup-manager=disabled "$@"\n' "$HERE" >"$HERE/crun"
    chmod +x "$HERE/crun"
    printf '[storage]\ndriver = "overlay"\nrunroot = "%s/run"\ngraphroot = "%s/storage"\n' "$HERE" "$HERE" >"$HERE/storage.conf"
    export CONTAINERS_CONF=$HERE/containers.conf CONTAINERS_STORAGE_CONF=$HERE/storage.conf DOCKER_HOST=unix://$HERE/socket PATH=$HERE/env/bin:$PATH
    podman image exists docker.io/library/debian:12-slim || unpack_base
    podman rmi -f quorate-probe quorate-coordinator >/dev/null 2>&1 || true
    podman image prune -f >/dev/null
}
# With the options of apt and dpkg that Docker Hub's image has. Some networks look into TLS with an authority of their own, which npm has to know.
unpack_base() {
    local authorities=${NODE_EXTRA_CA_CERTS:-/dev/null}
    mmdebstrap --quiet --format=tar --variant=apt --dpkgopt=force-unsafe-io --aptopt='Acquire::Languages "none"' \
        --customize-hook="upload $authorities /authorities.pem" bookworm "$HERE/base.tar"
    podman import -q --change ENV=NODE_EXTRA_CA_CERTS=/authorities.pem "$HERE/base.tar" docker.io/library/debian:12-slim >"$HERE/log"
    rm "$HERE/base.tar"
}
serve() { # starts Podman's API
    podman system service -t 0 "$DOCKER_HOST" 2>"$HERE/log.service" &
    until [ -S "$HERE/socket" ]; do sleep 0.1; done
}
docker() { # compose …: as people type it; here is no terminal
    shift
    if [ "$1" = exec ]; then shift; set -- exec -T "$@"; fi
    docker-compose "$@"
}
first_alert() {
    ip link set lo up
    ip address add "$SITE/32" dev lo
    rm -f "$HERE/socket"
    serve
    # Podman leaves looking at a container's health to systemd.
    while sleep 1; do podman healthcheck run quorate-coordinator-1; done >/dev/null 2>&1 &
    python3 -m http.server --bind "$SITE" --directory "$HERE/run" 80 >/dev/null 2>&1 &
    local site=$!
    echo "allow: [$SITE/32]" >>probe.yml
    eval "$1"
    until docker compose exec coordinator quorate monitor list | grep -q '^shop .* up '; do sleep 0.2; done
    kill $site
    docker compose exec coordinator quorate alert follow --count 1
    docker compose exec coordinator quorate explain shop | grep '^decision'
    docker compose down --volumes
}
export -f serve docker first_alert
export SITE QUORATE_DEMO=1 # three probes, as in systems.sh

prepare
steps=$(awk '/^```$/ && on { exit } on; /^```sh$/ { on = 1 }' docs/containers.md | sed '/quorate \(dashboard\|alert follow\)/d; s/ *#.*//; s|https://shop.example.com/|http://'$SITE'/|')
[[ $steps == "cd packaging/containers"*"up --detach"*"$SITE"* ]] || { echo "tests/systems/compose.sh: docs/containers.md has other steps" >&2; exit 1; }
began=$SECONDS
git clone -q . "$HERE/clone"
cd "$HERE/clone/packaging/containers"
serve
docker compose build >"$HERE/log" 2>&1 || { tail -20 "$HERE/log"; exit 1; }
kill $!
echo "the images were built after $((SECONDS - began)) s"
# shellcheck disable=SC2016
unshare --net bash -euc 'first_alert "$1"' "$0" "${steps#cd packaging/containers}" >"$HERE/log" 2>&1 || { tail -20 "$HERE/log"; exit 1; }
grep '^decision' "$HERE/log"
echo "Compose: the first alert after $((SECONDS - began)) s"
