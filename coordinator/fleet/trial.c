// SPDX-License-Identifier: MIT
#include "coordinator/fleet/trial.h"
#include "coordinator/fleet/internal.h"

#include "coordinator/core/quorum.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/monitor/host_list.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/* The pause after a result, which satisfies a limit of one request a second. */
#define PAUSE_MS 1100
/*
 * A check without a result delays a repetition for at most this time. A longer time would avoid
 * more overlaps, but let a silent probe stall the trial.
 */
#define RESULT_WAIT_MS 3000
/* The first repetition can coincide with a scheduled check, so a second one is allowed. */
#define REPEATS_MAX 2

/* A probe that has no final result yet. */
struct pending_probe {
	uint32_t key;
	int throttled; /* how many of its checks got status 429 */
	bool waits;    /* it waits for its turn to repeat the check */
};

struct trial {
	struct fleet *fleet;
	struct monitor *m;
	char host[HOST_LIST_MAX][MONITOR_HOST_SIZE];
	trial_fn result;
	void *arg;
	struct pending_probe pending[TRIAL_PROBES_MAX];
	int n;
	struct timer repeat_timer; /* for the next repetition */
	struct trial *prev, *next;
};

/* ---- repetitions */

/* Concurrent trials of one host, as in a CI pipeline, share the rate limit of that host. */
static bool share_target(const struct trial *a, const struct trial *b)
{
	for (int i = 0; i < monitor_count_hosts(a->m); i++)
		for (int k = 0; k < monitor_count_hosts(b->m); k++)
			if (text_same(a->host[i], b->host[k]))
				return text_same(a->m->organization, b->m->organization);
	return false;
}

static void delay_repeats(const struct trial *t, int64_t ms)
{
	struct trial *other;

	DL_FOREACH (t->fleet->trials, other)
		if (share_target(t, other))
			timer_set(&other->repeat_timer, ms);
}

static void order_check(struct trial *t, struct pending_probe *a)
{
	struct connected_probe *m = fleet_member(t->fleet, a->key);

	a->waits = false;
	order_log_try(&m->orders, t->m);
	fleet_wake(m);
	delay_repeats(t, RESULT_WAIT_MS);
}

/* Repeats one check of the oldest trial that has the same target. */
static void repeat_cb(void *arg)
{
	const struct trial *t = arg;
	struct trial *other;

	DL_FOREACH (t->fleet->trials, other)
		for (int i = 0; i < other->n && share_target(t, other); i++)
			if (other->pending[i].waits && trial_pending_probe(other, i)) {
				order_check(other, &other->pending[i]);
				return;
			}
}

/*
 * Whether to repeat a check after status 429. Not if its earlier steps may have changed data on the
 * target.
 */
static bool should_repeat(
	const struct trial *t, const struct pending_probe *a, const struct result *r)
{
	if (r->verdict != VERDICT_DOWN || refusal_of_status(r->status) != REFUSAL_RATE)
		return false;
	return a->throttled < REPEATS_MAX && (t->m->steps.n == 0 || !monitor_changes_target(t->m));
}

/* ---- a trial */

static bool has_region(const struct trial *t, const char *region)
{
	for (int i = 0; i < t->n; i++) {
		const struct probe *p = trial_pending_probe(t, i);
		if (p && strcmp(p->region, region) == 0)
			return true;
	}
	return false;
}

static bool is_eligible(const struct trial *t, const struct probe *p)
{
	struct fleet_facts facts;

	if (!registry_eligible(t->fleet->c->registry, p, t->m) || has_region(t, p->region))
		return false;
	fleet_facts(t->fleet, p, &facts);
	return facts.standing == STANDING_VOTING;
}

static void choose_probes(struct trial *t)
{
	for (struct probe *p = NULL;
		t->n < TRIAL_PROBES_MAX && (p = registry_next_probe(t->fleet->c->registry, p));)
		if (is_eligible(t, p))
			t->pending[t->n++].key = p->key;
}

int trial_count_probes(struct fleet *f, struct monitor *m)
{
	struct trial t = {.fleet = f, .m = m};

	choose_probes(&t);
	return t.n;
}

/* Whether another trial of M is within the limits, in total and for its organization. */
static bool has_capacity(const struct fleet *f, const struct monitor *m)
{
	const struct trial *t;
	int all = 0, own = 0;

	DL_FOREACH (f->trials, t) {
		all++;
		own += text_same(t->m->organization, m->organization);
	}
	return all < TRIALS_MAX && own < TRIALS_OWN_MAX;
}

struct trial *trial_start(struct fleet *f, struct monitor *m, trial_fn result, void *arg)
{
	struct trial *t;

	if (!has_capacity(f, m))
		return NULL;
	t = mem_alloc(sizeof(*t));
	*t = (struct trial){.fleet = f, .m = m, .result = result, .arg = arg};
	for (int i = 0; i < monitor_count_hosts(m); i++)
		monitor_host(m, i, t->host[i]);
	timer_init(&t->repeat_timer, f->c->loop, repeat_cb, t);
	DL_APPEND(f->trials, t);
	choose_probes(t);
	for (int i = 0; i < t->n; i++)
		order_check(t, &t->pending[i]);
	return t;
}

int trial_pending(const struct trial *t)
{
	return t->n;
}

const struct probe *trial_pending_probe(const struct trial *t, int i)
{
	return registry_probe_by_key(t->fleet->c->registry, t->pending[i].key);
}

bool trial_is_throttled(const struct trial *t, int i)
{
	return t->pending[i].throttled > 0;
}

static void withdraw_order(struct trial *t, int i)
{
	struct connected_probe *m = fleet_find(t->fleet, t->pending[i].key);

	if (!m) /* the probe was removed */
		return;
	order_log_drop(&m->orders, &t->m->id);
	fleet_wake(m);
}

static void remove_pending(struct trial *t, int i)
{
	withdraw_order(t, i);
	memmove(&t->pending[i], &t->pending[i + 1], (size_t)(t->n - i - 1) * sizeof(t->pending[0]));
	t->n--;
}

void trial_stop(struct trial *t)
{
	while (t->n > 0)
		remove_pending(t, t->n - 1);
	timer_clear(&t->repeat_timer);
	DL_DELETE(t->fleet->trials, t);
	free(t);
}

bool trial_handle_result(struct fleet *f, const struct probe *probe, const struct result *r)
{
	struct trial *t;

	DL_FOREACH (f->trials, t)
		if (id_equal(&t->m->id, &r->monitor))
			break;
	if (!t)
		return false;
	for (int i = 0; i < t->n; i++) {
		struct pending_probe *a = &t->pending[i];
		if (a->key != probe->key || a->waits)
			continue;
		delay_repeats(t, PAUSE_MS);
		if (should_repeat(t, a, r)) {
			a->throttled++;
			a->waits = true;
			withdraw_order(t, i);
			break;
		}
		remove_pending(t, i);
		t->result(t->arg, probe, r, t->n); /* may stop T */
		break;
	}
	return true;
}
