# Random operations. README.md here describes the targets.

.PHONY: operations operations-real operations-threads

OPERATIONS_OBJ := $(call obj,$(wildcard tests/operations/simulator/*.c) $(patsubst %,tests/whole/%.c,coordinator disk machine uplink))
$(OPERATIONS_OBJ): OWN_CFLAGS = -fvisibility=hidden
$(BUILD)/tests/operations: $(OPERATIONS_OBJ) | $(SHARED)
	$(call link,$^ $(USE_SHARED))
test-programs: $(BUILD)/tests/operations

operations: $(BUILD)/tests/operations | $(SHARED) build/deps/check
	$(Q)PYTHONPATH=tests $(call brief,$@) $(PYTHON) -B -m operations $< $(addprefix --seed ,$(SEED)) $(addprefix --runs ,$(RUNS)) \
		$(addprefix --steps ,$(STEPS)) $(addprefix --shrink ,$(SHRINK)) $(addprefix --replay ,$(SEQUENCE))

# Each repetition of a test has the next seed, and its own namespaces.
operations-real:
	+$(Q)$(MAKE) SANITIZE=address e2e TEST="$(foreach run,$(shell seq $(or $(RUNS),1)),operations_sqlite operations_postgresql)"
operations-threads:
	+$(Q)$(MAKE) SANITIZE=thread UNITY=1 e2e TEST="operations_sqlite operations_postgresql"
$(BUILD)/quorate-coordinator: $(if $(filter thread,$(SANITIZE)),$(call obj,tests/operations/clockjoin.c))
