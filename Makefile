# quorate: a distributed blackbox probe network. Lines that begin with "##" are `make help`.
#
## make                 build build/quorate-coordinator, build/quorate-probe, build/quorate-browser and build/quorate
## make demo            the main job, step by step (DEMO_EXIT=1: exit at the end; URL=https://… adds your site)
## make check           unit tests, simulations, and the main job end to end; no root (SANITIZE=address: with the heavy programs, as in CI)
## make unit T=NAME     one unit or property test
## make e2e TEST=NAME   one end-to-end test (TEST=list names all)
## make lint            include rules, format, analyzers, Python, JavaScript, manual (LINT=quick: without the slow analyzers)
## make format          format the C sources and the dashboard
## make pages           write the parts of the manual that are generated from tables in the code
## make manual          the manual as a searchable site in build/manual/
## make deb             Debian packages in build/deb/ (ARCH=arm64: cross-built)
## make install         into DESTDIR, under PREFIX; make uninstall removes the same files
## make clean           remove build/
##
## tests/targets.md lists the other targets: suites, simulations, benchmarks, images and releases.
## Missing libraries are installed with apt (and sudo) where apt exists, and are listed otherwise. WEB=0 leaves the dashboard out, and
## needs no Node.js. SANITIZE=address (with undefined) or thread, and CC=clang-22, have build folders of their own. V=1 shows the commands.

# This comes first, because the make of macOS cannot read the rest.
DEB_BY_DOCKER := docker build -f packaging/containers/Containerfile --target deb --platform linux/amd64 \
	--build-arg VERSION="$$(sh packaging/version.sh)" --output build/deb .
ifneq ($(shell uname -s),Linux)
$(error quorate builds only on Linux. Docker builds its Debian packages anywhere: $(DEB_BY_DOCKER)  (see docs/install.md))
endif
ifneq ($(and $(filter deb,$(MAKECMDGOALS)),$(shell command -v dpkg >/dev/null || echo none)),)
$(error make deb needs Debian or Ubuntu. Docker builds the packages anywhere: $(DEB_BY_DOCKER)  (see docs/install.md))
endif

PREFIX   ?= /usr/local
# Single tests use the quick build of `make demo` and `make check`. Sub-makes inherit the choice, so a benchmark that starts `make e2e` stays optimized.
TEST_GOALS := $(filter unit% sim situations planner whole% operations compare fuzz-replay pages e2e,$(MAKECMDGOALS))
export SANITIZE ?=
export QUICK ?= $(if $(filter-out $(TEST_GOALS),$(MAKECMDGOALS)),,$(if $(TEST_GOALS),1))
FLAVOR   := $(or $(SANITIZE),$(if $(QUICK),quick))
export WEB ?= $(if $(TEST_GOALS),$(if $(filter e2e,$(TEST_GOALS)),1,0),1)
USUAL_CC := $(shell sh packaging/compiler.sh)
CC       := $(if $(filter default,$(origin CC)),$(USUAL_CC),$(CC))
BUILD    ?= build$(addprefix /,$(FLAVOR))$(if $(filter-out $(USUAL_CC),$(CC)),/$(notdir $(CC)))
Q        := $(if $(V),,@)
PROGRESS := $(if $(V)$(IN_SUITE),,yes)
VERSION  := $(shell sh packaging/version.sh)
RELEASE_VERSION := $(firstword $(subst +, ,$(VERSION)))
PYTHON   := /usr/bin/python3
MAKEFLAGS += --no-print-directory
# As many jobs as there are processors, unless -j says otherwise; one make and its sub-makes share them.
ifeq ($(MAKELEVEL),0)
MAKEFLAGS += -j$(shell nproc)
endif

PKGS := nanomsg libcurl libcares libssl libcrypto jansson libevent libevent_openssl libevent_pthreads sqlite3 yaml-0.1 libpcre2-8 \
	zlib libsystemd glib-2.0 libidn2 libpsl libbrotlidec libzstd
PACKAGES_build := gcc $(filter clang-22,$(CC)) libc6-dev pkg-config libnanomsg-dev libcurl4-openssl-dev libc-ares-dev libssl-dev libjansson-dev libevent-dev \
	libsqlite3-dev libyaml-dev libpcre2-dev zlib1g-dev uthash-dev libsystemd-dev libglib2.0-dev libpq-dev libidn2-dev libbrotli-dev \
	libzstd-dev libpsl-dev ca-certificates tzdata
