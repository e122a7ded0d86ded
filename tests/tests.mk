# The unit tests, the simulations, the suites and the linters. tests/targets.md describes the targets.

PACKAGES_check := $(PACKAGES_demo) libcmocka-dev python3-jsonschema python3-fastjsonschema python3-yaml curl xz-utils systemd cmark
PACKAGES_lint  := clang-22 clang-format clang-tidy-22 shellcheck mypy python3-typeshed python3-flake8 python3-icalendar man-db ansible-core ansible-lint \
	$(PACKAGES_check)
PACKAGES_fuzz  := clang-22 libclang-rt-22-dev
PACKAGES_coverage := gcovr

# A test program that needs more than `make check` provides says so in a line of its head: "// needs: namespaces".
UNIT_SRC    := $(wildcard tests/unit/*.c tests/prop/*.c)
program      = $(patsubst %.c,$(BUILD)/%,$(1))
needing      = $(call program,$(shell grep -lE '^// needs:.*$(1)' $(UNIT_SRC)))
UNIT        := $(call program,$(UNIT_SRC))
UNIT_PLAIN  := $(filter-out $(call needing,),$(UNIT))
FUZZ        := $(patsubst tests/fuzz/%.c,$(BUILD)/tests/%,$(wildcard tests/fuzz/fuzz_*.c))
SIMULATORS  := $(addprefix $(BUILD)/tests/,fleet lease planner)
SOURCES      = $(wildcard include/quorate/*.h $(foreach top,proto probe coordinator cli,$(top)/*.[ch] $(top)/*/*.[ch] $(top)/*/*/*.[ch]) tests/*/*.[ch] tests/operations/*/*.[ch] tests/e2e/clock/*.[ch] tests/lint/analyzer/*.h tests/lint/analyzer/*/*/*.h)

.PHONY: deps check check-parts check-e2e check-e2e-parts check-services check-histories check-slow check-libraries check-all \
	check-chroot check-source-stage ci-deps test-programs unit unit-light unit-namespaces sim scenarios situations models fleet year leases planner planner-laws fuzz fuzz-run fuzz-replay coverage lint format pages

deps: build/deps/build build/deps/check
# Everything that the jobs of .ci/run download. apt does one thing at a time.
ci-deps: deps
	+$(Q)targets=$$(for set in e2e services; do $(RUN_E2E) --prerequisites --set $$set; done | xargs -n 1 | grep -vE '^released|/tests/') && \
		$(MAKE) --silent $(addprefix build/deps/,lint deb release hosts) $$targets build/web/openapi.d.ts build/hosts/.done

# ---- test programs
# One shared library saves linking 300 programs after each edit. A test replaces a function of it by defining the same name.
SHARED := $(BUILD)/libquorate-test.so
$(SHARED): $(call obj,$(foreach part,$(PARTS),$(SRC_$(part))) build/web/none.c tests/shared/no_sync.c)
	$(call link,$^,-shared -Wl$(comma)-soname$(comma)$(@F))
USE_SHARED = $(SHARED) -Wl,-rpath,$(abspath $(BUILD))
STATIC    := $(call obj,build/web/none.c) $(call lib,$(PARTS))
USE_STATIC = -Wl,--start-group $(STATIC) -Wl,--end-group

$(call obj,$(UNIT_SRC)): | build/deps/check
# The simulations and property tests spend their time in these sources, and not in libraries.
$(call obj,$(SRC_core) $(wildcard $(foreach kind,prop fleet lease planner,tests/$(kind)/*.c))): private CFLAGS += $(if $(UNITY),-Og)
# Code that only calls the code under test may be slow. ASan's checks compile faster as calls.
CALLERS := $(call obj,$(wildcard tests/unit/*.c tests/fuzz/*.c tests/whole/*.c tests/whole/*/*.c))
$(CALLERS): private CFLAGS += $(if $(SANITIZE),-O0)
$(CALLERS): private SAN += $(if $(LIGHT),-fno-sanitize=undefined $(if $(findstring gcc,$(CC)),--param=asan-instrumentation-with-call-threshold=0))
$(call obj,tests/unit/store_postgres_test.c): OWN_CFLAGS = $(LIBPQ_CFLAGS)
$(UNIT): $(BUILD)/%: $(BUILD)/obj/%.o | $(SHARED)
	$(call link,$< $(USE_SHARED) -lcmocka)
