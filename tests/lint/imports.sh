#!/bin/sh
# usage: imports.sh [DIRECTORY]   fails if a Python file imports a test file. The runner loads all tests together, so a change
# of one test could otherwise stop every other.
! grep -rnE --include='*.py' '^\s*(from|import)\s[^#"]*\btest_\w' "${1:-tests}" ||
    { echo "no file may import a test file; move what they share to tests/e2e/kit/"; exit 1; }