PACKAGES_demo := python3 openssl

comma  := ,
WARN   := -Wall -Wextra -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wpointer-arith -Wcast-qual \
	-Wwrite-strings -Wvla -Wformat=2 $(if $(CI),-Werror)
SAN    := $(if $(SANITIZE),-fsanitize=$(SANITIZE:fuzzer=address$(comma)fuzzer-no-link)$(if $(filter address fuzzer,$(SANITIZE)),$(comma)undefined) \
	-fno-sanitize-recover=all -fno-omit-frame-pointer)
# With ASan, most of the run time is spent in its allocator and in libraries, so optimizing costs more in the compiler than it saves.
# UBSan's checks of each pointer slow down the compiler and each start of a program, and ASan reports null pointers and overruns too.
# UBSAN=all adds them, as `make check-all` and `make fuzz` do.
LIGHT  := $(and $(filter address,$(SANITIZE)),$(if $(filter all,$(UBSAN)),,yes))
SAN    += $(if $(LIGHT),-fno-sanitize=null$(comma)alignment$(comma)pointer-overflow$(comma)object-size)
UNITY  := $(or $(LIGHT),$(filter quick,$(FLAVOR)))
FORTIFY := $(if $(findstring _FORTIFY_SOURCE,$(CPPFLAGS) $(CFLAGS)),,-D_FORTIFY_SOURCE=3)
# What GCC's -fhardened sets. Clang lacks that option, and GCC warns if a distribution has set one of its parts.
HARDEN_x86_64  := -fstack-clash-protection -fcf-protection=full
HARDEN_aarch64 := -fstack-clash-protection -mbranch-protection=standard
HARDENED       := $(if $(FLAVOR),,-fstack-protector-strong -ftrivial-auto-var-init=zero $(FORTIFY) \
	$(HARDEN_$(firstword $(subst -, ,$(shell $(CC) -dumpmachine 2>/dev/null)))))
# The tests link the same objects as a shared library. Without interposition the code is as fast as with -fPIE, but a test could not
# replace a function for the other sources of its group.
HARDEN := -fPIC $(if $(UNITY),,-fno-semantic-interposition) $(HARDENED)
CFLAGS ?= $(if $(FLAVOR),$(if $(UNITY),-O0,$(if $(filter address,$(SANITIZE)),-Og,-O1)) -g1 -pipe,-O2 -g)
# Since version 15, GCC lets {0} zero only the first member of a union. Clang zeroes all of it, and lacks this option.
ZERO   := $(shell $(CC) -fzero-init-padding-bits=all -E -x c /dev/null >/dev/null 2>&1 && echo -fzero-init-padding-bits=all)
ALL_CFLAGS  = -std=c23 $(ZERO) -D_GNU_SOURCE -DQUORATE_VERSION='"$(RELEASE_VERSION)"' -Iinclude -I. $(WARN) $(HARDEN) $(strip $(CPPFLAGS) $(CFLAGS)) $(SAN) $(PKG_CFLAGS)
ALL_LDFLAGS = -Wl,--build-id -Wl,-z,relro,-z,now -Wl,--as-needed $(SAN) $(and $(FLAVOR),$(shell command -v ld.gold),-fuse-ld=gold) $(LDFLAGS)

