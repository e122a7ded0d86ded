// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/probes/offline.h"

#include "coordinator/verdicts/internal.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "quorate/minmax.h"

/*
 * A loss can begin up to one check interval before it is detected. This caps that allowance, so
 * that a long interval does not attribute much earlier failures to the loss.
 */
#define DETECTION_DELAY_MAX_MS (5 * MINUTE_MS)

static bool is_ongoing(const struct offline_period *p)
{
	return p->from_at_ms != 0 && p->to_at_ms == 0;
}

void offline_record_vote(
	struct verdicts *v, uint32_t key, const struct vote *before, const struct vote *vote)
{
	bool discarded = vote->reason == REASON_INTERNAL_SELF_TEST,
	     was_discarded = before->present && before->reason == REASON_INTERNAL_SELF_TEST;
	struct probe_record *s = discarded || was_discarded ? verdicts_probe_record(v, key) : NULL;
	int64_t at_ms = vote->started_at_ms;

	/*
	 * Ignore checks from before the probe reconnected. That probe was cut off from the
	 * coordinator, so it is not in the coordinator's network.
	 */
	if (!s || at_ms < s->health.heard_since_ms || at_ms < s->offline.to_at_ms)
		return;
	struct offline_period *p = &s->offline;
	if (!discarded) {
		if (vote->verdict != VERDICT_NONE && is_ongoing(p) && at_ms > p->from_at_ms)
			p->to_at_ms = vote->ended_at_ms;
		return;
	}
	if (!is_ongoing(p))
		*p = (struct offline_period){at_ms - DETECTION_DELAY_MAX_MS, at_ms, 0};
	if (before->present && !was_discarded && before->started_at_ms < p->from_at_ms)
		p->worked_at_ms = max_i64(p->worked_at_ms, before->started_at_ms);
}

/*
 * If all probes that still report are offline, returns the latest of their periods. Returns NULL if
 * one is online, or none reports.
 */
static const struct offline_period *find_shared_period(struct verdicts *v, int64_t now_ms)
{
	const struct offline_period *latest = NULL;
	bool is_online = false;

	for (struct probe_record *s = v->probes; s; s = s->hh.next) {
		/*
		 * End the period if the probe works again but no vote has shown it, as when the
		 * affected monitors were removed.
		 */
		if (is_ongoing(&s->offline) && s->obstacle != REASON_INTERNAL_SELF_TEST &&
			now_ms - s->offline.from_at_ms > MINUTE_MS)
			s->offline.to_at_ms = now_ms;
		if (now_ms - s->health.heard_at_ms >= MASS_SILENCE_SILENT_MS)
			continue;
		if (!is_ongoing(&s->offline))
			is_online = true;
		if (!latest || s->offline.from_at_ms > latest->from_at_ms)
			latest = &s->offline;
	}
	return is_online ? NULL : latest;
}

void offline_tick(struct verdicts *v, int64_t now_ms)
{
	const struct offline_period *shared = find_shared_period(v, now_ms);
	bool was_offline = is_ongoing(&v->offline);

	if (shared)
		v->offline = *shared;
	if (shared && !was_offline) {
		log_warning("coordinator.offline detail=\"no connected probe has a network\"");
		alerts_report_offline(v->c->alerts, shared->from_at_ms);
	} else if (!shared && was_offline) {
		v->offline.to_at_ms = now_ms;
		log_info("coordinator.online offline_ms=%lld",
			(long long)(now_ms - v->offline.from_at_ms));
		alerts_report_online(v->c->alerts);
	}
}

int64_t offline_until_wall_ms(const struct verdicts *v, int64_t from_wall_ms, int64_t to_wall_ms)
{
	const struct offline_period *p = &v->offline;

	if (p->from_at_ms == 0 || clock_from_wall_ms(to_wall_ms) < p->worked_at_ms)
		return UNSET;
	int64_t until_wall_ms = is_ongoing(p) ? INT64_MAX : clock_to_wall_ms(p->to_at_ms);
	return from_wall_ms <= until_wall_ms ? until_wall_ms : UNSET;
}
