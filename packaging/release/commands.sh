#!/bin/sh
# usage: commands.sh VERSION     (by `make release`) prints the beginning of the release notes: the commands that install VERSION.
# Its files are at DOWNLOADS, and its manual at HOMEPAGE. Without REGISTRY, there is no Compose bundle.
set -eu
version=$1 docs=${HOMEPAGE%/}/blob/v$1/docs fence='```'
files=${DOWNLOADS:-${HOMEPAGE%/}/releases/download/v$version}
files=${files%/}

# APT::Update is the option --update, which the apt of Debian 12 would reject.
cat <<END
## Install

### One server

For Debian 12 or newer, and Ubuntu 24.04. On Debian 12, run \`sudo apt update\` first.

${fence}sh
wget $files/quorate{,-coordinator,-probe}_${version}_\$(dpkg --print-architecture).deb
sudo apt install -o APT::Update=true ./quorate*_${version}_*.deb
sudo quorate setup
sudo quorate monitor add https://example.com/
$fence

\`setup\` prints a login link for the dashboard. The [quick start]($docs/quickstart.md) adds notifications and more regions.

END
[ -z "${REGISTRY:-}" ] || cat <<END
### Docker Compose

${fence}sh
curl -fsSL $files/quorate-$version-compose.tar.gz | tar -xzkp
cd quorate-compose
docker compose up --detach
docker compose exec coordinator quorate monitor add shop --http https://example.com/
docker compose exec coordinator quorate dashboard     # prints a login link
$fence

Put your notification channels into \`coordinator.yml\`, as the [guide]($docs/containers.md) describes.
To [upgrade]($docs/containers.md#upgrade), run this in that directory. It discards edits of \`compose.yml\`, which belong in \`compose.override.yml\`:

${fence}sh
curl -fsSLO $files/compose.yml
docker compose up --detach
$fence

The images are \`$REGISTRY/quorate-coordinator:$version\` and \`$REGISTRY/quorate-probe:$version\`.

END
cat <<END
### Ansible

The collection contains the packages, so the controller needs only ansible-core 2.14 or newer. See the [guide]($docs/ansible.md).

${fence}sh
ansible-galaxy collection install --force $files/quorate-quorate-$version.tar.gz
cp -r ~/.ansible/collections/ansible_collections/quorate/quorate/example fleet && cd fleet
\${EDITOR:-vi} inventory.yml monitors.yml     # your hosts and channel, your URLs
ansible-playbook quorate.quorate.site
$fence

## Changes

END
