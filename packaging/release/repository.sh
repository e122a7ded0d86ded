#!/bin/sh
# usage: repository.sh FOLDER DIRECTORY…     makes FOLDER a package repository, `stable main`, of all versions of quorate's binary and source
# packages below each DIRECTORY. KEY signs it, and the date is SOURCE_DATE_EPOCH. FOLDER/quorate.asc is the key that its users need.
set -eu
folder=$1 key=${KEY:-}
shift
files=$(find -H "$@" -type f \( -name 'quorate*_*.deb' -o -name 'quorate_*.dsc' -o -name 'quorate_*.tar.xz' \) ! -name '*-dbgsym_*')
mkdir -p "$folder/pool"
printf '%s\n' "$files" | while read -r file; do
    copy=$folder/pool/${file##*/}
    [ -e "$copy" ] || cp "$file" "$copy"
    cmp -s "$file" "$copy" || { echo "make release: $file differs from another file of this name; a published version must not change" >&2; exit 1; }
done

cd "$folder"
index=dists/stable/main
for arch in $(printf '%s\n' pool/*.deb | sed 's/.*_\(.*\)\.deb/\1/' | sort -u); do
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
    echo "Architectures: $(printf '%s\n' main/binary-* | sed 's/.*binary-//' | xargs)"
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
