// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/views/label.h"

#include "coordinator/verdicts/internal.h"
#include "coordinator/verdicts/shown_state.h"

enum monitor_label verdicts_label(
	const struct verdicts *v, const struct monitor *m, enum monitor_state state)
{
	const struct watched_monitor *wd = verdicts_find(v, &m->id);
	struct label_facts f = {.type = m->type, .state = state};

	if (!wd)
		return label_decide(&f);
	f.is_partial = shown_state_is_partial(wd);
	if (state == STATE_DOWN && wd->w->n_voters > 0)
		f.reason = wd->w->voter[0].scheduled.reason;
	for (enum alert_kind kind = 0; kind < ALERT_VOTED_COUNT; kind++)
		f.has[kind] = wd->w->slot[kind].open ||
			      (state == STATE_DEGRADED && wd->w->slot[kind].since_ms != 0);
	for (enum alert_kind kind = ALERT_VOTED_COUNT; kind < ALERT_KIND_COUNT; kind++)
		f.has[kind] = alert_traits(kind)->subject == SUBJECT_MONITOR &&
			      alerts_case(v->c->alerts, kind, &m->id);
	return label_decide(&f);
}
