# quorate: a distributed blackbox probe network.
#
#   make            build build/quorate-coordinator, build/quorate-probe and build/quorate
#   make demo       the main job, shown step by step (DEMO_EXIT=1: end by itself; URL=https://… adds yours)
#   make check      all tests that take minutes: unit, property, scenarios, fuzz corpora, end to end, lint
#   make check-services  the tests that need a browser, mail servers, directories or databases, which are fetched first
#   make check-all  both, check-next, and the long runs too
#   make check-next the tests of the checks with the newest c-ares, libcurl and OpenSSL, in build/next/ (needs micromamba)
#   make check-chroot  demo and check from a clone in an empty Debian 12 root (needs root, debootstrap)
#   make unit       unit and property tests only          (T=name: one of them)
#   make sim        scenarios on virtual time             (T=name: one of them)
#   make fleet      10,000 monitors through a simulated month: false alerts, missed outages (FLEET="-m 500 -d 1": less)
#   make cluster    two coordinators and nine probes on a database with a standby; a nemesis harms them, then the books are checked
#                   (SEED=7; SECONDS=3600: for an hour; RUNS=30: thirty times, each with a seed of its own; HARMS="kill stop": only these)
#   make cluster-mutants  shows that this finds coordinators with a mistake on purpose
#   make year       a year of 1,000 monitors in the store, compared with a table of every second (YEAR_MONITORS=10: less)
#   make leases     12 coordinators that share 64 slots for a month of faults, 100 times: an hour (LEASES="-d 1 -n 3": less)
#   make e2e        end-to-end tests with real programs   (TEST=name: one of them)
#   make released   the released versions that tests/released names, in build/released/, for tests beside the current one
#   make fuzz       every fuzz target for FUZZ_SECONDS    (T=name: one of them)
#   make bench      what checks cost, beside other tools  (T=name: one of them; BENCH=quick: fewer rounds; BENCH=counted: in
#                   instructions, in an emulated machine); a whole run writes its figures into docs/benchmarks.md
#   make bench T=coordinator  what a coordinator with many monitors costs (MONITORS=100000; BENCH=quick: writes no figures)
#   make bench-load 100,000 monitors for ten minutes with faults: is each acknowledged result stored? (MONITORS=1000 SECONDS=60: less)
#   make bench-detect  how long from an outage to its webhook: 480 targets broken and repaired at random (18 minutes)
#   make lint       include layers, format, clang-tidy, cppcheck, Python, man pages
#   make format     apply clang-format
#   make pages      write the parts of man pages and docs/protocol.md that are made from tables in the code
#   make deps       install what is missing (apt-get)
#   make deb        Debian packages in build/deb/          (ARCH=arm64: cross-built)
#   make release    what is published, in build/release/: a signed package repository, the Ansible collection, notes, a bill of
#                   materials and checksums               (KEY=…: the key of gpg that signs; ARCHES=amd64: not for arm64)
#   make images     images of probe and coordinator for Docker, Podman and Kubernetes, in build/images/ (ARCH=arm64)
#   make containers  the same, and the services of the Compose file from them (needs root; minutes)
#   make packages   the packages, and their tests              (PACKAGE_TESTS=name: which end-to-end tests, in their units' cage)
#   make e2e-ansible  bare Debian hosts with systemd: deployed with Ansible, upgraded, emptied (needs root; minutes)
#   make install    into DESTDIR, under PREFIX
#   make clean      remove build/
#
# SANITIZE=address (with undefined), SANITIZE=thread or none; each has its own build folder. CC=clang works.
# WEB=0 leaves the dashboard out, and needs no Node.js. V=1 shows the commands. Needed besides make and git: nothing, `make deps` runs first by itself.

PREFIX   ?= /usr/local
SANITIZE ?=
# As many jobs as there are processors, unless -j says otherwise; one make and its sub-makes share them.
ifeq ($(MAKELEVEL),0)
MAKEFLAGS += -j$(shell nproc)
endif
CC       := $(if $(filter default,$(origin CC)),gcc,$(CC))
BUILD    ?= build$(if $(SANITIZE),/$(SANITIZE))$(if $(filter-out gcc,$(CC)),/$(notdir $(CC)))
Q        := $(if $(V),,@)
WEB      ?= 1
VERSION  := $(shell sed -n 's/^## \[\([0-9.]*\)\].*/\1/p' CHANGELOG.md | head -1)

