// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/refresh.h"

#include "coordinator/verdicts/thresholds/agreements.h"
#include "coordinator/verdicts/thresholds/certificates.h"
#include "proto/base/clock.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"
#include "proto/seen.h"

#include <string.h>

/*
 * A failing vote stands until the next check. With a longer interval, a manual check during a brief
 * restart would record minutes of downtime, and could page together with a second restart.
 */
#define WORSENING_INTERVAL_MAX_MS 60000

static bool value_differs(const struct watched_monitor *wd, int voter, const struct result *r)
{
	const struct comparison *c = agreements_get_comparison(wd);

	if (!c || !seen_hash_is_set(&r->seen.hash))
		return false;
	struct seen_hash last = seen_hash_in(json_array_get(c->seen, (size_t)voter));
	return memcmp(&last, &r->seen.hash, sizeof(last)) != 0;
}

static struct vote vote_of(const struct watch *w, const struct result *r)
{
	int64_t now_ms = clock_now_ms();
	struct vote raw = verdicts_vote_of(r, now_ms);

	return watch_admit(w, &raw, now_ms);
}

static bool vote_is_worse(const struct watch *w, int voter, const struct result *r)
{
	const struct vote *last = &w->voter[voter].scheduled;
	struct vote vote = vote_of(w, r);

	if (last->verdict == VERDICT_DOWN)
		return false;
	for (int i = 0; i < THRESHOLD_COUNT; i++)
		if (vote.severity[i] > last->severity[i])
			return true;
	return vote.verdict == VERDICT_DOWN;
}

static bool vote_differs(const struct watched_monitor *wd, int voter, const struct result *r)
{
	const struct watch *w = wd->w;
	const struct vote *last = &w->voter[voter].scheduled;
	int64_t now_ms = clock_now_ms();
	struct vote vote = vote_of(w, r);

	if (!last->present || last->revision != w->rule.revision ||
		now_ms - last->ended_at_ms > watch_fresh_ms(&w->rule))
		return true;
	/* A renewed certificate can have the same severity as the old one. */
	if (w->slot[ALERT_CERTIFICATE].open &&
		w->voter[voter].certificate != certificates_fingerprint(r))
		return true;
	return last->verdict != vote.verdict || last->reason != vote.reason ||
	       memcmp(last->severity, vote.severity, sizeof(vote.severity)) != 0 ||
	       value_differs(wd, voter, r);
}

void refresh_add_result(struct refresh *refresh, const struct verdicts *v, const struct id *monitor,
	const struct probe *probe, const struct result *r)
{
	const struct watched_monitor *wd = verdicts_find(v, monitor);

	if (r->verdict == VERDICT_NONE)
		return;
	if (r->verdict == VERDICT_DOWN)
		refresh->n_down++;
	else
		refresh->n_working++;
	/* Another probe than the region's voter may have run the manual check. */
	for (int i = 0; wd && i < wd->n_seated; i++) {
		const struct probe *voter = verdicts_voter(v, wd->w->voter[i].key);
		if (!voter || !text_same(voter->region, probe->region))
			continue;
		refresh->differs |= vote_differs(wd, i, r);
		refresh->is_worse |= vote_is_worse(wd->w, i, r);
	}
}

static enum refresh_outcome order_round(struct watched_monitor *wd)
{
	const struct monitor *m = &wd->entry->m;

	if (wd->w->burst.goal != BURST_NONE)
		return REFRESH_CONFIRMING;
	if (wd->w->rule.rounds == 0)
		return REFRESH_NO_ROUNDS;
	if (m->steps.n > 0 && monitor_changes_target(m))
		return REFRESH_SENDS_DATA;
	return bursts_order_checks(wd, BURST_ALL_VOTERS, 1, 0) ? REFRESH_REQUESTED
							       : REFRESH_LIMITED;
}

static bool most_work(const struct refresh *refresh)
{
	return refresh->n_working > refresh->n_down;
}

enum refresh_outcome refresh_request(
	const struct refresh *refresh, struct verdicts *v, const struct id *monitor)
{
	if (refresh->n_working + refresh->n_down == 0)
		return REFRESH_NO_RESULTS;
	struct watched_monitor *wd = verdicts_find(v, monitor);
	if (!wd || wd->n_seated == 0)
		return REFRESH_INACTIVE;
	/* The votes can agree with the results although their confirmation has failed. */
	bool is_unconfirmed = !wd->w->down && refresh->n_down >= wd->w->rule.quorum.down;
	bool is_repaired = wd->w->down && most_work(refresh);

	if (!refresh->differs && !is_unconfirmed && !(is_repaired && wd->w->turning))
		return REFRESH_UNCHANGED;
	if ((refresh->is_worse || is_unconfirmed) && !is_repaired &&
		wd->w->rule.interval_ms > WORSENING_INTERVAL_MAX_MS)
		return REFRESH_LONG_INTERVAL;
	return order_round(wd);
}

void refresh_request_if_repaired(
	const struct refresh *refresh, struct verdicts *v, const struct id *monitor)
{
	struct watched_monitor *wd = most_work(refresh) ? verdicts_find(v, monitor) : NULL;

	if (wd && wd->w->down)
		(void)order_round(wd);
}
