#!/bin/sh
# usage: deps.sh PACKAGE…     makes sure that these dependencies, named as Debian's packages, are present.
# What the build and `make check` need is detected on any Linux. Missing packages are installed with apt where apt exists, and are
# listed otherwise.
set -eu
mkdir -p build
exec 9>build/.apt.lock && flock 9 # make may want several sets at once; apt does one thing at a time

has() { command -v "$1" >/dev/null; }
module() { # the pkg-config module of a package
    case $1 in
    libnanomsg-dev) echo nanomsg ;; libcurl4-openssl-dev) echo libcurl ;; libc-ares-dev) echo libcares ;; libssl-dev) echo libssl ;;
    libjansson-dev) echo jansson ;; libevent-dev) echo libevent_openssl ;; libsqlite3-dev) echo sqlite3 ;; libyaml-dev) echo yaml-0.1 ;;
    libpcre2-dev) echo libpcre2-8 ;; zlib1g-dev) echo zlib ;; libsystemd-dev) echo libsystemd ;; libglib2.0-dev) echo glib-2.0 ;;
    libpq-dev) echo libpq ;; libidn2-dev) echo libidn2 ;; libbrotli-dev) echo libbrotlidec ;; libzstd-dev) echo libzstd ;;
    libpsl-dev) echo libpsl ;; libcmocka-dev) echo cmocka ;;
    esac
}
compiles() { echo "#include <$1>" | ${CC:-cc} -E -x c - >/dev/null 2>&1; }
is_present() {
    name=$(module "$1")
    [ -z "$name" ] || { has pkg-config && pkg-config --exists "$name"; return; }
    case $1 in
    gcc) has "${CC:-cc}" || has gcc ;;
    pkg-config | openssl | curl | jq | sqlite3 | npm | cmark) has "$1" ;;
    nodejs) has node ;;
    xz-utils) has xz ;;
    python3) [ -x /usr/bin/python3 ] ;;
    python3-jsonschema | python3-fastjsonschema | python3-yaml) /usr/bin/python3 -c "import ${1#python3-}" 2>/dev/null ;;
    libc6-dev) compiles resolv.h ;;
    uthash-dev) compiles utlist.h ;;
    tzdata) [ -e /usr/share/zoneinfo/Asia/Tokyo ] ;;
    ca-certificates) [ -s /etc/ssl/certs/ca-certificates.crt ] || [ -s /etc/pki/tls/cert.pem ] || [ -s /etc/ssl/ca-bundle.pem ] ;;
    *) case $installed in *"ii $1,"*) ;; *) false ;; esac ;;
    esac
}

installed=$(dpkg-query -W -f '${db:Status-Abbrev}${Package},' "$@" 2>/dev/null) || true # fails for unknown names, and without dpkg
missing=
for package in "$@"; do is_present "$package" || missing="$missing $package"; done
[ -n "$missing" ] || exit 0

give_up() {
    echo "make: $1. Install these, or your system's equivalents, and run make again:" >&2
    for package in $missing; do
        name=$(module "$package")
        echo "    $package${name:+ (pkg-config module $name)}" >&2
    done
    exit 1
}
has apt-get || give_up "some dependencies are missing, and this system has no apt"
sudo=
if [ "$(id -u)" != 0 ]; then
    has sudo || give_up "some dependencies are missing, and installing them needs root or sudo"
    sudo=sudo
fi
log=build/apt.log
# Another apt may be running, such as unattended upgrades: wait for it.
install() { # shellcheck disable=SC2086
    $sudo env DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=600 -qq -y --no-install-recommends install $missing >>"$log" 2>&1
}
echo "Installing with ${sudo:+sudo }apt-get (the log is $log):$missing"
# The first attempt fails if the package lists are missing or outdated: refresh them once.
install || { $sudo apt-get -qq update >>"$log" 2>&1 && install; } && exit 0

tail -20 "$log" >&2
# One package that apt cannot install stops all others, so the message names only that one.
unavailable=
for package in $missing; do
    apt-get --simulate --no-install-recommends install "$package" >/dev/null 2>&1 || unavailable="$unavailable $package"
done
[ -n "$unavailable" ] || give_up "apt-get failed"
echo "make: apt cannot install:$unavailable" >&2
case $unavailable in
*clang*-22*)
    echo "    Debian has Clang 22 in its security suite. Add it to apt's sources (on Debian 12: bookworm-security), and run make again." >&2
    echo "    With another GCC 16 or Clang 22, run: make CC=COMMAND" >&2 ;;
*) echo "    Add a source with these packages to apt, or install them in another way, and run make again." >&2 ;;
esac
exit 1
