# The dashboard is built in a copy of its sources, once for all builds of the programs. Where it is built already, as in the source
# package of a release, Node.js is not needed until its sources change. build/web/.packages is a copy of the list that was fetched.
build/web/.packages: coordinator/web/package-lock.json | build/deps/build
	$(Q)sh coordinator/web/packages.sh $(@D) && touch $@
build/web/files.c: $(filter-out %.mk,$(wildcard coordinator/web/*.* coordinator/web/src/*.* coordinator/web/src/*/*))
	$(Q)sh coordinator/web/packages.sh $(@D) --omit=dev
	$(if $(V),,@echo "  WEB   coordinator/web")
	$(Q)rm -rf $(@D)/src && cp -r coordinator/web/. $(@D) && cd $(@D) && flock .lock node build.mjs $(@F)
# tests/operations replaces this array by one with two files, which clang's ASan checks against the size that it has here.
build/web/none.c: coordinator/web/web.mk
	@mkdir -p $(@D)
	@printf '%s\n' '#include "coordinator/api/pages/pages.h"' 'const struct web_file web_files[2] = {{0}};' 'const size_t web_files_n = 0;' >$@
# Only the type checker reads the types of the API. The generator needs an older TypeScript, so it is among the packages of tests/e2e/npm/client.
build/web/openapi.d.ts: docs/reference/openapi.json build/client/.done build/web/.packages
	$(Q)build/client/node_modules/.bin/openapi-typescript $< --default-non-nullable=false -o $@ >/dev/null
.PHONY: web-check web-dev
web-check: build/web/openapi.d.ts
	$(Q)sh tests/web/check.sh
WEB_PORT ?= 8000
web-dev: build/web/.packages
	$(Q)cp coordinator/web/*.mjs build/web && cd build/web && exec node dev.mjs '$(CURDIR)/coordinator/web/src' '$(COORDINATOR)' '$(WEB_PORT)'