PACKAGES_BUILD := gcc libc6-dev pkg-config libnanomsg-dev libcurl4-openssl-dev libc-ares-dev libssl-dev \
	libjansson-dev libevent-dev libsqlite3-dev libyaml-dev libpcre2-dev zlib1g-dev uthash-dev libsystemd-dev libglib2.0-dev libpq-dev \
	libidn2-dev libbrotli-dev libzstd-dev ca-certificates tzdata
PACKAGES_DEMO  := python3 openssl
PACKAGES_TEST  := $(PACKAGES_DEMO) python3-jsonschema python3-fastjsonschema python3-icalendar libcmocka-dev procps curl jq bind9-dnsutils iproute2 iputils-ping nftables iptables sqlite3 strace systemd clang \
	libclang-rt-14-dev clang-format clang-tidy cppcheck mypy python3-typeshed python3-flake8 man-db ansible-core ansible-lint
PACKAGES_LONG  := $(if $(filter x86_64,$(shell uname -m)),user-mode-linux kmod)
PACKAGES_COUNT := qemu-system-x86
PACKAGES_DEB   := debhelper dpkg-dev fakeroot rsync
PACKAGES_RELEASE := $(PACKAGES_DEB) lintian systemd gpg gpg-agent ansible-core
PACKAGES_IMAGES := buildah mmdebstrap
PACKAGES_HOSTS := mmdebstrap systemd-container openssh-client ansible-core dpkg-dev gpg gpg-agent
PACKAGES_BROWSER := chromium chromium-driver
PACKAGES_ARM64 := gcc-aarch64-linux-gnu qemu-user-static
DEPS_.deps-demo = $(PACKAGES_DEMO)
DEPS_.deps-test = $(PACKAGES_TEST)
DEPS_.deps-long = $(PACKAGES_LONG)
DEPS_.deps-counted = $(PACKAGES_COUNT)
DEPS_.deps-deb  = $(PACKAGES_DEB)
DEPS_.deps-release = $(PACKAGES_RELEASE)
DEPS_.deps-images = $(PACKAGES_IMAGES)
DEPS_.deps-arm64 = $(PACKAGES_ARM64)
DEPS_.deps-browser = $(PACKAGES_BROWSER)
DEPS_.deps-hosts = $(PACKAGES_DEMO) python3-jsonschema python3-fastjsonschema procps iproute2 nftables $(PACKAGES_HOSTS)
PKGS := nanomsg libcurl libcares libssl libcrypto jansson libevent libevent_openssl libevent_pthreads sqlite3 yaml-0.1 libpcre2-8 zlib libsystemd glib-2.0 \
	libidn2 libbrotlidec libzstd

comma  := ,
WARN   := -Wall -Wextra -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wpointer-arith -Wcast-qual \
	-Wwrite-strings -Wvla -Wformat=2 $(if $(CI),-Werror)
HARDEN := -fstack-protector-strong -fPIE $(if $(SANITIZE),,-D_FORTIFY_SOURCE=2)
SAN    := $(if $(SANITIZE),-fsanitize=$(SANITIZE:fuzzer=address$(comma)fuzzer-no-link)$(if $(filter address fuzzer,$(SANITIZE)),$(comma)undefined) \
	-fno-sanitize-recover=all -fno-omit-frame-pointer)
CFLAGS ?= $(if $(SANITIZE),-O1 -g1,-O2 -g)
ALL_CFLAGS = -std=c11 -D_GNU_SOURCE -DQUORATE_VERSION='"$(VERSION)"' -Iinclude -I. $(WARN) $(HARDEN) $(CFLAGS) $(SAN) $(PKG_CFLAGS)
# gold links the 200 test programs three times as fast as ld.
LINKER := $(and $(SANITIZE),$(shell which ld.gold 2>/dev/null),-fuse-ld=gold)
ALL_LDFLAGS = -pie -Wl,-z,relro,-z,now -Wl,--as-needed $(SAN) $(LINKER) $(LDFLAGS)

