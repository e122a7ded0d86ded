#!/bin/sh
# usage: repository.sh FOLDER [KEY]     makes a signed package repository, `stable main`, of the packages in FOLDER/pool. The date is
# SOURCE_DATE_EPOCH. FOLDER/quorate.asc is the key that those who install from it need.
set -eu
cd "$1"
key=${2:-}
index=dists/stable/main
for arch in $(ls pool/*.deb | sed 's/.*_\(.*\)\.deb/\1/' | sort -u); do
    mkdir -p "$index/binary-$arch"
    dpkg-scanpackages --multiversion --arch "$arch" pool 2>/dev/null >"$index/binary-$arch/Packages"
done
mkdir -p "$index/source"
dpkg-scansources pool 2>/dev/null >"$index/source/Sources"

cd dists/stable
{
    echo "Origin: quorate"
    echo "Label: quorate"
    echo "Suite: stable"
    echo "Codename: stable"
    echo "Date: $(date -u -R -d "@$SOURCE_DATE_EPOCH" | sed 's/+0000/UTC/')"
    echo "Architectures: $(ls main | sed -n 's/^binary-//p' | xargs)"
    echo "Components: main"
    echo "SHA256:"
    find main -type f | LC_ALL=C sort | while read -r file; do
        echo " $(sha256sum "$file" | cut -d' ' -f1) $(stat -c %s "$file") $file"
    done
} >Release
gpg --batch --yes ${key:+--local-user "$key"} --clearsign --output InRelease Release
gpg --batch --yes ${key:+--local-user "$key"} --armor --detach-sign --output Release.gpg Release
# shellcheck disable=SC2086
gpg --batch --armor --export --export-options export-minimal "$(gpg --batch --verify --status-fd 1 Release.gpg Release 2>/dev/null |
    sed -n 's/.* VALIDSIG .* //p')" >../../quorate.asc
