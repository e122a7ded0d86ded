// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/heartbeats/job_alert.h"

#include "coordinator/verdicts/internal.h"
#include "proto/base/clock.h"

void job_alert_update(
	struct verdicts *v, const struct id *monitor, bool is_excused, bool force_update)
{
	struct watched_monitor *wd = verdicts_find(v, monitor);
	const char *case_id = alerts_case(v->c->alerts, ALERT_DOWN, monitor);

	if (!wd)
		return;
	if (wd->is_excused != is_excused) /* for the ledger */
		verdicts_evaluate(wd);
	wd->is_excused = is_excused;
	if (!case_id || wd->w->n_voters == 0 || wd->w->voter[0].scheduled.verdict != VERDICT_DOWN)
		return;
	bool was_excused = alerts_get(v->c->alerts, case_id)->reason.unconfirmed;
	/*
	 * A failure that is no longer excused counts as worse, so that an earlier acknowledgement
	 * does not suppress its page.
	 */
	const struct watch_action change = {.type = WATCH_CHANGE,
		.kind = ALERT_DOWN,
		.severity = SEVERITY_CRITICAL,
		.reason = wd->w->voter[0].scheduled.reason,
		.worse_since_ms = was_excused && !is_excused ? clock_now_ms() : 0};
	if (force_update || was_excused != is_excused)
		carry_out_change(wd, &change);
}
