#!/bin/sh
# Shows that the build's dependencies are found without apt and dpkg, that missing ones are named, that the dashboard's are fetched
# once, and that `make uninstall` removes what `make install` wrote. Needs the programs in BUILD. Prints nothing when all is well.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
fail() { echo "make_test: $1"; exit 1; }

mkdir "$dir/bin"
for program in sh mkdir flock pkg-config; do ln -s "$(command -v $program)" "$dir/bin"; done
# shellcheck disable=SC2016
packages=$(cd "$root" && make -s --eval='print: ; @echo $(PACKAGES_build)' print)
# shellcheck disable=SC2086
without_apt() { (cd "$dir" && env PATH="$dir/bin" CC=/usr/bin/cc "$@" sh "$root/packaging/deps.sh" $packages 2>&1); }
out=$(without_apt) || fail "without apt: $out"
! out=$(without_apt PKG_CONFIG_LIBDIR="$dir" PKG_CONFIG_PATH=) || fail "missing libraries were not noticed"
case $out in *"has no apt"*"libnanomsg-dev (pkg-config module nanomsg)"*) ;; *) fail "missing libraries are not named: $out" ;; esac

# This mock of apt lacks Debian's security suite.
mkdir "$dir/apt"
printf '#!/bin/sh\ncase "$*" in *clang-22*) exit 100 ;; esac\n' >"$dir/apt/apt-get"
printf '#!/bin/sh\n' >"$dir/apt/dpkg-query"
printf '#!/bin/sh\necho 0\n' >"$dir/apt/id"
chmod +x "$dir"/apt/*
! out=$(cd "$dir" && PATH="$dir/apt:$PATH" sh "$root/packaging/deps.sh" zsh clang-22 fish 2>&1) || fail "apt's failure was not noticed"
case $out in *"apt cannot install: clang-22
"*bookworm-security*) ;; *) fail "the package that apt lacks is not named: $out" ;; esac

# Mocks of other machines.
mkdir "$dir/mac" "$dir/arm"
printf '#!/bin/sh\necho Darwin\n' >"$dir/mac/uname"
printf '#!/bin/sh\necho arm64\n' >"$dir/arm/dpkg"
chmod +x "$dir/mac/uname" "$dir/arm/dpkg"
documented=$(grep -o 'docker build .*--target deb.* \.' "$root/docs/install.md")
PATH="$dir/mac:$PATH" make -s -n -C "$root" deb 2>&1 | grep -qF "$documented" || fail "macOS does not get the manual's Docker command"
PATH="$dir/arm:$PATH" make -n -p -C "$root" help ARCH=amd64 2>/dev/null | grep -q '^deb:.* build/deps/amd64' || fail "ARM gets no cross compiler"

# This mock of npm records its calls. The first one starts the second request, and continues when that waits for a lock or calls npm too.
mkdir "$dir/mock"
cat >"$dir/mock/npm" <<'END'
#!/bin/sh
echo called >>"$3/calls"
mkdir "$3/first" 2>/dev/null || exit 0
(exec 8>&-; sh coordinator/web/packages.sh "$3"; echo >"$3/second") &
for _ in $(seq 600); do
    if [ -e "$3/second" ] || grep -q -- "-> FLOCK.*:$(stat -c %i "$3/.lock") " /proc/locks; then break; fi
    sleep 0.1
done
END
chmod +x "$dir/mock/npm"
# The pipe ends when both requests have ended.
(cd "$root" && PATH="$dir/mock:$PATH" sh coordinator/web/packages.sh "$dir/web") 2>&1 | cat >"$dir/out"
[ -e "$dir/web/second" ] && [ "$(cat "$dir/web/calls")" = called ] || fail "two requests did not call npm once: $(cat "$dir/out")"

in_destination() { (cd "$root" && make -s -o all BUILD="$BUILD" DESTDIR="$dir/root" "$1"); }
in_destination install
[ -x "$dir/root/usr/local/bin/quorate-probe" ] && [ -s "$dir/root/usr/local/share/man/man5/quorate-monitors.5" ] || fail "install lacks files"
[ -s "$dir/root/usr/local/share/zsh/site-functions/_quorate" ] || fail "install lacks the shell completion"
in_destination uninstall
[ -z "$(find "$dir/root" -type f)" ] || fail "uninstall left: $(find "$dir/root" -type f)"