PROTO_SRC := $(wildcard proto/*/*.c proto/*.c)
PROBE_SRC := $(filter-out probe/main.c,$(wildcard probe/*.c probe/*/*.c))
CORE_SRC  := $(wildcard coordinator/core/*.c)
COORD_SRC := $(filter-out coordinator/main.c coordinator/core/%,$(wildcard coordinator/*.c coordinator/*/*.c \
	coordinator/*/*/*.c))
CLI_SRC   := $(filter-out cli/main.c,$(wildcard cli/*.c cli/*/*.c))
WEB_SRC   := $(if $(filter 0,$(WEB)),build/web/none.c,build/web/files.c)
UNIT      := $(patsubst tests/%.c,%,$(wildcard tests/unit/*.c tests/prop/*.c))
FUZZ      := $(patsubst tests/fuzz/%.c,%,$(wildcard tests/fuzz/fuzz_*.c))
PROGRAMS  := $(addprefix $(BUILD)/,quorate-coordinator quorate-probe quorate)
obj        = $(patsubst %.c,$(BUILD)/obj/%.o,$(1))
LIBS      := $(BUILD)/libcli.a $(BUILD)/libcoordinator.a $(BUILD)/libcore.a $(BUILD)/libprobe.a $(BUILD)/libproto.a

.PHONY: all demo check check-parts check-deps check-services check-next check-all unit sim fleet leases cluster cluster-mutants year released e2e bench-detect bench-load fuzz fuzz-run fuzz-replay lint format pages deps test-programs install clean help bench bench-checks bench-coordinator check-chroot \
	deb packages release images containers e2e-ansible install-system
all: $(PROGRAMS)

help:
	@sed -n '1,/^$$/s/^# \{0,1\}//p' Makefile

# ---- dependencies: a stamp is there once its packages were seen installed; nothing is asked twice. Building, the demo
# and the tests have one each, so that the demo does not wait for compilers and linters that only the tests use.
BUILDING := $(filter-out help clean deps format,$(or $(MAKECMDGOALS),all))
TEST_DEPS := build/.deps-test build/peers/.done build/peers-monitoring/.done
DEMO_DEPS := build/.deps-demo build/peers/.done
deps: build/.deps $(TEST_DEPS)
build/.deps-test: | build/.deps-demo
build/.deps-demo: | build/.deps
build/.deps-long: | build/.deps-test
build/.deps-counted: | build/.deps-demo
build/.deps-deb: | build/.deps
build/.deps-arm64: | build/.deps-deb
build/.deps-release: | build/.deps-deb
build/.deps-images: | build/.deps-deb
build/.deps-hosts: | build/.deps-deb
build/.deps-browser: | build/.deps-demo
build/.deps build/.deps-demo build/.deps-test build/.deps-long build/.deps-counted build/.deps-deb build/.deps-release build/.deps-images build/.deps-arm64 build/.deps-hosts build/.deps-browser: tests/deps.sh Makefile
	@mkdir -p $(@D)
	$(Q)sh tests/deps.sh $(PACKAGES_BUILD) $(DEPS_$(@F))
	@touch $@
build/peers/.done: tests/peers.sh | build/.deps-demo
	$(Q)sh tests/peers.sh
	@touch $@
build/peers-monitoring/.done: tests/peers.sh | build/.deps-demo
	$(Q)sh tests/peers.sh monitoring
	@touch $@
build/peers-servers/.done: tests/peers.sh | build/.deps-demo
	$(Q)sh tests/peers.sh servers
	@touch $@
# The packages of a generated client. Node.js may come from elsewhere than Debian.
build/client/.done: tests/client/package-lock.json | build/.deps-demo
	$(Q)command -v npm >/dev/null || sh tests/deps.sh nodejs npm
	@mkdir -p $(@D)
	$(Q)cp tests/client/package.json tests/client/package-lock.json $(@D) && npm ci --prefix $(@D) --silent --ignore-scripts --no-audit --no-fund
	@touch $@
# The dashboard is built in a copy of its sources, once for all builds of the programs. Where it is built already, as in the source
# package of a release, Node.js is not needed until its sources change. .packages is a copy of the list that was fetched.
build/web/.packages: coordinator/web/package-lock.json | build/.deps
	$(Q)cmp -s $< $@ && touch $@ || sh coordinator/web/packages.sh $(@D)
build/web/files.c: $(wildcard coordinator/web/*.* coordinator/web/src/*)
	+$(Q)$(MAKE) --no-print-directory build/web/.packages
	$(if $(V),,@echo "  WEB   coordinator/web")
	$(Q)rm -rf $(@D)/src && cp -r coordinator/web/. $(@D) && cd $(@D) && node build.mjs $(@F)
build/web/none.c:
	@mkdir -p $(@D)
	@printf '%s\n' '#include "coordinator/api/pages/pages.h"' 'const struct web_file web_files[1] = {{0}};' 'const size_t web_files_n = 0;' >$@
build/peers-bench/.done: tests/peers.sh | build/.deps-demo
	$(Q)sh tests/peers.sh bench
	@touch $@
build/peers-counted/.done: tests/peers.sh | build/.deps-demo
	$(Q)sh tests/peers.sh counted
	@touch $@
ifneq ($(BUILDING),)
-include $(BUILD)/pkg.mk
endif
$(BUILD)/pkg.mk: Makefile | build/.deps
	@mkdir -p $(@D)
	@printf 'PKG_CFLAGS := %s\nPKG_LIBS := %s\n' "$$(pkg-config --cflags $(PKGS))" "$$(pkg-config --libs $(PKGS))" >$@
	@printf 'LIBPQ_CFLAGS := %s\n' "$$(pkg-config --cflags libpq)" >>$@

# ---- compiling and linking; a changed flag rebuilds
$(BUILD)/.flags: FORCE
	@mkdir -p $(@D)
	@echo '$(CC) $(subst ','\'',$(ALL_CFLAGS) $(ALL_LDFLAGS)) $(WEB_SRC)' | cmp -s - $@ || echo '$(CC) $(subst ','\'',$(ALL_CFLAGS) $(ALL_LDFLAGS)) $(WEB_SRC)' >$@
FORCE:

$(BUILD)/obj/%.o: %.c $(BUILD)/.flags | build/.deps
	@mkdir -p $(@D)
	$(if $(V),,@echo "  CC    $<")
	$(Q)$(CC) $(ALL_CFLAGS) $(OWN_CFLAGS) -MMD -MP -c -o $@ $<

# PostgreSQL's library is loaded when it is needed, and never linked: only its headers are used here.
$(BUILD)/obj/coordinator/store/postgres/%.o $(BUILD)/obj/tests/unit/store_postgres_test.o: OWN_CFLAGS = $(LIBPQ_CFLAGS)

define archive
$(BUILD)/lib$(1).a: $$(call obj,$(2))
	$$(Q)rm -f $$@; ar rcs $$@ $$^
endef
$(eval $(call archive,proto,$(PROTO_SRC)))
$(eval $(call archive,probe,$(PROBE_SRC)))
$(eval $(call archive,core,$(CORE_SRC)))
$(eval $(call archive,coordinator,$(COORD_SRC) $(WEB_SRC)))
$(eval $(call archive,cli,$(CLI_SRC)))

link = $(if $(V),,@echo "  LINK  $@")$(if $(V),,;)$(CC) $(ALL_LDFLAGS) -o $@ $(1) $(PKG_LIBS) -lresolv -lpthread -lm
$(BUILD)/quorate-coordinator: $(call obj,coordinator/main.c) $(BUILD)/libcoordinator.a $(BUILD)/libcore.a $(BUILD)/libproto.a
	$(call link,$^)
$(BUILD)/quorate-probe: $(call obj,probe/main.c) $(BUILD)/libprobe.a $(BUILD)/libproto.a
	$(call link,$^)
$(BUILD)/quorate: $(call obj,cli/main.c) $(BUILD)/libcli.a $(call obj,coordinator/explain/forecast_facts.c) $(BUILD)/libcore.a $(BUILD)/libproto.a
	$(call link,$^)
$(addprefix $(BUILD)/tests/,$(UNIT)): $(BUILD)/tests/%: $(BUILD)/obj/tests/%.o $(LIBS)
	@mkdir -p $(@D)
	$(call link,$< -Wl$(comma)--start-group $(LIBS) -Wl$(comma)--end-group -lcmocka)
$(BUILD)/tests/unit/released_coordinator_test: | $(BUILD)/quorate-coordinator # whose --help they read
$(BUILD)/tests/unit/released_probe_test: | $(BUILD)/quorate-probe
$(BUILD)/tests/sim: $(call obj,$(wildcard tests/sim/*.c)) $(LIBS)
	@mkdir -p $(@D)
	$(call link,$(filter %.o,$^) -Wl$(comma)--start-group $(LIBS) -Wl$(comma)--end-group)
$(BUILD)/tests/fleet: $(call obj,$(wildcard tests/fleet/*.c)) $(LIBS)
	@mkdir -p $(@D)
	$(call link,$(filter %.o,$^) -Wl$(comma)--start-group $(LIBS) -Wl$(comma)--end-group)
$(BUILD)/tests/lease: $(call obj,$(wildcard tests/lease/*.c)) $(LIBS)
	@mkdir -p $(@D)
	$(call link,$(filter %.o,$^) -Wl$(comma)--start-group $(LIBS) -Wl$(comma)--end-group)
# The replay of the corpora and libFuzzer differ in who calls the target. One rule links both: what make fuzz could not link fails make check.
$(addprefix $(BUILD)/tests/,$(FUZZ)): $(BUILD)/tests/%: $(BUILD)/obj/tests/fuzz/%.o $(BUILD)/obj/tests/fuzz/replay.o $(LIBS)
	@mkdir -p $(@D)
	$(call link,$< $(if $(filter fuzzer,$(SANITIZE)),-fsanitize=fuzzer,$(BUILD)/obj/tests/fuzz/replay.o) \
		-Wl$(comma)--start-group $(LIBS) -Wl$(comma)--end-group)

# ---- tests: everything runs under ASan and UBSan
$(call obj,$(UNIT:%=tests/%.c)): | build/.deps-test
# What only calls the code under test is compiled in a hurry.
$(call obj,$(wildcard tests/unit/*.c tests/fuzz/*.c)): private CFLAGS += $(if $(SANITIZE),-O0)
# store_postgres_test needs a server: make check-services starts one for it.
unit: $(filter %$(T),$(addprefix $(BUILD)/tests/,$(if $(T),$(UNIT),$(filter-out unit/store_postgres_test,$(UNIT))))) | $(TEST_DEPS)
	$(Q)sh tests/run.sh $^
sim: $(BUILD)/tests/sim $(BUILD)/tests/fleet $(BUILD)/tests/lease
	$(Q)$(if $(T),,$(BUILD)/tests/fleet -m 500 -d 1 && $(BUILD)/tests/fleet -c -m 40 -d 2)
	$(Q)$(if $(T),,$(BUILD)/tests/lease tests/lease/*.scn && $(BUILD)/tests/lease -d 0.1 && $(BUILD)/tests/lease -d 0.1 -t && $(BUILD)/tests/lease -a)
	$(Q)$< $(if $(T),tests/sim/$(T).scn,tests/sim/*.scn)
leases: $(BUILD)/tests/lease # meant for a build without SANITIZE
	$(Q)$(if $(LEASES),$< $(LEASES),seq 100 | xargs -P $(shell nproc) -n 1 $< -d 30 -s)
fleet: $(BUILD)/tests/fleet # meant for a build without SANITIZE
	$(Q)$(if $(FLEET),,$(MEASURED)) $< $(FLEET)
fuzz-replay: $(addprefix $(BUILD)/tests/,$(FUZZ))
	$(Q)passed=0 failed=0; for t in $(FUZZ); do \
		if $(BUILD)/tests/$$t tests/fuzz/corpus/$${t#fuzz_}; then passed=$$((passed + 1)); else failed=$$((failed + 1)); fi; \
	done; echo "$$passed passed, $$failed failed"; [ $$failed = 0 ]
year: $(BUILD)/tests/unit/store_year_test # meant for a build without SANITIZE
	$(Q)YEAR_MONITORS=$(or $(YEAR_MONITORS),1000) $<
released: | build/.deps
	+$(Q)MAKE="$(MAKE)" sh tests/released.sh
e2e: all $(if $(filter --services,$(E2E_SET))$(findstring postgresql,$(TEST)),$(addprefix $(BUILD)/tests/unit/store_,conformance_test postgres_test)) | $(TEST_DEPS) $(if $(findstring long,$(TEST)$(E2E_SET)),build/.deps-long) \
	$(if $(filter --services,$(E2E_SET))$(findstring starttls,$(TEST))$(findstring postgresql,$(TEST))$(findstring cluster,$(TEST)),build/peers-servers/.done) \
	$(if $(filter --services,$(E2E_SET))$(filter client,$(TEST)),build/client/.done) \
	$(if $(filter --services,$(E2E_SET))$(findstring dashboard,$(TEST))$(filter ack_link ack_digest,$(TEST)),build/.deps-browser build/web/.packages) \
	$(if $(filter released,$(MAKECMDGOALS)),,$(if $(TEST)$(filter --services --alone,$(E2E_SET)),$(findstring released,$(TEST)),released)) # a goal of its own: tests wait for it
	$(Q)BUILD=$(BUILD) /usr/bin/python3 tests/e2e/run.py $(if $(TEST),$(TEST),$(E2E_SET))
cluster:
	+$(Q)SEED=$(SEED) NEMESIS_SECONDS=$(SECONDS) $(MAKE) --no-print-directory e2e TEST="$(patsubst %,cluster_nemesis,$(shell seq $(or $(RUNS),1)))"
# The nemesis has to find coordinators with a mistake on purpose. The changed copies of their sources stand before the libraries that have the others.
MUTANTS := without_fences wall_clocks beats_wait all_sessions nobody
$(BUILD)/mutants/%/quorate-coordinator: $(call obj,coordinator/main.c) $(BUILD)/libcoordinator.a $(BUILD)/libcore.a $(BUILD)/libproto.a tests/e2e/mutants.py
	$(Q)/usr/bin/python3 tests/e2e/mutants.py $* $(@D)
	$(call link,$(ALL_CFLAGS) $(LIBPQ_CFLAGS) $(@D)/*.c $(filter %.o %.a,$^))
cluster-mutants: $(MUTANTS:%=$(BUILD)/mutants/%/quorate-coordinator)
	+$(Q)$(MAKE) --no-print-directory e2e TEST="$(addprefix cluster_,$(MUTANTS))"
test-programs: $(addprefix $(BUILD)/tests/,$(UNIT) $(FUZZ) sim fleet lease)
check:
	+$(Q)bash tests/summary.sh check $(MAKE) --no-print-directory SANITIZE=address check-parts
# End-to-end tests mostly wait, so the others run meanwhile, as many at once as there are processors. Those that need a quiet
# machine come last. What waits most comes first, and the linters fill the gaps.
check-parts: export E2E_SET := --beside
check-parts: check-deps all
	+$(Q)$(MAKE) --no-print-directory released e2e & e2e=$$! failed=0; \
		$(MAKE) --no-print-directory packages & packages=$$!; \
		$(MAKE) --no-print-directory test-programs && \
			$(MAKE) --no-print-directory --keep-going unit lint sim fuzz-replay || failed=1; \
		wait $$packages || failed=1; \
		wait $$e2e || failed=1; \
		$(MAKE) --no-print-directory E2E_SET=--alone e2e || failed=1; \
		$(MAKE) --no-print-directory E2E_SET=--alone packages || failed=1; exit $$failed
# One run of apt installs what the tests need while the programs are compiled, so that the machine does not change under a test.
check-deps:
	$(Q)sh tests/deps.sh $(PACKAGES_TEST) $(PACKAGES_RELEASE)
	+$(Q)$(MAKE) --no-print-directory deps build/.deps-release
check-services:
	+$(Q)bash tests/summary.sh check-services $(MAKE) --no-print-directory SANITIZE=address E2E_SET=--services e2e
check-next: | $(TEST_DEPS)
	+$(Q)MAKE="$(MAKE)" sh tests/next.sh
check-all: check
	$(Q)$(MAKE) --no-print-directory check-next
	$(Q)$(MAKE) --no-print-directory check-services
	$(Q)$(MAKE) --no-print-directory SANITIZE=address cluster RUNS=30
	$(Q)$(MAKE) --no-print-directory cluster-mutants
	$(Q)LINT_NODES=225000 $(MAKE) --no-print-directory lint
	$(Q)$(MAKE) --no-print-directory CC=clang CI=true all test-programs
	$(Q)$(MAKE) --no-print-directory SANITIZE=address E2E_SET=--long e2e
	$(Q)$(MAKE) --no-print-directory packages ARCH=arm64
	$(Q)$(MAKE) --no-print-directory packages PACKAGE_TESTS=all
	$(Q)$(MAKE) --no-print-directory containers
	$(Q)$(MAKE) --no-print-directory packages PACKAGE_TESTS="probe_memory hostile_alone"
	$(Q)$(MAKE) --no-print-directory fleet MEASURED=
	$(Q)$(MAKE) --no-print-directory year
	$(Q)$(MAKE) --no-print-directory fuzz
fuzz: # SANITIZE=fuzzer: ASan, UBSan and what libFuzzer counts with
	$(Q)$(MAKE) --no-print-directory CC=clang SANITIZE=fuzzer fuzz-run
fuzz-run: $(addprefix $(BUILD)/tests/,$(or $(T),$(FUZZ)))
	$(Q)sh tests/fuzz/run.sh $(or $(FUZZ_SECONDS),60) $^

# Whole measurements write their figures into docs/benchmarks.md.
MEASURED = /usr/bin/python3 tests/bench/page.py
bench: $(if $(filter coordinator,$(T)),bench-coordinator,bench-checks)
bench-checks: all $(patsubst tests/bench/%.c,$(BUILD)/tests/bench/%,$(wildcard tests/bench/*.c)) | build/peers/.done build/peers-bench/.done build/peers-monitoring/.done \
	$(if $(filter counted,$(BENCH)),build/.deps-counted build/peers-counted/.done)
	$(Q)BUILD=$(BUILD) BENCH=$(BENCH) $(if $(T)$(filter quick,$(BENCH)),,$(MEASURED)) \
		/usr/bin/python3 tests/bench/$(if $(filter counted,$(BENCH)),counted,run).py $(T) # meant for a build without SANITIZE
bench-coordinator: all $(addprefix $(BUILD)/tests/bench/,played_probes result_floor turns.so) # meant for a build without SANITIZE
	$(Q)BUILD=$(BUILD) MONITORS=$(MONITORS) $(if $(filter quick,$(BENCH)),,$(MEASURED)) /usr/bin/python3 tests/bench/coordinator.py
bench-load: $(addprefix $(BUILD)/tests/bench/,played_probes turns.so) # meant for a build without SANITIZE
	+$(Q)$(MAKE) --no-print-directory e2e TEST=load_with_faults
bench-detect: # meant for a build without SANITIZE
	+$(Q)$(MEASURED) $(MAKE) --no-print-directory e2e TEST=detection_long
$(BUILD)/tests/bench/turns.so: tests/bench/preload/turns.c
	@mkdir -p $(@D)
	$(Q)$(CC) -std=c11 -D_GNU_SOURCE $(WARN) -O2 -fPIC -shared -o $@ $< -ldl
$(BUILD)/tests/bench/%: $(BUILD)/obj/tests/bench/%.o $(LIBS)
	@mkdir -p $(@D)
	$(call link,$< -Wl$(comma)--start-group $(LIBS) -Wl$(comma)--end-group)

SOURCES = $(wildcard include/quorate/*.h proto/*/*.[ch] proto/*.[ch] probe/*.[ch] probe/*/*.[ch] cli/*.[ch] cli/*/*.[ch] coordinator/*.[ch] \
	coordinator/*/*.[ch] coordinator/*/*/*.[ch] tests/unit/*.[ch] tests/prop/*.[ch] tests/sim/*.[ch] tests/fleet/*.[ch] tests/lease/*.[ch] tests/fuzz/*.[ch] tests/bench/*.[ch])
lint: | build/.deps-test build/web/.packages
	$(Q)sh tests/lint.sh $(SOURCES)
format:
	$(Q)clang-format -i $(SOURCES)
	$(Q)[ ! -e build/web/.packages ] || sh tests/web/check.sh --write

pages: $(BUILD)/tests/unit/pages_test
	$(Q)PAGES=write $<

demo: all | $(DEMO_DEPS)
	$(Q)BUILD=$(BUILD) /usr/bin/python3 tests/demo.py

check-chroot:
	$(Q)tests/chroot.sh

install: all
	install -D -m 755 -t $(DESTDIR)$(PREFIX)/bin $(BUILD)/quorate $(BUILD)/quorate-probe $(BUILD)/quorate-coordinator
	install -D -m 755 -t $(DESTDIR)$(PREFIX)/libexec/quorate cli/discover/discover-aws
	install -D -m 644 -t $(DESTDIR)$(PREFIX)/share/man/man1 docs/man/quorate.1
	install -D -m 644 -t $(DESTDIR)$(PREFIX)/share/man/man5 docs/man/quorate-monitors.5
	install -D -m 644 -t $(DESTDIR)$(PREFIX)/share/man/man8 docs/man/quorate-probe.8 docs/man/quorate-coordinator.8
# What the packages bring besides: units, their users and folders, examples of configuration
install-system:
	install -D -m 644 -t $(DESTDIR)/lib/systemd/system $(wildcard packaging/systemd/*.service packaging/systemd/*.timer)
	install -D -m 644 packaging/systemd/quorate-probe.sysctl $(DESTDIR)/usr/lib/sysctl.d/50-quorate-probe.conf
	install -D -m 644 -t $(DESTDIR)/usr/share/quorate-probe packaging/systemd/raw-ping.conf packaging/systemd/proxy-password.conf
	install -D -m 644 -t $(DESTDIR)/usr/share/quorate-coordinator packaging/systemd/port-443.conf packaging/systemd/credentials.conf \
		packaging/systemd/single-sign-on.conf $(wildcard packaging/monitoring/*)
	install -D -m 644 packaging/examples/probe.yml.example $(DESTDIR)/usr/share/quorate-probe/probe.yml
	install -D -m 644 packaging/examples/coordinator.yml.example $(DESTDIR)/usr/share/quorate-coordinator/coordinator.yml
	for p in packaging/systemd/quorate-probe packaging/systemd/quorate-coordinator; do \
		install -D -m 644 $$p.sysusers $(DESTDIR)/usr/lib/sysusers.d/$${p##*/}.conf && \
		install -D -m 644 $$p.tmpfiles $(DESTDIR)/usr/lib/tmpfiles.d/$${p##*/}.conf || exit 1; \
	done

ARCH ?= $(shell dpkg --print-architecture)
deb: $(filter %files.c,$(WEB_SRC)) | build/.deps-deb $(if $(filter arm64,$(ARCH)),build/.deps-arm64)
	$(Q)sh packaging/debian/build.sh $(ARCH) $(VERSION) $(filter %-dev,$(PACKAGES_BUILD))
ARCHES ?= amd64 arm64
release: | build/.deps-release
	$(Q)sh packaging/release/notes.sh $(VERSION) <CHANGELOG.md >build/NOTES.md
	+$(Q)for arch in $(ARCHES); do $(MAKE) --no-print-directory deb ARCH=$$arch || exit 1; done
	$(Q)sh packaging/release/release.sh $(VERSION) build/NOTES.md $(KEY)
e2e-ansible: deb | build/.deps-hosts build/peers/.done build/peers-servers/.done
	$(Q)sh tests/hosttree.sh
	$(Q)sh tests/ansible.sh --packages
	+$(Q)MAKE="$(MAKE)" sh tests/released.sh --packages
	$(Q)/usr/bin/python3 tests/e2e/run.py --jobs 1 ansible ansible_released ansible_cluster ansible_move hosts_follow_manual ansible_first_time
images: deb | build/.deps-images
	$(Q)sh packaging/containers/images.sh $(VERSION) $(ARCH)
containers: images | $(TEST_DEPS)
	$(Q)/usr/bin/python3 tests/e2e/run.py containers
packages: $(if $(filter --alone,$(E2E_SET)),,deb) released | build/.deps-release $(TEST_DEPS)
	$(Q)tests/packages.sh $(E2E_SET) $(ARCH) $(PACKAGE_TESTS)

clean:
	rm -rf build

-include $(shell find $(BUILD)/obj -name '*.d' 2>/dev/null)
