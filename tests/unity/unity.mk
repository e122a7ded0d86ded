# The unity build: the object of a source is that of its group (groups.py).

UNITY_DIR := $(dir $(lastword $(MAKEFILE_LIST)))
# Some programs link these without the rest of their directory, and version.c changes with each commit.
UNGROUPED := %/main.c proto/base/version.c %_closings.c \
	$(patsubst %,coordinator/explain/%.c,certificate_facts forecast_facts played_forecasts played_votes usual_times) \
	$(patsubst %,tests/whole/%.c,client disk machine sandbox uplink)
# These clash with a header in a way that groups.py does not see.
UNGROUPED += probe/net/pinger.c coordinator/statuspages/html_components.c tests/whole/recipients.c
GROUPED := $(filter-out $(UNGROUPED),$(wildcard $(foreach top,proto probe coordinator cli $(addprefix tests/,whole sim fleet lease planner),\
	$(top)/*.c $(top)/*/*.c $(top)/*/*/*.c)))
override obj = $(patsubst %.c,$(BUILD)/obj/%.o,$(sort $(foreach source,$(1),$(or $(GROUP_$(source)),$(source)))))

# The directories are prerequisites because they change when a source is removed.
$(BUILD)/unity.mk: $(UNITY_DIR)groups.py $(UNITY_DIR)unity.mk $(GROUPED) $(sort $(dir $(GROUPED)))
	@mkdir -p $(@D) && /usr/bin/python3 $< $(BUILD)/unity $(GROUPED) >$@.$$$$ && mv $@.$$$$ $@
include $(BUILD)/unity.mk

# A name can also clash with a system header that only another source of the group includes. The sources of a group that fails are
# therefore compiled one by one, which also reports a real error as the optimized build does.
ifndef OBJECTS_FROM
$(BUILD)/obj/%.o: $(BUILD)/unity/%.c $(BUILD)/.flags
	$(if $(wildcard $(@D)),,@mkdir -p $(@D))
	$(if $(PROGRESS),@echo "  CC    $*")
	$(Q)$(CC) $(ALL_CFLAGS) $(OWN_CFLAGS) -Werror -Wno-shadow -MMD -MP -c -o $@ $< 2>$(@:.o=.log) || \
		{ $(CC) $(ALL_CFLAGS) $(OWN_CFLAGS) -w -MM -MP -MT $@ -MF $(@:.o=.d) $< && \
		$(CC) $(ALL_CFLAGS) $(OWN_CFLAGS) $(if $(findstring clang,$(CC)),-fno-sanitize-link-runtime) -r -nostdlib -o $@ $$(cut -s -d'"' -f2 $<); }
endif
