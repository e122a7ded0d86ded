#!/bin/sh
# usage: notes.sh VERSION HOMEPAGE <CHANGELOG.md     (by `make release`) prints what the changelog says about VERSION, with links
# to the pages of its tag at HOMEPAGE. Lines that belong to no version yet stop the release: they would be missing in its notes.
set -eu
awk -v version="$1" -v pages="${2%/}/blob/v$1/" '
    function absolute(rest,    done) {
        while (match(rest, /\]\(/)) {
            done = done substr(rest, 1, RSTART + 1)
            rest = substr(rest, RSTART + 2)
            if (rest !~ /^([a-z]+:|#)/) done = done pages
        }
        return done rest
    }
    /^## / { section = $2; next }
    section == "Unreleased" && NF { left = 1 }
    section == "[" version "]" && (NF || text != "") { text = text absolute($0) "\n" }
    END {
        if (left) problem = "there are lines under Unreleased; replace that heading with ## [VERSION] - DATE"
        else if (text == "") problem = "there is no section [" version "]"
        if (problem) { print "CHANGELOG.md: " problem >"/dev/stderr"; exit 1 }
        sub(/\n+$/, "\n", text)
        printf "%s", text
    }'
