// SPDX-License-Identifier: MIT
/*
 * The probes of a scenario, and the targets that they see. They have the real scheduler, and go on
 * while the coordinator is away. Of the results that they cannot send, they keep the newest of each monitor.
 */
#ifndef QUORATE_TESTS_SIM_PROBES_H
#define QUORATE_TESTS_SIM_PROBES_H

#include "tests/sim/outcome.h"
#include "tests/sim/setup.h"

/* The pointers are borrowed. OUT receives the numbers of second opinions and samples. */
void probes_start(const struct scn *s, uint64_t seed, const struct registered_probe *registered,
	struct outcome *out);
/* To be called when the coordinator has started, and before it stops. */
void probes_set_coordinator(bool is_up);
/* STEP is about a target or a probe, which it names by its index. */
void probes_take_step(const struct scn_step *step);
/* To be called after the coordinator has run. A link without delay has no timer for its replies. */
void probes_take_instant_replies(void);
void probes_stop(void);

#endif