SRC_proto       := $(wildcard proto/*/*.c proto/*.c)
SRC_probe       := $(filter-out %/main.c probe/browser/%,$(wildcard probe/*.c probe/*/*.c))
SRC_core        := $(wildcard coordinator/core/*.c coordinator/core/*/*.c)
SRC_coordinator := $(filter-out %/main.c $(SRC_core),$(wildcard coordinator/*.c coordinator/*/*.c coordinator/*/*/*.c))
SRC_cli         := $(filter-out %/main.c,$(wildcard cli/*.c cli/*/*.c))
SRC_browser     := $(filter-out %/main.c,$(wildcard probe/browser/*.c))
# `quorate rehearse` runs the coordinator's decisions on stored results. `monitor add --list` reads lists that are too large for a request.
SRC_quorate     := cli/main.c $(wildcard coordinator/lists/*.c) coordinator/messages/notification_closings.c \
	$(addprefix coordinator/explain/,certificate_facts.c forecast_facts.c played_forecasts.c played_votes.c usual_times.c)
PARTS    := browser cli coordinator core probe proto
WEB_SRC  := $(if $(filter 0,$(WEB)),build/web/none.c,build/web/files.c)
PROGRAMS := quorate quorate-probe quorate-browser quorate-coordinator
obj       = $(patsubst %.c,$(BUILD)/obj/%.o,$(1))
lib       = $(patsubst %,$(BUILD)/lib%.a,$(1))

.PHONY: all help demo demo-run install uninstall clean FORCE
.SECONDEXPANSION:
.SUFFIXES:
all: $(addprefix $(BUILD)/,$(PROGRAMS))

include $(if $(UNITY),tests/unity/unity.mk) coordinator/web/web.mk tests/tests.mk tests/whole/whole.mk tests/operations/operations.mk tests/e2e/e2e.mk tests/bench/bench.mk packaging/packaging.mk

help:
	@sed -n 's/^## \{0,1\}//p' Makefile

# ---- dependencies: build/deps/NAME exists once PACKAGES_NAME were found, and build/deps/peers-SET once tests/systems/peers.sh has fetched SET
.PRECIOUS: build/deps/%
$(addprefix build/deps/peers-,basic more monitoring exporter quic apache acme servers logins pgbouncer victoria zabbix registry bench counted): build/deps/peers-%: tests/systems/peers.sh | build/deps/demo
	$(Q)sh tests/systems/peers.sh $* && touch $@
build/deps/%: packaging/deps.sh $(filter-out $(BUILD)/%,$(MAKEFILE_LIST))
	$(if $(PACKAGES_$*),,$(error no list PACKAGES_$*))
	$(Q)mkdir -p $(@D) && CC="$(CC)" sh packaging/deps.sh $(PACKAGES_$*) && touch $@

ifneq ($(filter-out help clean format uninstall,$(or $(MAKECMDGOALS),all)),)
include $(BUILD)/pkg.mk
endif
$(BUILD)/unity.mk: | build/deps/demo
$(BUILD)/pkg.mk: Makefile | build/deps/build
	@sh packaging/compiler.sh --check $(CC)
	@mkdir -p $(@D)
	@printf 'PKG_CFLAGS := %s\nPKG_LIBS := %s\nLIBPQ_CFLAGS := %s\n' "$$(pkg-config --cflags $(PKGS))" "$$(pkg-config --libs $(PKGS))" \
		"$$(pkg-config --cflags libpq)" >$@

# ---- compiling and linking; a changed flag rebuilds
remember = @mkdir -p $(@D); echo '$(subst ','\'',$(1))' | cmp -s - $@ || echo '$(subst ','\'',$(1))' >$@
$(BUILD)/.flags: FORCE
	$(call remember,$(CC) $(ALL_CFLAGS) $(ALL_LDFLAGS))
$(BUILD)/.version: FORCE
	$(call remember,$(VERSION))
$(BUILD)/.web: FORCE
	$(call remember,$(WEB_SRC))

$(BUILD)/obj/%.o: %.c $(BUILD)/.flags
	$(if $(wildcard $(@D)),,@mkdir -p $(@D))
	$(if $(PROGRESS),@echo "  CC    $<")
	$(Q)$(CC) $(ALL_CFLAGS) $(OWN_CFLAGS) -MMD -MP -c -o $@ $<

# Each program links version.c, and so has this object.
$(BUILD)/leak_roots.o: tests/shared/leak_roots.c $(BUILD)/.flags
	$(Q)$(CC) $(ALL_CFLAGS) -c -o $@ $<

$(call obj,proto/base/version.c): $(BUILD)/.version | $(if $(filter address,$(SANITIZE)),$(BUILD)/leak_roots.o)
$(call obj,proto/base/version.c): OWN_CFLAGS = -DQUORATE_BUILD='"$(VERSION)"'
# PostgreSQL's library is loaded when it is needed, and never linked: only its headers are used.
$(BUILD)/obj/coordinator/store/postgres/%.o: OWN_CFLAGS = $(LIBPQ_CFLAGS)

$(call lib,$(PARTS)): $(BUILD)/lib%.a: $$(call obj,$$(SRC_$$*))
	$(Q)rm -f $@; ar rcs $@ $^

# The sanitizers' tables hold most of a program's addresses, which a position-independent program relocates at each start.
LEAK_ROOTS := $(if $(filter address,$(SANITIZE)),$(BUILD)/leak_roots.o)
link = $(Q)$(if $(PROGRESS),echo "  LINK  $@";)mkdir -p $(@D); $(CC) $(or $(2),$(if $(LIGHT),-no-pie,-pie)) $(ALL_LDFLAGS) -o $@ $(1) \
	$(if $(2),,$(LEAK_ROOTS)) $(PKG_LIBS) -lresolv -lpthread -lm
$(BUILD)/quorate-coordinator: $(call obj,coordinator/main.c $(WEB_SRC)) $(call lib,coordinator core proto) $(BUILD)/.web
	$(call link,$(filter %.o %.a,$^))
$(BUILD)/quorate-probe: $(call obj,probe/main.c) $(call lib,probe proto)
	$(call link,$^)
$(BUILD)/quorate-browser: $(call obj,probe/browser/main.c) $(call lib,browser proto)
	$(call link,$^)
$(BUILD)/quorate: $(call obj,$(SRC_quorate)) $(call lib,cli core proto)
	$(call link,$^)

# ---- the two commands
demo:
	+$(Q)$(MAKE) QUICK=1 demo-run
demo-run: build/deps/peers-basic $(WEB_SRC) all
	$(Q)BUILD=$(BUILD) $(PYTHON) tests/demo.py

check:
	+$(Q)bash tests/runner/summary.sh $@ $(MAKE) QUICK=1 WEB=0 check-parts

# ---- installing
MAN_PAGES := $(wildcard docs/man/*.[1-8])
man_path   = $(DESTDIR)$(PREFIX)/share/man/man$(subst .,,$(suffix $(1)))/$(notdir $(1))
MANUAL     := $(patsubst docs/%,%,$(wildcard docs/*.md docs/*.png docs/*.json docs/reference/*))
MANUAL_DIR  = $(DESTDIR)$(PREFIX)/share/doc/quorate/manual
ZSH_COMPLETIONS ?= share/zsh/site-functions
completion_bash := share/bash-completion/completions/quorate
completion_zsh  := $(ZSH_COMPLETIONS)/_quorate
completion_fish := share/fish/vendor_completions.d/quorate.fish

install: all
	$(foreach sh,bash zsh fish,install -D -m 644 packaging/completion/quorate.$(sh) $(DESTDIR)$(PREFIX)/$(completion_$(sh)) &&) true
	install -D -m 755 -t $(DESTDIR)$(PREFIX)/bin $(addprefix $(BUILD)/,$(PROGRAMS))
	install -D -m 755 -t $(DESTDIR)$(PREFIX)/libexec/quorate $(addprefix cli/discover/discover-,aws docker kubernetes)
	$(foreach page,$(MAN_PAGES),install -D -m 644 $(page) $(call man_path,$(page)) &&) true
	$(foreach page,$(MANUAL),install -D -m 644 docs/$(page) $(MANUAL_DIR)/$(page) &&) true

uninstall:
	rm -f $(addprefix $(DESTDIR)$(PREFIX)/,$(PROGRAMS:%=bin/%) $(addprefix libexec/quorate/discover-,aws docker kubernetes) $(completion_bash) $(completion_zsh) $(completion_fish))
	rm -f $(foreach page,$(MAN_PAGES),$(call man_path,$(page)))
	rm -f $(addprefix $(MANUAL_DIR)/,$(MANUAL))
	for d in $(DESTDIR)$(PREFIX)/libexec/quorate $(MANUAL_DIR)/reference $(MANUAL_DIR) $(dir $(MANUAL_DIR)); do \
		[ ! -d $$d ] || rmdir --ignore-fail-on-non-empty $$d; \
	done

clean:
	rm -rf build

-include $(shell find $(BUILD)/obj -name '*.d' 2>/dev/null)
