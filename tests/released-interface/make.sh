#!/bin/sh
# At a release: writes down what this version offers and stores, into tests/released-interface/VERSION. The next release is held
# to it (tests/unit/released_*_test.c, tests/e2e/releases/test_released.py). tests/released has to name the version's commit already.
#
#   sh tests/released-interface/make.sh VERSION
#
# Run it in a checkout of that commit; only tests/ may differ from it.
#
# coordinator.yml, probe.yml, monitors.yml and `commands` there are written by hand, and use everything. Copy those of the version
# before here, with the files that they name, and add what is new: the tests name what is missing. Add new kinds of stored objects
# and their new fields to FILE or COMMANDS in tests/e2e/kit/released_objects.py.
set -eu
cd "$(dirname "$0")/../.."
[ $# = 1 ] || { echo "usage: $0 VERSION" >&2; exit 2; }
version=$1
commit=$(awk -v version="$version" '$1 == version { print $2 }' tests/released)
[ -n "$commit" ] || { echo "tests/released names no commit for version $version" >&2; exit 1; }
# What was promised once is never written anew from later sources: a promise could vanish unseen.
git diff --quiet "$commit" -- . ':!tests' || { echo "these are not the sources of version $version ($commit)" >&2; exit 1; }
mkdir -p "tests/released-interface/$version"
export RELEASED="$version"
for program in cli coordinator probe; do make unit T=released_${program}_test; done
# The released programs write these samples; one that is there stays as it is.
make e2e TEST="released_files released_state released_objects released_objects_postgresql"
[ -e "tests/e2e/samples/open-alerts-$version.tar.xz" ] || make e2e TEST=write_open_alerts
