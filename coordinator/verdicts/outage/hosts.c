// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/outage/hosts.h"

#include "coordinator/messages/cause.h"
#include "proto/base/clock.h"
#include "proto/base/text.h"
#include "quorate/minmax.h"

/*
 * If more monitors than this are failing, no extra checks are requested, so that the check budgets
 * remain available for confirmations.
 */
#define FAILING_MAX 100
/*
 * Extra checks per new outage, limited to spare the budgets. Each monitor that is found down
 * requests further ones.
 */
#define BURSTS_MAX 12
/*
 * A monitor is not checked or evaluated for its host again within this time, so that simultaneous
 * outages do not repeat the work.
 */
#define REPEAT_MIN_MS 10000

/*
 * Regions may resolve the name differently, so only the address of the first voter with a fresh
 * result is indexed.
 */
void hosts_record_address(struct watched_monitor *wd, int voter, const char *address)
{
	char host[URL_HOST_SIZE] = "";

	if (!address)
		return;
	for (int i = 0; i < voter; i++)
		if (wd->evidence[i].network != 0 &&
			clock_now_ms() - wd->w->voter[i].scheduled.ended_at_ms <
				watch_fresh_ms(&wd->w->rule))
			return;
	if (cause_is_at_address(&wd->entry->m))
		url_host(address, host);
	cause_index_set(&wd->v->hosts, &wd->host, wd, host);
}

static bool in_same_organization(const struct watched_monitor *a, const struct watched_monitor *b)
{
	return text_same(monitor_organization(&a->entry->m), monitor_organization(&b->entry->m));
}

static void check_long_interval_monitors(const struct watched_monitor *wd)
{
	const struct watch *w = wd->w;
	int64_t since_ms = watch_timing(w)->clock.failing.from_ms;
	/*
	 * The time from the start of this outage to its page. Recent brief outages make it shorter
	 * than wake_after.
	 */
	int64_t left_ms = outage_clock_full_at(outage_clock_read(w), w->wake_after_ms) - since_ms;
	int bursts = 0;

	for (const struct cause_member *m = wd->host.next;
		m && m != &wd->host && bursts < BURSTS_MAX; m = m->next) {
		struct watched_monitor *other = m->owner;
		bool detects_in_time =
			other->w->rule.interval_ms <= min_i64(left_ms, w->wake_after_ms) / 2;
		if (other->maintained || other->is_failing || detects_in_time)
			continue;
		if (!watch_owes_look(other->w, since_ms - REPEAT_MIN_MS) ||
			!in_same_organization(wd, other))
			continue;
		bursts++;
		if (watch_ask(other->w, since_ms - REPEAT_MIN_MS))
			verdicts_evaluate(other);
	}
}

void hosts_update(struct watched_monitor *wd)
{
	const struct watch *w = wd->w;
	bool was_failing = wd->is_failing;
	bool is_down_or_undetermined = w->down || w->undetermined_since_ms != 0;

	wd->is_failing = is_down_or_undetermined && !watch_is_blocked(w) &&
			 outage_clock_read(w).failing_at_ms != 0;
	wd->v->n_failing += wd->is_failing - was_failing;
	if (wd->is_failing && !was_failing && w->wake_after_ms > 0 &&
		wd->v->n_failing <= FAILING_MAX)
		check_long_interval_monitors(wd);
}

void hosts_remove_monitor(struct watched_monitor *wd)
{
	wd->v->n_failing -= wd->is_failing;
	cause_index_set(&wd->v->hosts, &wd->host, wd, NULL);
}

void hosts_report_outages(void *verdicts, const struct id *monitor, bool all_organizations)
{
	const struct watched_monitor *wd = verdicts_find(verdicts, monitor);
	const struct cause_member *m = wd ? wd->host.next : NULL;
	int64_t now_ms = clock_now_ms();

	for (int i = 0; m && m != &wd->host && i < CAUSE_VISITS_MAX; i++, m = m->next) {
		struct watched_monitor *other = m->owner;
		bool has_outage = other->is_failing || partial_is_ongoing(other->w);
		if (!has_outage || now_ms - other->invited_at_ms < REPEAT_MIN_MS)
			continue;
		if (!all_organizations && !in_same_organization(wd, other))
			continue;
		other->invited_at_ms = now_ms;
		other->w->is_invited = true;
		verdicts_evaluate_now(other);
		other->w->is_invited = false;
	}
}
