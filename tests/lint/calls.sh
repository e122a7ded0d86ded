#!/bin/sh
# usage: calls.sh FOLDER   looks at the built objects below FOLDER (build/obj, build/address/obj …) and says what the
# sources' includes cannot show: folders of a program that call each other in a circle, and global names that two of the
# project's libraries define (a test that links both gets either). Exits 1 if there is one.
set -eu
objects=${1:?usage: calls.sh FOLDER}
# probe/engine finds the check types, coordinator/notify the channel types, coordinator/store its backends and coordinator/api the
# routes of its subdirectories in tables: these calls back are the plugs for new ones.
plug='^(check_type_find|channel_types|channel_type_of|channel_type_written|sqlite_backend|memory_backend|postgres_backend|overview_resource|region_status_resource|latest_checks_resource|openapi_resource)$'
# These directories only group files by subject, and count as their parent. The planner is a layer.
subject='^coordinator/(core|verdicts|registry)/'

sources() { [ ! -d "$1" ] || (cd "$1" && find probe coordinator cli proto -name '*.c' ! -name main.c); }
# The lines "FOLDER NAME" of the functions and variables that the objects define (D) or need (U). The sources and their groups select the objects,
# because that of a moved file stays behind.
names() {
    { sources .; sources "$objects/../unity"; } | sed 's/c$/o/' |
        (cd "$objects" && while read -r object; do [ ! -e "$object" ] || echo "$object"; done | xargs -r nm -A -g "$2") |
        awk -v plug="$plug" -v subject="$subject" '{ sub(/:.*/, "", $1); sub(/\/[^\/]*$/, "", $1) }
            $1 ~ subject && $1 != "coordinator/core/planner" { sub(/\/[^\/]*$/, "", $1) }
            $NF !~ plug && $NF !~ /^_/ { print $1, $NF }' | sort -u >"$1"
}
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
names "$dir/defined" --defined-only
names "$dir/needed" --undefined-only

awk 'function top(folder) { sub(/\/.*/, "", folder); return folder }
    NR == FNR { home[$2] = home[$2] " " $1; next }
    { n = split(home[$2], at, " "); mine = 0
      for (i = 1; i <= n; i++) if (at[i] == $1) mine = 1
      for (i = 1; i <= n && !mine; i++) if (top(at[i]) == top($1) || at[i] ~ /^proto/) print $1, at[i] }' \
    "$dir/defined" "$dir/needed" | sort -u >"$dir/calls"
[ -s "$dir/calls" ] || { echo "calls.sh: no objects below $objects"; exit 1; }
failed=0
if ! tsort "$dir/calls" >/dev/null 2>"$dir/circle"; then
    failed=1
    echo "These folders call each other in a circle:"
    sed -n 's/^tsort: \([^:]*\)$/    \1/p' "$dir/circle"
fi

# The libraries are made of: proto, probe, core, coordinator (all its other folders), cli.
twice=$(awk '{ library = $1; sub(/^proto\/.*/, "proto", library); sub(/^probe\/.*/, "probe", library)
    sub(/^cli\/.*/, "cli", library)
    if (library ~ /^coordinator/ && library !~ /\/core(\/planner)?$/) library = "coordinator"
    if (!(($2, library) in seen)) { seen[$2, library] = 1; if (++n[$2] == 2) print $2 } }' "$dir/defined")
[ -z "$twice" ] || { failed=1; echo "Two libraries define these names:" $twice; }
exit $failed
