#!/bin/sh
# Prints the line of tests/released for the previous release: the one to which this tree can be rolled back, and beside which it is tested.
# RELEASED=VERSION names another one, whose record is being written.
set -eu
cd "$(dirname "$0")/../.."
version=${RELEASED:-$(sed -n 's/.* previous_release = {"\([0-9.]*\)".*/\1/p' coordinator/store/releases.c)}
awk -v version="$version" '$1 == version { print; found = 1 } END { exit !found }' tests/released
