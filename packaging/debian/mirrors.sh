#!/bin/sh
# usage: mirrors.sh deb|deb-src [SUITE [backports]]     prints a sources.list with this machine's mirrors, security updates included.
# SUITE names another release of Debian than this machine's. apt takes a package from the backports only if it is asked to.
set -eu
# shellcheck disable=SC1091
own=$(. /etc/os-release && echo "$VERSION_CODENAME")
# shellcheck disable=SC2016
apt-get indextargets --format '$(REPO_URI) $(CODENAME) $(COMPONENT) $(ORIGIN)' 'Created-By: Packages' |
    awk -v type="$1" -v own="$own" -v suite="${2:-$own}" -v backports="${3:-}" '
        suite != own && $4 != "Debian" { next }
        backports && $2 == own && $4 == "Debian" { print type, $1, suite "-backports", $3 }
        $2 == own || $2 ~ "^" own "-" { sub(own, suite, $2); print type, $1, $2, $3 }' | sort -u
