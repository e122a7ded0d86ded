// SPDX-License-Identifier: MIT
/*
 * The budgets of confirmation bursts. Each voter and each target has one. If one of them is used
 * up, there is no burst, and the scheduled votes of the monitor decide.
 */
#include "coordinator/verdicts/internal.h"
#include "coordinator/verdicts/samples.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>

#define SCARCE_TOLD_MS 60000

/* The budget of a target. It exists only while it is not full. */
struct target_budget {
	char host[MONITOR_HOST_SIZE];
	struct budget budget;
	UT_hash_handle hh;
};

static struct target_budget *target_of(struct verdicts *v, const struct monitor *m)
{
	char host[MONITOR_HOST_SIZE];
	struct target_budget *t;
	int port;

	monitor_destination(m, host, &port);
	HASH_FIND_STR(v->targets, host, t);
	if (t)
		return t;
	t = mem_alloc(sizeof(*t));
	memcpy(t->host, host, sizeof(host));
	HASH_ADD_STR(v->targets, host, t);
	return t;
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

/* The record of the voter with the index I, if it takes part in COST. */
static struct probe_record *payer(
	const struct watched_monitor *wd, const struct burst_cost *cost, int i)
{
	return cost->voters >> i & 1 ? verdicts_record(wd->v, wd->w->voter[i].key) : NULL;
}

/* The first voter whose budget does not have so many checks; NULL: all have. */
static const struct probe_record *poorest(
	const struct watched_monitor *wd, const struct burst_cost *cost, int64_t now_ms)
{
	for (int i = 0; i < wd->n_seated; i++) {
		const struct probe_record *s = payer(wd, cost, i);
		if (s && !budget_has(&s->budget[cost->purpose],
				 budget_of_probe(s->scheduled_per_1000_s, cost->purpose),
				 cost->rounds, now_ms))
			return s;
	}
	return NULL;
}

static int n_payers(const struct watched_monitor *wd, const struct burst_cost *cost)
{
	int n = 0;

	for (int i = 0; i < wd->n_seated; i++)
		n += cost->voters >> i & 1;
	return n;
}

static void tell_scarce(
	const struct watched_monitor *wd, const struct probe_record *poor, const char *host)
{
	const struct probe *probe =
		poor ? registry_probe_by_key(wd->v->c->registry, poor->key) : NULL;
	int skipped = log_ratelimit("bursts.scarce", SCARCE_TOLD_MS);

	if (skipped < 0)
		return;
	log_info(
		"bursts.scarce of=%s skipped=%d detail=\"no confirmation for now: scheduled checks "
		"decide\"",
		log_quote(probe ? probe->name : host), skipped);
}

bool bursts_afford(struct watched_monitor *wd, const struct burst_cost *cost)
{
	int64_t now_ms = clock_now_ms(), all = (int64_t)cost->rounds * n_payers(wd, cost);
	const struct probe_record *poor = poorest(wd, cost, now_ms);

	if (poor) {
		tell_scarce(wd, poor, "?");
		return false;
	}
	/* The host is "" if the checks ask the resolvers of the probes. */
	struct target_budget *target = target_of(wd->v, &wd->entry->m);
	if (!budget_has(&target->budget, BUDGET_OF_TARGET_PER_1000_S, all, now_ms)) {
		tell_scarce(wd, NULL, target->host);
		return false;
	}
	budget_take(&target->budget, BUDGET_OF_TARGET_PER_1000_S, all, now_ms);
	for (int i = 0; i < wd->n_seated; i++) {
		struct probe_record *s = payer(wd, cost, i);
		if (s)
			budget_take(&s->budget[cost->purpose],
				budget_of_probe(s->scheduled_per_1000_s, cost->purpose),
				cost->rounds, now_ms);
	}
	return true;
}

bool bursts_afford_opinion(struct watched_monitor *wd, uint32_t key)
{
	struct probe_record *s = verdicts_record(wd->v, key);
	struct budget *own = &s->budget[BUDGET_CONFIRMATION];
	int64_t rate = budget_of_probe(s->scheduled_per_1000_s, BUDGET_CONFIRMATION);
	struct target_budget *target = target_of(wd->v, &wd->entry->m);
	int64_t now_ms = clock_now_ms();

	if (!budget_has(own, rate, 1, now_ms) ||
		!budget_has(&target->budget, BUDGET_OF_TARGET_PER_1000_S, 1, now_ms))
		return false;
	budget_take(own, rate, 1, now_ms);
	budget_take(&target->budget, BUDGET_OF_TARGET_PER_1000_S, 1, now_ms);
	return true;
}
