#!/bin/sh
# usage: notes.sh VERSION <CHANGELOG.md     (by `make release`) prints what the changelog says about VERSION. Lines that belong to no
# version yet stop the release: they would be missing in its notes.
set -eu
awk -v version="$1" '
    /^## / { section = $2; next }
    section == "Unreleased" && NF { left = 1 }
    section == "[" version "]" && (NF || text != "") { text = text $0 "\n" }
    END {
        if (left) problem = "there are lines under Unreleased; give them a version, for example: ## [0.2.0]"
        else if (text == "") problem = "there is no section [" version "]"
        if (problem) { print "CHANGELOG.md: " problem >"/dev/stderr"; exit 1 }
        sub(/\n+$/, "\n", text)
        printf "%s", text
    }'
