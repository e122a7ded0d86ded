// SPDX-License-Identifier: MIT
#include "coordinator/core/quorum_loss.h"

/* The number of voters from which a first result can still be expected. */
static int awaited(const struct watch *w)
{
	int n = 0;

	for (int i = 0; i < w->n_voters; i++) {
		const struct watch_voter *v = &w->voter[i];
		n += v->suspect == SUSPECT_NOT && v->excluded == EXCLUDED_NOT &&
		     (!v->scheduled.present || v->inherited ||
			     v->scheduled.revision != w->rule.revision);
	}
	return n;
}

bool quorum_loss_add(struct quorum_loss_facts *facts, const struct watch *w, int margin,
	int64_t seated_at_ms, int64_t now_ms)
{
	if (margin < 0 && now_ms - seated_at_ms <= watch_fresh_ms(&w->rule))
		margin += awaited(w);
	if (margin >= 0)
		return false;
	facts->monitors++;
	facts->unreported += w->state != STATE_UNDETERMINED && w->state != STATE_PENDING &&
			     w->block != BLOCK_MAINTENANCE;
	return true;
}

enum alert_step quorum_loss_tick(
	struct alert_slot *slot, const struct quorum_loss_facts *facts, bool held, int64_t now_ms)
{
	struct alert_signal signal = {.clear = facts->monitors == 0};

	if (held)
		return ALERT_STEP_NONE;
	if (facts->unreported > 0 && !facts->mass_silence)
		signal.severity = SEVERITY_UNKNOWN;
	return alert_step(slot, &signal, QUORUM_LOSS_MS, now_ms);
}

void quorum_loss_restore(struct alert_slot *slot, int64_t opened_at_ms)
{
	*slot = (struct alert_slot){
		.open = true, .severity = SEVERITY_UNKNOWN, .opened_at_ms = opened_at_ms};
}
