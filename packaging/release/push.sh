#!/bin/sh
# usage: push.sh FOLDER REGISTRY     pushes the images of the release in FOLDER as REGISTRY/PROGRAM:VERSION, with all their architectures
# under that one tag. REGISTRY is the value that `make release` had, such as registry.example.net/quorate.
# If REGISTRY_USER is set, it logs in with the password on standard input. Needs buildah and root.
set -eu
[ $# = 2 ] || { echo "usage: push.sh FOLDER REGISTRY" >&2; exit 2; }
folder=$1 registry=$(echo "${2%/}" | tr '[:upper:]' '[:lower:]')
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
images() { buildah --root "$dir/storage" --runroot "$dir/run" --storage-driver vfs "$@"; }

if [ -n "${REGISTRY_USER:-}" ]; then
    export REGISTRY_AUTH_FILE="$dir/auth.json"
    images login --username "$REGISTRY_USER" --password-stdin "${registry%%/*}"
fi
for program in quorate-probe quorate-coordinator; do
    set -- "$folder/$program"-*-image-*.tar.gz
    [ -e "$1" ] || { echo "push.sh: $folder has no image of $program; accepted: the files of one release" >&2; exit 1; }
    version=${1##*/"$program"-}
    version=${version%-image-*}
    images manifest create list-"$program" >/dev/null
    for archive; do
        case $archive in
        *"-$version-image-"*) ;;
        *) echo "push.sh: $archive is not of version $version; accepted: the files of one release" >&2; exit 1 ;;
        esac
        gzip -dc "$archive" >"$dir/image.tar"
        id=$(images pull --quiet "docker-archive:$dir/image.tar")
        images manifest add list-"$program" "containers-storage:$id" >/dev/null
    done
    images manifest push --quiet --all --format v2s2 list-"$program" "docker://$registry/$program:$version"
    echo "  $registry/$program:$version"
done
