#!/bin/sh
# usage: check.sh [--write]   what `make lint` says of the dashboard: types, mistakes, white space, and texts. --write changes the white
# space. The tools work on a copy of the sources in build/web, where their packages are.
set -eu
cd "$(dirname "$0")/../.."
rm -rf build/web/src && cp -r coordinator/web/. build/web/ && cp tests/web/*.mjs build/web/
cp tests/e2e/npm/oidc/provider.js build/web/oidc_provider.js
rm -rf build/web/applications && mkdir build/web/applications && cp tests/e2e/npm/applications/*.js tests/e2e/npm/applications/*.jsx build/web/applications/
rm -rf build/web/status_page && cp -r coordinator/statuspages/assets build/web/status_page
cd build/web
if [ "${1:-}" = --write ]; then
    node_modules/.bin/biome format --write --colors=off .
    cp -r src build.mjs bundle.mjs dev.mjs words.mjs ../../coordinator/web/
    cp catalogues.mjs headlines.mjs options.mjs rules.mjs ../../tests/web/
    cp oidc_provider.js ../../tests/e2e/npm/oidc/provider.js
    cp applications/* ../../tests/e2e/npm/applications/
    cp status_page/* ../../coordinator/statuspages/assets/
    exit
fi
node_modules/.bin/tsc -p .
(cd ../../probe/browser && ../../build/web/node_modules/.bin/tsc --allowJs --checkJs --noEmit --strict --target esnext page.js)
(cd ../../coordinator/statuspages/assets && ../../../build/web/node_modules/.bin/tsc --allowJs --checkJs --noEmit --strict --target es2022 page.js)
node_modules/.bin/biome ci --colors=off .
# Biome does not read the types in comments. Only the table of pages, whose properties differ, needs the exception.
if grep -rnE '([{<(]|[:,>|] )any([]>}),[]| \|)|@[a-z]+ \{[*?]\}|@ts-(ignore|nocheck)' --include='*.js*' src | grep -v 'ComponentType<any>'; then
    echo "The type any turns the type checker off. Use a type of the API, such as Api<'monitor'>, or unknown." >&2
    exit 1
fi
if grep -rnE '<form( |>|$)|<button type="submit"' --include='*.jsx' src | grep -v '^src/ui/form.jsx'; then
    echo "Only <Form> or <PlainForm>, with <Button type=\"submit\">, keeps a double click from sending twice." >&2
    exit 1
fi
node catalogues.mjs src
node texts.mjs src
node rules.mjs src
node headlines.mjs src
node options.mjs src <../../docs/reference/openapi.json
faults=$(node fields.mjs <../../docs/reference/openapi.json)
[ -z "$faults" ] || { echo "$faults" >&2; exit 1; }
