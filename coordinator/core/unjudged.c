// SPDX-License-Identifier: MIT
#include "coordinator/core/unjudged.h"

#include "coordinator/core/tolerance.h"
#include "coordinator/core/watch_internal.h"

bool unjudged_applies(
	const struct quorum_rule *rule, enum decision decision, const struct tally *tally)
{
	return decision == DECISION_UNDETERMINED || tolerance_margin(rule, tally) < 0;
}

bool unjudged_lacks_up(enum decision decision, const struct tally *tally)
{
	return decision == DECISION_UNDETERMINED && tally->up + tally->warning == 0;
}

static bool has_witness(const struct watch *w)
{
	for (int i = 0; i < w->n_voters; i++)
		if (w->voter[i].excluded == EXCLUDED_NOT &&
			w->voter[i].last_counted.verdict == VERDICT_DOWN)
			return true;
	return false;
}

static bool is_seen_down(const struct watch *w, const struct evaluation *s)
{
	const struct alert_slot *slot = &w->slot[ALERT_UNDETERMINED];

	if (s->tally.up + s->tally.warning > 0)
		return false;
	if (slot->open && slot->severity == SEVERITY_CRITICAL)
		return s->tally.down > 0 || (remembered_down(w, s) > 0 && has_witness(w));
	return s->tally.down > 0 &&
	       (w->down || lasted(w->split_since_ms, w->rule.undetermined_after_ms, s->now_ms));
}

enum severity unjudged_severity(const struct watch *w, const struct evaluation *s)
{
	if (!lasted(w->undetermined_since_ms, w->rule.undetermined_after_ms, s->now_ms))
		return SEVERITY_NONE;
	return is_seen_down(w, s) ? SEVERITY_CRITICAL : SEVERITY_UNKNOWN;
}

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

bool unjudged_lacks_quorum(const struct watch *w, int margin, int64_t seated_at_ms, int64_t now_ms)
{
	if (margin < 0 && now_ms - seated_at_ms <= watch_fresh_ms(&w->rule))
		margin += awaited(w);
	return margin < 0;
}
