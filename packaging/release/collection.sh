#!/bin/sh
# usage: collection.sh FOLDER VERSION     packs the Ansible collection into FOLDER, with the manual and the packages that FOLDER has.
# Its repository is HOMEPAGE, and the date of all files is SOURCE_DATE_EPOCH.
set -eu
export LC_ALL=C.UTF-8
cd "$(dirname "$0")/../.."
out=$(realpath "$1")
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
rsync -a --exclude=__pycache__ ansible/ "$dir/ansible/"
sed "s|^version: .*|version: $2|; s|^repository: .*|repository: '${HOMEPAGE:-}'|" ansible/galaxy.yml >"$dir/ansible/galaxy.yml"
install -D -m 644 -t "$dir/ansible/roles/packages/files" "$out"/quorate*_"$2"_*.deb
python3 packaging/release/pages.py "$dir/ansible"
ansible-galaxy collection build --force --output-path "$dir" "$dir/ansible" >/dev/null
# Galaxy's archive has the time at which it was made.
archive=$(cd "$dir" && ls ./*.tar.gz)
mkdir "$dir/packed"
tar -x -f "$dir/$archive" -C "$dir/packed"
python3 packaging/release/order.py "$dir/packed"
cd "$dir/packed"
tar -c --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner -- * | gzip -9n >"$out/$archive"
