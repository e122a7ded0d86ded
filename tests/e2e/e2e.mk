# The end-to-end tests, and the programs that they need. tests/targets.md describes the targets.

PACKAGES_e2e     := $(PACKAGES_check) python3-icalendar procps jq bind9-dnsutils iproute2 iputils-ping fping nftables iptables sqlite3 strace systemd \
	dnsmasq-base man-db ansible-core python3-junitparser bash-completion zsh fish
PACKAGES_long    := kmod $(if $(filter x86_64,$(shell uname -m)),user-mode-linux)
PACKAGES_browser := chromium chromium-driver chromium-headless-shell fonts-ipafont-gothic
PACKAGES_xvfb    := xvfb
PACKAGES_providers := python3-botocore
PACKAGES_busybox := busybox
PACKAGES_podman := podman runc
PACKAGES_apprise := apprise
PACKAGES_node := nodejs
PACKAGES_spreadsheet := gnumeric

.PHONY: e2e http3-libraries released cluster mutants cluster-mutants

# Each test declares its needs, and tests/e2e/needs.py has the targets that provide them.
RUN_E2E = BUILD=$(BUILD) WEB=$(WEB) $(PYTHON) tests/e2e/run.py
CHOSEN  = $(or $(TEST),--set $(or $(SET),check) $(addprefix --subject ,$(SUBJECT)))
e2e: all | build/deps/check
	+$(Q)targets=$$($(RUN_E2E) --prerequisites $(CHOSEN)) && { [ -z "$$targets" ] || $(MAKE) --silent $$targets; }
	$(Q)$(RUN_E2E) $(CHOSEN)

$(BUILD)/tests/e2e/quorate-coordinator: $(call obj,coordinator/main.c tests/e2e/next_coordinator.c) | $(SHARED)
	$(call link,$^ $(USE_SHARED))
$(BUILD)/tests/e2e/decode_results: $(BUILD)/obj/tests/e2e/decode_results.o $(call lib,proto)
	$(call link,$^)

# It is preloaded into programs with and without sanitizers. In Python, it must use its own clock_gettime().
build/virtual-clock.so: $(wildcard tests/e2e/clock/*.[ch]) | build/deps/build
	$(Q)$(CC) -std=c23 -D_GNU_SOURCE -U_FORTIFY_SOURCE -I. $(WARN) -O2 -fPIC -shared -Wl,-Bsymbolic -o $@ $(filter %.c,$^)

http3-libraries:
	$(Q)SYSROOT_NAME=http3 SYSROOT_SUITE=trixie sh packaging/debian/sysroot.sh $$(dpkg --print-architecture) \
		$(addsuffix /trixie-backports,libcurl4t64 libngtcp2-16 libnghttp3-9) nginx libasan8 libubsan1

released: | build/deps/build
	+$(Q)MAKE="$(MAKE)" sh tests/systems/released.sh

# The packages of web frameworks, a generated client, the SDKs of notification providers, and an OpenID provider.
# Node.js may come from elsewhere than Debian.
build/applications/.done build/client/.done build/providers/.done build/oidc/.done: build/%/.done: tests/e2e/npm/%/package-lock.json
	$(Q)sh packaging/deps.sh nodejs npm && mkdir -p $(@D) && cp tests/e2e/npm/$*/package.json $< $(@D)
	$(Q)npm ci --prefix $(@D) --engine-strict --loglevel=error --ignore-scripts --no-audit --no-fund >/dev/null && touch $@

# The targets of browser checks, built with real frameworks.
build/applications/site/react.js: build/applications/.done $(wildcard tests/e2e/npm/applications/*.js tests/e2e/npm/applications/*.jsx)
	$(Q)rm -rf $(@D) && cp $(filter tests/%,$^) $(<D) && cd $(<D) && node_modules/.bin/esbuild react.jsx vue.js htmx.js environment.js \
		--bundle --splitting --format=esm --jsx=automatic --minify --log-level=error --outdir=site

# Debian has no package of the ntfy server.
build/ntfy/bin/ntfy:
	$(Q)if command -v micromamba >/dev/null; then \
		micromamba create --quiet --yes --prefix $(CURDIR)/build/ntfy --override-channels --channel conda-forge ntfy=2.21.0; \
	else echo "micromamba is not installed, so the test with the server ntfy is skipped" >&2; fi

build/mysql/bin/mysqld:
	$(Q)if command -v micromamba >/dev/null; then \
		micromamba create --quiet --yes --prefix $(CURDIR)/build/mysql --override-channels --channel conda-forge mysql-server=9.6.0 mysql-client=9.6.0; \
	else echo "micromamba is not installed, so the test with MySQL is skipped" >&2; fi

build/traefik/bin/traefik:
	$(Q)if command -v micromamba >/dev/null; then \
		micromamba create --quiet --yes --prefix $(CURDIR)/build/traefik --override-channels --channel conda-forge traefik=3.6.12; \
	else echo "micromamba is not installed, so the test with Traefik is skipped" >&2; fi

build/postgresql/bin/postgres:
	$(Q)if command -v micromamba >/dev/null; then \
		micromamba create --quiet --yes --prefix $(CURDIR)/build/postgresql --override-channels --channel conda-forge postgresql=18; \
	else echo "micromamba is not installed, so the test with a current PostgreSQL is skipped" >&2; fi

build/kubernetes/bin/kubectl:
	$(Q)if command -v micromamba >/dev/null; then \
		micromamba create --quiet --yes --prefix $(CURDIR)/build/kubernetes --override-channels --channel conda-forge \
			kubernetes-server=1.34 kubernetes-client=1.34; \
	else echo "micromamba is not installed, so the test with Kubernetes is skipped" >&2; fi

cluster:
	+$(Q)SEED=$(SEED) NEMESIS_SECONDS=$(SECONDS) $(MAKE) e2e TEST="$(patsubst %,cluster_nemesis,$(shell seq $(or $(RUNS),1)))"

# The changed copies of the sources are linked before the libraries, which have the originals.
MUTANTS := without_fences wall_clocks beats_wait all_sessions nobody
$(BUILD)/mutants/%/quorate-coordinator: $(call obj,coordinator/main.c $(WEB_SRC)) $(call lib,coordinator core proto) tests/e2e/storage/mutants.py
	$(Q)$(PYTHON) tests/e2e/storage/mutants.py $* $(@D)
	$(call link,$(ALL_CFLAGS) $(LIBPQ_CFLAGS) $(@D)/*.c $(filter %.o %.a,$^))
mutants: $(MUTANTS:%=$(BUILD)/mutants/%/quorate-coordinator)
MUTANT_TESTS := $(addprefix cluster_,$(MUTANTS))
cluster-mutants:
	+$(Q)$(MAKE) e2e TEST="$(MUTANT_TESTS)"
