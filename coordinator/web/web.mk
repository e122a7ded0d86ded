# The dashboard is built in a copy of its sources, once for all builds of the programs. Where it is built already, as in the source
# package of a release, Node.js is not needed until its sources change. build/web/.packages is a copy of the list that was fetched.
build/web/.packages: coordinator/web/package-lock.json | build/deps/build
	$(Q)cmp -s $< $@ && touch $@ || sh coordinator/web/packages.sh $(@D)
build/web/files.c: $(filter-out %.mk,$(wildcard coordinator/web/*.* coordinator/web/src/*.* coordinator/web/src/*/*))
	+$(Q)$(MAKE) build/web/.packages
	$(if $(V),,@echo "  WEB   coordinator/web")
	$(Q)rm -rf $(@D)/src && cp -r coordinator/web/. $(@D) && cd $(@D) && node build.mjs $(@F)
build/web/none.c:
	@mkdir -p $(@D)
	@printf '%s\n' '#include "coordinator/api/pages/pages.h"' 'const struct web_file web_files[1] = {{0}};' 'const size_t web_files_n = 0;' >$@
.PHONY: web-check
web-check: build/web/.packages
	$(Q)sh tests/web/check.sh
