// SPDX-License-Identifier: MIT
/*
 * One alert for all monitors that have too few votes to confirm an outage. Pure.
 *
 * Up needs fewer seats than down, so such a monitor can stay up, and no alert of its own opens. The
 * alert opens when that has lasted for QUORUM_LOSS_MS. Undetermined monitors do not open it, since
 * their own alerts or those of their probes report them. It closes when every monitor has its
 * quorum again.
 */
#ifndef QUORATE_CORE_QUORUM_LOSS_H
#define QUORATE_CORE_QUORUM_LOSS_H

#include "coordinator/core/watch.h"

#define QUORUM_LOSS_MS 120000

struct quorum_loss_facts {
	int monitors;      /* without a quorum */
	int unreported;    /* those of them that are neither undetermined nor in maintenance */
	bool mass_silence; /* its alert reports all of them */
};

/* Adds W to FACTS if it lacks its quorum, and returns whether it does. MARGIN is its
 * tolerance_margin(). Voters that were seated at SEATED_AT_MS get the time for a first result. */
bool quorum_loss_add(struct quorum_loss_facts *facts, const struct watch *w, int margin,
	int64_t seated_at_ms, int64_t now_ms);
/* HELD: the coordinator has just started, so the alert neither opens nor closes. */
enum alert_step quorum_loss_tick(
	struct alert_slot *slot, const struct quorum_loss_facts *facts, bool held, int64_t now_ms);
/* Restores an alert that was open before a restart. */
void quorum_loss_restore(struct alert_slot *slot, int64_t opened_at_ms);

#endif
