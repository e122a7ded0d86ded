// SPDX-License-Identifier: MIT
/* The probes and monitors of a scenario in the coordinator's API. They are known by their indexes in the scenario. */
#ifndef QUORATE_TESTS_SIM_SETUP_H
#define QUORATE_TESTS_SIM_SETUP_H

#include "quorate/id.h"
#include "tests/sim/scn.h"

struct registered_probe {
	char name[16], token[128];
};

/* Registers the regions and probes of S, which is borrowed. SEED decides on seats and phases. */
const struct registered_probe *setup_add_probes(const struct scn *s, uint64_t seed);
/* The monitor as the API takes it; a new reference. Its target has another path in each revision. */
json_t *setup_definition(int monitor);
void setup_add_monitors(void);
void setup_revise(int monitor);
void setup_maintain(int monitor, int64_t for_ms);

/* SCN_ALL: there is none. NAME may be NULL. */
int setup_find_probe(const char *name);
int setup_find_monitor(const struct id *id);
/* Probes do not keep the names of monitors. */
int setup_monitor_at(const char *target);

/* A new reference. */
json_t *setup_explain(int monitor);
/* The item about PROBE in the member LIST of an explanation; NULL: there is none. */
const json_t *setup_entry(const json_t *explanation, const char *list, int probe);

#endif
