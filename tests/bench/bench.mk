# The benchmarks. tests/targets.md describes the targets.

PACKAGES_counted := qemu-system-x86
PACKAGES_small := iproute2 openssl
PACKAGES_arena := nftables iproute2 iputils-ping procps curl openssl ca-certificates
MEASURED = $(PYTHON) tests/bench/page.py
BENCH_PROGRAMS := $(call program,$(wildcard tests/bench/*.c))

.PHONY: bench bench-checks bench-coordinator bench-capacity bench-small bench-previous bench-changes bench-dashboard bench-unusual bench-replay bench-outages bench-arena bench-learning bench-bounds bench-load bench-detect bench-churn \
	bench-healthy bench-interfaces bench-years bench-years-history bench-provider

$(BENCH_PROGRAMS): $(BUILD)/%: $(BUILD)/obj/%.o $(STATIC)
	$(call link,$< $(USE_STATIC))
$(BUILD)/tests/outages: $(call obj,$(wildcard tests/outages/*.c)) $(call lib,core proto)
	$(call link,$^)
test-programs: $(BUILD)/tests/outages
$(BUILD)/tests/bench/turns.so: tests/bench/preload/turns.c
	$(Q)mkdir -p $(@D) && $(CC) -std=c23 -D_GNU_SOURCE $(WARN) -O2 -fPIC -shared -o $@ $< -ldl

bench: $(if $(filter coordinator provider capacity small healthy interfaces changes dashboard unusual replay outages arena learning years,$(T)),bench-$(T),bench-checks)
bench-checks: all $(BENCH_PROGRAMS) | http3-libraries $(addprefix build/deps/peers-,basic more bench monitoring) \
	$(if $(filter counted,$(BENCH)),build/deps/counted build/deps/peers-counted)
	$(Q)BUILD=$(BUILD) BENCH=$(BENCH) $(if $(T)$(filter quick counted,$(BENCH)),,$(MEASURED)) \
		$(PYTHON) tests/bench/$(if $(filter counted,$(BENCH)),counted,run).py $(T)
bench-coordinator: all $(addprefix $(BUILD)/tests/bench/,played_probes result_floor turns.so)
	$(Q)BUILD=$(BUILD) MONITORS=$(MONITORS) $(if $(filter quick,$(BENCH)),,$(MEASURED)) $(PYTHON) tests/bench/coordinator.py
bench-provider: all $(addprefix $(BUILD)/tests/bench/,played_probes turns.so)
	$(Q)BUILD=$(BUILD) MONITORS=$(MONITORS) ROUNDS=$(ROUNDS) $(PYTHON) tests/bench/provider.py
bench-capacity: all $(addprefix $(BUILD)/tests/bench/,played_probes turns.so) | $(addprefix build/deps/peers-,basic servers)
	$(Q)BUILD=$(BUILD) CASES='$(CASES)' $(if $(filter quick,$(BENCH)),,$(MEASURED)) $(PYTHON) tests/bench/capacity.py
bench-small: all $(BUILD)/tests/bench/played_probes | build/deps/small build/deps/peers-basic
	$(Q)BUILD=$(BUILD) MONITORS=$(MONITORS) $(if $(MONITORS)$(filter quick,$(BENCH)),,$(MEASURED)) $(PYTHON) tests/bench/small.py
bench-healthy: all | build/deps/small $(addprefix build/deps/peers-,basic monitoring exporter)
	$(Q)BUILD=$(BUILD) MONITORS= $(MEASURED) $(PYTHON) tests/bench/healthy.py
# The programs of `make released` are not optimized. These are compiled with the flags of this build.
PREVIOUS_COMMIT = $(lastword $(shell sh tests/systems/previous.sh))
$(BUILD)/previous/%/build/quorate: | build/deps/build
	$(Q)mkdir -p $(BUILD)/previous/$* && git archive -o $(BUILD)/previous/$*.tar $* && tar -xf $(BUILD)/previous/$*.tar -C $(BUILD)/previous/$*
	+$(Q)$(MAKE) -s -C $(BUILD)/previous/$* BUILD=build CFLAGS='$(CFLAGS)' WEB=0 CI= build/quorate-coordinator build/quorate-probe
	+$(Q)$(MAKE) -s -C $(BUILD)/previous/$* BUILD=build CFLAGS='$(CFLAGS)' WEB=0 CI= build/quorate
bench-previous: export override PREVIOUS := $(or $(PREVIOUS),$(BUILD)/previous/$(PREVIOUS_COMMIT)/build)
bench-previous: $(if $(PREVIOUS),,$(BUILD)/previous/$(PREVIOUS_COMMIT)/build/quorate)
	+$(Q)$(MAKE) bench-small MEASURED= MINUTES=2; failed=$$?; $(MAKE) bench-coordinator MEASURED= MONITORS=10000 && exit $$failed
bench-years-history: all | build/deps/small build/deps/peers-basic
	$(Q)BUILD=$(BUILD) $(PYTHON) tests/bench/years_history.py
bench-years: bench-years-history
	$(Q)BUILD=$(BUILD) $(if $(filter quick,$(BENCH)),,$(MEASURED)) $(PYTHON) tests/bench/years.py
bench-interfaces: all | build/deps/small build/deps/e2e build/deps/peers-basic
	$(Q)BUILD=$(BUILD) MONITORS='$(MONITORS)' unshare $(if $(filter 0,$(shell id -u)),,--map-root-user) --net $(PYTHON) tests/bench/everyday.py
bench-changes: all $(BUILD)/tests/bench/played_probes
	$(Q)BUILD=$(BUILD) $(PYTHON) tests/bench/changes.py
bench-dashboard: all $(addprefix $(BUILD)/tests/bench/,played_probes turns.so) | build/deps/browser
	$(Q)BUILD=$(BUILD) MONITORS=$(MONITORS) $(PYTHON) tests/bench/dashboard_list.py
bench-unusual: $(BUILD)/tests/bench/unusual
	$(Q)$< $(DATA)
bench-replay: $(BUILD)/tests/fleet
	$(Q)$(MEASURED) $< -D $(DATA) -m 20000 -d 3
bench-outages: $(BUILD)/tests/outages
	$(Q)$(MEASURED) $< $(or $(DATA),$(error DATA must name the directory that has outages.csv))/outages.csv
bench-arena: $(if $(BIN),,all) | build/deps/arena $(addprefix build/deps/peers-,basic more monitoring exporter)
	$(Q)PATH="$(CURDIR)/build/peers/bin:$(CURDIR)/build/peers-monitoring/bin:$(CURDIR)/build/peers-exporter/bin:$$PATH" \
		$(MEASURED) $(PYTHON) tests/bench/arena/arena.py --programs $(or $(BIN),$(BUILD)) \
		$(if $(PREVIOUS),--previous $(PREVIOUS)) $(if $(SEEDS),--seeds $(SEEDS)) $(if $(MINUTES),--minutes $(MINUTES)) $(if $(RECORDS),--records $(RECORDS))
bench-learning: all | build/deps/peers-servers
	$(Q)BUILD=$(BUILD) MONITORS=$(MONITORS) $(PYTHON) tests/bench/unusual_learning.py
bench-load: $(addprefix $(BUILD)/tests/bench/,played_probes turns.so)
	+$(Q)$(MAKE) e2e TEST=load_with_faults
bench-churn: all | build/deps/peers-basic
	$(Q)BUILD=$(BUILD) $(PYTHON) tests/bench/churn.py $(or $(SECONDS),1800)
bench-detect:
	+$(Q)$(MEASURED) $(MAKE) e2e TEST=detection_long

# With BOUNDS=1 a missed bound fails its test, and the tests run one at a time.
bench-bounds: export BOUNDS := 1
bench-bounds: $(call program,$(shell grep -l 'assert_bound' $(UNIT_SRC))) | all $(SHARED) build/deps/peers-basic
	+$(Q)bash tests/runner/run.sh $^; failed=$$?; $(MAKE) e2e SET=bounds && exit $$failed
