#!/bin/sh
# usage: contact.sh <FILE     prints it with the contact data of include/quorate/contact.h in place of @MAINTAINER@ and @HOMEPAGE@.
set -eu
value() { sed -n "s/^#define QUORATE_$1 *\"\(.*\)\"$/\1/p" "$(dirname "$0")/../../include/quorate/contact.h"; }
sed "s|@MAINTAINER@|$(value MAINTAINER)|; s|@HOMEPAGE@|$(value HOMEPAGE)|"