# It starts itself as another user, who may be unable to read the shared library, as in a clone below /root.
$(BUILD)/tests/unit/programs_test: private USE_SHARED = $(USE_STATIC)
$(BUILD)/tests/unit/programs_test: $(STATIC)
$(BUILD)/tests/unit/outage_clock_test: private USE_SHARED += $(call obj,tests/outages/routing.c)
$(BUILD)/tests/unit/outage_clock_test: $(call obj,tests/outages/routing.c)
$(SIMULATORS): $(BUILD)/tests/%: $$(call obj,$$(wildcard tests/$$*/*.c)) $(STATIC)
	$(call link,$(filter $(BUILD)/obj/tests/%,$^) $(USE_STATIC))
$(BUILD)/tests/fleet: $(call obj,tests/outages/routing.c)
$(BUILD)/tests/planner-laws: $(call obj,$(wildcard tests/planner/*.c)) | $(SHARED)
	$(call link,$^ $(USE_SHARED))
# All mutants of the planner are in one file. Their mistakes leave code unused, hence -w.
$(BUILD)/tests/planner: $(BUILD)/obj/tests/planner/mutants.o
PLANNER_SRC := coordinator/core/planner/planner_pass.h $(wildcard coordinator/core/planner/planner*.c)
$(BUILD)/obj/tests/planner/mutants.o: tests/planner/planner_mutants.py $(PLANNER_SRC) $(BUILD)/.flags | build/deps/check
	@mkdir -p $(@D)
	$(Q)$(PYTHON) $< $(PLANNER_SRC) >$(BUILD)/planner-mutants.c
	$(Q)$(CC) $(ALL_CFLAGS) -O0 -w -fno-sanitize=all -MMD -MP -c -o $@ $(BUILD)/planner-mutants.c
# The replay of the corpora and libFuzzer differ only in who calls the target.
ifeq ($(SANITIZE),fuzzer)
$(FUZZ): $(BUILD)/tests/%: $(BUILD)/obj/tests/fuzz/%.o $(STATIC)
	$(call link,$< -fsanitize=fuzzer $(USE_STATIC))
else
$(FUZZ): $(BUILD)/tests/%: $(BUILD)/obj/tests/fuzz/%.o $(call obj,tests/fuzz/replay.c) | $(SHARED)
	$(call link,$^ $(USE_SHARED))
endif
test-programs: $(UNIT) $(FUZZ) $(SIMULATORS)
# tests/systems/libraries.sh links the objects of another build with other libraries. This rule precedes the one that compiles.
ifdef OBJECTS_FROM
$(BUILD)/obj/%.o: $(OBJECTS_FROM)/obj/%.o $(BUILD)/.flags
	$(Q)mkdir -p $(@D) && cp $< $@
endif

# ---- single kinds of tests
# Without sanitizers, a run of all tests has their small sizes (tests/unit/size.h).
export SMALL ?= $(if $(SANITIZE)$(FULL)$(T),,$(if $(filter check unit,$(MAKECMDGOALS)),1))
# ASan's default of 256 MB of freed memory takes up to a fifth of a test's time, in page faults and cache misses.
# Long stacks of allocations take a tenth.
export ASAN_OPTIONS ?= $(if $(FULL),,quarantine_size_mb=$(if $(SMALL),2,16):malloc_context_size=5)
unit: $(if $(T),$(filter %/$(T),$(UNIT)),$(UNIT_PLAIN)) | all $(SHARED) build/deps/peers-basic
	$(Q)bash tests/runner/run.sh $^
unit-light: $(filter-out $(addprefix %/,$(shell grep '^[a-z]' tests/runner/heavy-programs)),$(UNIT_PLAIN)) | all $(SHARED) build/deps/peers-basic
	$(Q)bash tests/runner/run.sh $^
unit-namespaces: $(call needing,namespaces) | $(SHARED) build/deps/peers-basic build/deps/e2e
	$(Q)bash tests/runner/run.sh $^
LIMIT := timeout --kill-after=10 600
# All scenarios take minutes. The small size has the basic ones, those of defaults, and those that reach the most branches that no unit test does.
check-parts: export SCENARIOS := $(if $(SMALL),outage five_regions lying_up all_lost restart_open_alert parent_holds_child \
	maintenance_other_kinds opinion_overrules quarantine_canaries threshold_slow \
	pager_default without_route customer_mute job_excused_restart parent_muted_as_new \
	partial_then_down_one_probe partial_views objective_title objective_after_page proof_intranet offline_hides_nothing weekdays_abbreviated \
	pager_gets_new_address customer_ack_cause unjudged_customer check_now_refresh episode_of_server outage_across_restarts)
# In a suite, a simulation prints its statistics only if it fails.
brief = $(if $(IN_SUITE),bash tests/runner/brief.sh $(1))
sim: scenarios $(if $(T),,models)
scenarios: $(BUILD)/tests/sim | $(SHARED)
	$(Q)echo $(patsubst %,tests/sim/%.scn,$(or $(T),$(SCENARIOS),*)) | $(FAST_ASAN) $(call brief,$@) xargs -P $(shell nproc) -n 20 $(LIMIT) $<
situations: $(BUILD)/tests/sim | $(SHARED)
	$(Q)rm -rf $(BUILD)/situations && $(PYTHON) -B tests/sim/draw_situations.py $(BUILD)/situations $(or $(SEED),1) $(or $(RUNS),$(if $(FULL),200,20))
	$(Q)echo $(BUILD)/situations/*.scn | $(FAST_ASAN) $(call brief,$@) xargs -P $(shell nproc) -n 20 $(LIMIT) $<
models: $(SIMULATORS)
	$(Q)for words in "-m 160" "-c -m 16"; do $(call brief,fleet) $(LIMIT) $(BUILD)/tests/fleet $$words -d 1 || exit 1; done
	$(Q)for words in "$(wildcard tests/lease/*.scn)" "-d 0.1" -a; do $(call brief,leases) $(LIMIT) $(BUILD)/tests/lease $$words || exit 1; done
	$(Q)$(call brief,planner) $(LIMIT) $(BUILD)/tests/planner
planner: $(BUILD)/tests/planner
	$(Q)$< $(MUTANT)
planner-laws: $(BUILD)/tests/planner-laws | $(SHARED)
	$(Q)$(call brief,$@) $(LIMIT) $<
fuzz-replay: $(FUZZ) | $(SHARED)
	$(Q)passed=0 failed=0; for t in $^; do \
		if bash tests/runner/brief.sh $${t##*/} $(LIMIT) $$t tests/fuzz/corpus/$${t##*/fuzz_}; then passed=$$((passed + 1)); else failed=$$((failed + 1)); fi; \
	done; echo "$$passed passed, $$failed failed"; [ $$failed = 0 ]
fuzz: | build/deps/fuzz
	+$(Q)$(MAKE) CC=clang-22 SANITIZE=fuzzer fuzz-run
fuzz-run: $(if $(T),$(BUILD)/tests/$(T),$(FUZZ))
	$(Q)sh tests/fuzz/run.sh $(or $(FUZZ_SECONDS),60) $^
# These three are meant for a build without SANITIZE.
fleet: $(BUILD)/tests/fleet
	$(Q)$(if $(FLEET),,$(MEASURED)) $< $(or $(FLEET),-n 5)
leases: $(BUILD)/tests/lease
	$(Q)$(if $(LEASES),$< $(LEASES),seq 100 | xargs -P $(shell nproc) -n 1 $< -d 30 -s)
year: $(BUILD)/tests/unit/store_year_test | $(SHARED)
	$(Q)YEAR_MONITORS=$(or $(YEAR_MONITORS),1000) $<

# ---- suites: they end with a summary
suite = $(Q)bash tests/runner/summary.sh $@ $(MAKE) SANITIZE=address $(1)
# End-to-end tests mostly wait, so they run in the background while the other tests are compiled and run. Of those, the ones that
# use one processor start first, so that both are busy until the end.
beside_e2e = $(Q)$(MAKE) e2e SET=$(1) & e2e=$$!; $(MAKE) --keep-going $(2); failed=$$?; wait $$e2e && exit $$failed
check-parts: all | build/deps/check build/deps/peers-basic
	+$(call beside_e2e,check,$(if $(SMALL),planner-laws scenarios unit-light,operations whole whole-last-mile whole-waking whole-incidents sim fuzz-replay unit))
check-e2e:
	+$(call suite,check-e2e-parts)
check-e2e-parts:
	+$(Q)$(MAKE) --keep-going unit-namespaces; failed=$$?; $(MAKE) e2e SET=e2e && exit $$failed
check-services:
	+$(call suite,e2e SET=services)
# CI has the optimized objects of the packages, with which the histories take less time, and need no quick build.
PLAIN_BUILD := $(if $(PACKAGED),build/packaged,build/quick)
PLAIN       := $(if $(PACKAGED),QUICK= BUILD=$(PLAIN_BUILD) OBJECTS_FROM=$(PACKAGED) CFLAGS=-O1,QUICK=1)
check-histories:
	+$(Q)bash tests/runner/summary.sh $@ $(MAKE) --keep-going $(PLAIN) situations whole-pairs whole-waking whole-incidents whole-mutants compare HISTORIES=100
check-slow:
	+$(call suite,e2e SET=slow)
LIBRARIES ?= debian-13
check-libraries: | build/deps/e2e build/deps/peers-basic
	+$(Q)MAKE="$(MAKE)" PACKAGES="$(filter %-dev,$(PACKAGES_build) $(PACKAGES_check))" \
		bash tests/runner/summary.sh $@-$(LIBRARIES) sh tests/systems/libraries.sh $(LIBRARIES)
coverage: | build/deps/coverage
	+$(Q)MAKE="$(MAKE)" sh tests/runner/coverage.sh
check-chroot:
	$(Q)tests/systems/chroot.sh
check-source-stage:
	$(Q)sh packaging/deps.sh debootstrap
	$(Q)tests/systems/chroot.sh source-stage

# The arguments of make for each part of check-all. The parts exist because a hosted job ends after six hours.
ALL_code   := "check SANITIZE=address" check-e2e check-services "check-histories SANITIZE=address" "lint LINT_NODES=225000" \
	"CC=clang-22 CI=true all test-programs" cluster-mutants fuzz \
	$(foreach set,debian-13 debian-13-backports ubuntu-24.04 newest newest-headers,"check-libraries LIBRARIES=$(set)")
ALL_hosts  := packages "packages ARCH=arm64" "packages PACKAGE_TESTS=all" "packages PACKAGE_TESTS=probe_memory" containers check-static \
	check-fleet e2e-upgrade e2e-journey e2e-ansible e2e-ansible-current e2e-docker e2e-candidate check-workflows check-chroot check-source-stage \
	check-ubuntu-flags
ALL_long   := "SANITIZE=address cluster RUNS=30" "SANITIZE=address e2e SET=long" "fleet MEASURED=" year leases operations-real operations-threads
ALL_bounds := "bench-bounds FULL=" bench-load bench-churn "bench-previous FULL=" "bench-provider FULL=" "e2e TEST=hostile_alone" "e2e TEST=overview_hour"
# What every release passes besides CI, in parts of at most an hour on two cores.
RELEASE_PARTS := $(addprefix release-,slow histories operations libraries hosts files load)
ALL_release-slow       := "check-slow FULL= UBSAN="
ALL_release-histories  := "--keep-going situations whole whole-last-mile whole-waking whole-incidents planner" "whole-pairs SANITIZE=address"
ALL_release-operations := "operations SANITIZE=address UBSAN= RUNS=200" "operations-real UBSAN= RUNS=2" operations-threads
ALL_release-libraries  := check-libraries "e2e TEST=loading_static" "lint LINT_NODES=20000"
ALL_release-hosts      := e2e-upgrade e2e-journey check-source-stage check-ubuntu-flags
ALL_release-files      := check-workflows e2e-candidate
ALL_release-load       := cluster "bench-previous FULL=" "bench-provider FULL="
ALL_release := $(foreach part,$(RELEASE_PARTS),$(ALL_$(part)))
ALL_PARTS  := code hosts long bounds release $(RELEASE_PARTS)
ALL_goals  := $(foreach part,$(or $(PART),code hosts long bounds),$(ALL_$(part)))
# FULL=1 gives the tests their largest cases. Each goal runs even if an earlier one has failed.
check-all: export FULL := 1
check-all: export UBSAN := all
check-all: export SEED := $(or $(SEED),$(shell date +%s))
check-all:
	$(if $(filter-out $(ALL_PARTS),$(PART)),$(error PART=$(PART); accepted: $(ALL_PARTS)))
	+$(Q)echo "SEED=$$SEED"; failed=; for goal in $(ALL_goals); do $(MAKE) $$goal || failed="$$failed\n  make $$goal"; done; \
		[ -z "$$failed" ] || { printf "Failed:$$failed\n"; exit 1; }

# ---- the sources
lint: | build/deps/lint build/web/openapi.d.ts
	+$(Q)$(MAKE) SANITIZE= $(PLAIN) BUILD=$(PLAIN_BUILD) all
	$(Q)BUILD=$(PLAIN_BUILD) bash tests/runner/summary.sh $@ sh tests/lint/lint.sh $(SOURCES)
format:
	$(Q)clang-format -i $(SOURCES)
	$(Q)[ ! -e build/web/.packages ] || sh tests/web/check.sh --write
pages: $(addprefix $(BUILD)/tests/unit/,pages_test reference_test receivers_keys_test) | $(SHARED)
	$(Q)for generator in $^; do PAGES=write $$generator || exit 1; done
