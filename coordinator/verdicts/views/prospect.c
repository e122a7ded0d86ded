// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/views/prospect.h"

#include "coordinator/core/outage/second_opinion.h"
#include "coordinator/core/outage/unjudged.h"
#include "coordinator/verdicts/internal.h"
#include "coordinator/verdicts/views/wait_reasons.h"
#include "proto/base/clock.h"
#include "quorate/minmax.h"

/* Describes the alert of KIND as it will be at AT_MS, or as it is now if AT_MS is INT64_MAX. */
static struct prospect predict_alert_at(
	const struct watched_monitor *wd, enum alert_kind kind, int64_t at_ms, int64_t worse_at_ms)
{
	int64_t now_ms = clock_now_ms();

	if (at_ms == INT64_MAX)
		return (struct prospect){.kind = kind};
	return (struct prospect){.kind = kind,
		.wall_ms = clock_to_wall_ms(max_i64(at_ms, now_ms)),
		.worse_wall_ms = worse_at_ms != 0 ? clock_to_wall_ms(worse_at_ms) : 0,
		.is_relapse = worse_at_ms != watch_timing(wd->w)->worsening.severe_since_ms,
		.reason_code = kind == ALERT_FLAPPING ? "quorum.flapping"
						      : reason_code((enum reason)watch_reason(
								wd->w, kind, now_ms)),
		.blocked = kind == ALERT_DOWN && evidence_blocked(wd, 0, now_ms)};
}

static struct prospect predict_outage_alert(struct watched_monitor *wd, int64_t now_ms)
{
	const struct watch *w = wd->w;
	int64_t since_ms = 0, at_ms = worsening_due_at(w, &since_ms);

	if (w->slot[ALERT_DOWN].open)
		return predict_alert_at(wd, ALERT_DOWN, at_ms, since_ms);
	if (w->slot[ALERT_FLAPPING].open && w->down)
		return predict_alert_at(wd, ALERT_FLAPPING, at_ms, since_ms);
	return predict_alert_at(wd, ALERT_DOWN, wait_reasons_down_at(wd, now_ms), 0);
}

/*
 * When the undetermined alert becomes critical (rule 3 in core/outage/unjudged.h); INT64_MAX:
 * never, or it already is.
 */
static int64_t undetermined_critical_at(const struct watch *w)
{
	int64_t after_ms = w->rule.undetermined_after_ms, wait_ms = outage_clock_wait_ms(w);

	if (w->slot[ALERT_UNDETERMINED].severity == SEVERITY_CRITICAL || after_ms == WATCH_NEVER_MS)
		return INT64_MAX;
	int64_t at_ms = outage_clock_full_at(outage_clock_read(w), min_i64(wait_ms, after_ms));
	return after_ms > watch_undetermined_after_ms(w->rule.interval_ms, -1)
		       ? max_i64(at_ms, w->undetermined_since_ms + after_ms)
		       : at_ms;
}

/*
 * The earliest time at which a partial outage makes the `failures` alert critical, and so pages;
 * INT64_MAX: it already is critical.
 */
static int64_t partial_due_at(const struct watch *w)
{
	return partial_has_critical_alert(w)
		       ? INT64_MAX
		       : outage_clock_partial_at(w) +
				 outage_clock_long_wait_ms(outage_clock_wait_ms(w));
}

enum waking_status verdicts_predict_pages(struct verdicts *v, const struct monitor *m, json_t *out)
{
	struct watched_monitor *wd = verdicts_find(v, &m->id);
	struct prospect p = {.kind = ALERT_REGIONAL};
	int64_t now_ms = clock_now_ms();
	struct tally tally;

	if (!wd)
		return WAKING_NO_OUTAGE;
	const struct watch *w = wd->w;
	bool is_down = watch_explain(w, now_ms, NULL, &tally) == DECISION_DOWN || w->down;
	bool is_partial = partial_is_carrier(w) ||
			  (partial_is_ongoing(w) && outage_clock_partial_at(w) != 0 && !w->down);
	if (!is_down && !is_partial && tally.down == 0 && !w->slot[ALERT_UNDETERMINED].open)
		return WAKING_NO_OUTAGE;
	if (wd->maintained)
		return WAKING_MAINTENANCE;
	if (w->block == BLOCK_PARENT && !w->slot[ALERT_DOWN].open)
		return WAKING_PARENT;
	if (is_partial) {
		p = predict_alert_at(
			wd, ALERT_FAILURES, partial_due_at(w), partial_of(w)->since_ms);
		return alerts_predict_pages(v->c->alerts, m, &p, out);
	}
	if (w->rule.opinions == OPINIONS_DECIDE && w->opinions && w->opinions->overruled)
		return WAKING_REACHED;
	if (is_down)
		p = predict_outage_alert(wd, now_ms);
	else if (w->slot[ALERT_UNDETERMINED].open || unjudged_most_fail(w, &tally))
		p = predict_alert_at(wd, ALERT_UNDETERMINED, undetermined_critical_at(w),
			outage_clock_read(w).failing_at_ms);
	enum waking_status status = alerts_predict_pages(v->c->alerts, m, &p, out);
	if ((status != WAKING_PLANNED && status != WAKING_AT_OTHER_HOURS) ||
		json_array_size(out) > 0)
		return status;
	if (is_down || !w->has_votes || unjudged_most_fail(w, &tally))
		return status;
	return tally.down > 0 ? WAKING_MINORITY : WAKING_REACHED;
}
