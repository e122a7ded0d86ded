# The simulation of the whole coordinator. README.md here describes the targets.

.PHONY: whole whole-last-mile whole-waking whole-incidents whole-pairs whole-mutants compare

WHOLE_OBJ := $(call obj,$(wildcard tests/whole/*.c tests/whole/*/*.c)) $(BUILD)/obj/tests/whole/coordinator.o
SIM_OBJ   := $(call obj,$(wildcard tests/sim/*.c) $(patsubst %,tests/whole/%.c,client coordinator disk machine sandbox uplink))
$(WHOLE_OBJ) $(SIM_OBJ): OWN_CFLAGS = -fvisibility=hidden
$(BUILD)/obj/tests/whole/coordinator.o: coordinator/main.c $(BUILD)/.flags
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CFLAGS) $(OWN_CFLAGS) -Dmain=coordinator_main -Dloop_run=driver_run_loop -include tests/whole/program.h -MMD -MP -c -o $@ $<
$(BUILD)/tests/whole: $(WHOLE_OBJ) | $(SHARED)
	$(call link,$^ $(USE_SHARED))
$(BUILD)/tests/sim: $(SIM_OBJ) | $(SHARED)
	$(call link,$^ $(USE_SHARED))
test-programs: $(BUILD)/tests/whole $(BUILD)/tests/sim

whole: $(BUILD)/tests/whole | $(SHARED)
	$(Q)$(call brief,$@) $< $(or $(HISTORY),$(wildcard tests/whole/histories/*))
	$(Q)$(if $(HISTORY),,$(call brief,$@-random) $< random $(HISTORIES))

whole-last-mile: $(BUILD)/tests/whole | $(SHARED)
	$(Q)$(call brief,$@) $< $(wildcard tests/whole/last_mile/histories/*)
	$(Q)$(call brief,$@-random) $< last-mile $(HISTORIES)

whole-waking: $(BUILD)/tests/whole | $(SHARED)
	$(Q)$(call brief,$@) $< $(wildcard tests/whole/waking/histories/*)
	$(Q)$(call brief,$@-random) $< waking $(HISTORIES)
	$(Q)$(call brief,$@-twins) $< twins waking $(or $(HISTORIES),$(if $(FULL),100,8))

whole-incidents: $(BUILD)/tests/whole | $(SHARED)
	$(Q)$(call brief,$@) $< $(wildcard tests/whole/incidents/histories/*)
	$(Q)$(call brief,$@-random) $< incidents $(HISTORIES)

compare: $(BUILD)/tests/whole | $(SHARED)
	+$(Q)$(if $(IN_SUITE),$(call brief,$@)) $(PYTHON) -B tests/compare/compare_releases.py $< $(addprefix --with ,$(WITH)) \
		$(addprefix --seed ,$(FROM)) $(addprefix --histories ,$(COUNT)) $(if $(RECORD),--record) $(HISTORY)

# AddressSanitizer is faster with a small quarantine, and short stacks of allocations. With fewer than two frames, it reports no leak.
FAST_ASAN := ASAN_OPTIONS=$$ASAN_OPTIONS:malloc_context_size=2:quarantine_size_mb=4
# The simulations run the same code for many virtual days, and the search for uses of a returned function's stack takes up to a quarter
# of their time. The other tests keep it.
scenarios models whole whole-last-mile whole-waking whole-incidents: \
	export ASAN_OPTIONS := $(ASAN_OPTIONS)$(if $(FULL),,:detect_stack_use_after_return=0)
whole-pairs: $(BUILD)/tests/whole | $(SHARED)
	$(Q)$(FAST_ASAN) $(call brief,$@) $< pairs $(PAIR)

# The changed copy of a file takes the place of the original in the shared library. Its mistake may leave code unused, hence -w,
# and its tables exist twice, which AddressSanitizer has to allow.
WHOLE_MUTANTS := $(PYTHON) tests/whole/whole_mutants.py
$(BUILD)/tests/whole-mutants/%: tests/whole/whole_mutants.py $(WHOLE_OBJ) $(SHARED)
	$(Q)mkdir -p $(@D) && $(WHOLE_MUTANTS) source $* >$@.c
	$(call link,$(ALL_CFLAGS) -w $@.c $(WHOLE_OBJ) $(USE_SHARED))
whole-mutants: $(WHOLE_OBJ) $(SHARED)
	+$(Q)$(MAKE) --keep-going $$(printf 'whole-mutant-%s ' $(or $(MUTANT),$$($(WHOLE_MUTANTS))))
whole-mutant-%: $(BUILD)/tests/whole-mutants/%
	$(Q)ASAN_OPTIONS=$$ASAN_OPTIONS:detect_odr_violation=0 $(call brief,mutant/$*) $< kill $$($(WHOLE_MUTANTS) law $*)
	@echo "1 passed, 0 failed"
.PRECIOUS: $(BUILD)/tests/whole-mutants/%
