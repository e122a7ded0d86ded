// SPDX-License-Identifier: MIT
/*
 * Rate limits for bursts, the extra checks that confirm a change of state. Each probe and each
 * target has a budget. If one is exhausted, the burst is skipped, and the scheduled checks decide.
 */
#include "coordinator/verdicts/internal.h"
#include "coordinator/verdicts/partial/samples.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/monitor/host_list.h"

#include <stdlib.h>

#define EXHAUSTED_LOG_INTERVAL_MS 60000 /* keeps a large outage from flooding the log */

/* The budget of a target host. The entry is freed once the budget has refilled. */
struct target_budget {
	char host[MONITOR_HOST_SIZE];
	struct budget budget;
	UT_hash_handle hh;
};

/* DNS checks that query the probes' own resolvers share the budget of the host "". */
static struct target_budget *target_budget_of(struct verdicts *v, const struct monitor *m, int i)
{
	char host[MONITOR_HOST_SIZE];
	struct target_budget *t;

	monitor_host(m, i, host);
	HASH_FIND_STR(v->targets, host, t);
	if (t)
		return t;
	t = mem_alloc(sizeof(*t));
	memcpy(t->host, host, sizeof(host));
	HASH_ADD_STR(v->targets, host, t);
	return t;
}

/* Charges N_CHECKS to each host of WD. If one cannot cover them, returns it and charges none. */
static const struct target_budget *charge_targets(
	const struct watched_monitor *wd, int64_t n_checks, int64_t now_ms)
{
	struct target_budget *each[HOST_LIST_MAX];
	int n = monitor_count_hosts(&wd->entry->m);

	for (int i = 0; i < n; i++) {
		each[i] = target_budget_of(wd->v, &wd->entry->m, i);
		if (!budget_has(&each[i]->budget, BUDGET_OF_TARGET_PER_1000_S, n_checks, now_ms))
			return each[i];
	}
	for (int i = 0; i < n; i++)
		budget_take(&each[i]->budget, BUDGET_OF_TARGET_PER_1000_S, n_checks, now_ms);
	return NULL;
}

static void target_free(struct verdicts *v, struct target_budget *t)
{
	HASH_DEL(v->targets, t);
	free(t);
}

void bursts_sweep(struct verdicts *v, int64_t now_ms)
{
	struct target_budget *t, *next;

	HASH_ITER (hh, v->targets, t, next)
		if (budget_is_full(&t->budget, now_ms))
			target_free(v, t);
	samples_sweep(v, now_ms);
}

void bursts_clear(struct verdicts *v)
{
	struct target_budget *t, *next;

	HASH_ITER (hh, v->targets, t, next)
		target_free(v, t);
	samples_sweep(v, INT64_MAX);
}

/* Returns the probe record of voter I if COST includes that voter, otherwise NULL. */
static struct probe_record *participant(
	const struct watched_monitor *wd, const struct burst_cost *cost, int i)
{
	return cost->voters >> i & 1 ? verdicts_probe_record(wd->v, wd->w->voter[i].key) : NULL;
}

/* Returns the first voter whose budget cannot cover COST, or NULL. */
static const struct probe_record *find_exhausted_voter(
	const struct watched_monitor *wd, const struct burst_cost *cost, int64_t now_ms)
{
	for (int i = 0; i < wd->n_seated; i++) {
		const struct probe_record *s = participant(wd, cost, i);
		if (s && !budget_has(&s->budget[cost->purpose],
				 budget_rate_of_probe(s->scheduled_per_1000_s, cost->purpose),
				 cost->rounds, now_ms))
			return s;
	}
	return NULL;
}

static int count_participants(const struct watched_monitor *wd, const struct burst_cost *cost)
{
	int n = 0;

	for (int i = 0; i < wd->n_seated; i++)
		n += cost->voters >> i & 1;
	return n;
}

static void log_exhausted_budget(
	const struct watched_monitor *wd, const struct probe_record *exhausted, const char *host)
{
	const struct probe *probe =
		exhausted ? registry_probe_by_key(wd->v->c->registry, exhausted->key) : NULL;
	int skipped = log_ratelimit("bursts.scarce", EXHAUSTED_LOG_INTERVAL_MS);

	if (skipped < 0)
		return;
	log_info(
		"bursts.scarce of=%s skipped=%d detail=\"no confirmation for now: scheduled checks "
		"decide\"",
		log_quote(probe ? probe->name : host), skipped);
}

bool bursts_try_charge(struct watched_monitor *wd, const struct burst_cost *cost)
{
	int64_t now_ms = clock_now_ms(),
		n_checks = (int64_t)cost->rounds * count_participants(wd, cost);
	const struct probe_record *exhausted = find_exhausted_voter(wd, cost, now_ms);

	if (exhausted) {
		log_exhausted_budget(wd, exhausted, "?");
		return false;
	}
	const struct target_budget *target = charge_targets(wd, n_checks, now_ms);
	if (target) {
		log_exhausted_budget(wd, NULL, target->host);
		return false;
	}
	for (int i = 0; i < wd->n_seated; i++) {
		struct probe_record *s = participant(wd, cost, i);
		if (s)
			budget_take(&s->budget[cost->purpose],
				budget_rate_of_probe(s->scheduled_per_1000_s, cost->purpose),
				cost->rounds, now_ms);
	}
	return true;
}

bool bursts_try_charge_opinion(struct watched_monitor *wd, uint32_t key)
{
	struct probe_record *s = verdicts_probe_record(wd->v, key);
	struct budget *probe_budget = &s->budget[BUDGET_CONFIRMATION];
	int64_t rate = budget_rate_of_probe(s->scheduled_per_1000_s, BUDGET_CONFIRMATION);
	int64_t now_ms = clock_now_ms();

	if (!budget_has(probe_budget, rate, 1, now_ms) || charge_targets(wd, 1, now_ms) != NULL)
		return false;
	budget_take(probe_budget, rate, 1, now_ms);
	return true;
}
