// SPDX-License-Identifier: MIT
#include "coordinator/fleet/trial.h"
#include "coordinator/fleet/internal.h"

#include "coordinator/core/quorum.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/* The pause after a result, which satisfies a limit of one request a second. */
#define PAUSE_MS 1100
/* A check that has no result after this time no longer delays a repetition. */
#define RESULT_MS 3000
/* A repeated check can still meet a scheduled one, so it is repeated once more. */
#define REPEATS_MAX 2

/* A probe that has no final result yet. */
struct asked {
	uint32_t key;
	int throttled; /* how many of its checks got status 429 */
	bool waits;    /* for its turn to repeat the check */
};

struct trial {
	struct fleet *fleet;
	struct monitor *m;
	char host[MONITOR_HOST_SIZE];
	trial_fn result;
	void *arg;
	struct asked pending[TRIAL_PROBES_MAX];
	int n;
	struct timer turn; /* for the next repetition */
	struct trial *prev, *next;
};

/* ---- repetitions */

/* The tests of a pipeline run side by side, and share the limit of their host. */
static bool share_target(const struct trial *a, const struct trial *b)
{
	return text_same(a->host, b->host) && text_same(a->m->organization, b->m->organization);
}

static void delay_turns(const struct trial *t, int64_t ms)
{
	struct trial *other;

	DL_FOREACH (t->fleet->trials, other)
		if (share_target(t, other))
			timer_set(&other->turn, ms);
}

static void order(struct trial *t, struct asked *a)
{
	struct connected_probe *m = fleet_member(t->fleet, a->key);

	a->waits = false;
	order_log_try(&m->orders, t->m);
	fleet_wake(m);
	delay_turns(t, RESULT_MS);
}

/* Repeats one check of the oldest trial that has the same target. */
static void turn_cb(void *arg)
{
	const struct trial *t = arg;
	struct trial *other;

	DL_FOREACH (t->fleet->trials, other)
		for (int i = 0; i < other->n && share_target(t, other); i++)
			if (other->pending[i].waits && trial_silent(other, i)) {
				order(other, &other->pending[i]);
				return;
			}
}

/* A rejected request has changed nothing, but the steps before it may have. */
static bool is_to_repeat(const struct trial *t, const struct asked *a, const struct result *r)
{
	return r->verdict == VERDICT_DOWN && refusal_of_status(r->status) == REFUSAL_RATE &&
	       a->throttled < REPEATS_MAX && (t->m->steps.n == 0 || !monitor_changes_target(t->m));
}

/* ---- a trial */

static bool has_region(const struct trial *t, const char *region)
{
	for (int i = 0; i < t->n; i++) {
		const struct probe *p = trial_silent(t, i);
		if (p && strcmp(p->region, region) == 0)
			return true;
	}
	return false;
}

static bool can_try(const struct trial *t, const struct probe *p)
{
	struct fleet_facts facts;

	if (!registry_eligible(t->fleet->c->registry, p, t->m) || has_region(t, p->region))
		return false;
	fleet_facts(t->fleet, p, &facts);
	return facts.standing == STANDING_VOTING;
}

/* Whether there is room for another one, also for this organization: none may keep all others waiting. */
static bool has_room(const struct fleet *f, const struct monitor *m)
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
	int port;

	if (!has_room(f, m))
		return NULL;
	t = mem_alloc(sizeof(*t));
	*t = (struct trial){.fleet = f, .m = m, .result = result, .arg = arg};
	monitor_destination(m, t->host, &port);
	timer_init(&t->turn, f->c->loop, turn_cb, t);
	DL_APPEND(f->trials, t);
	for (struct probe *p = NULL;
		t->n < TRIAL_PROBES_MAX && (p = registry_next_probe(f->c->registry, p));)
		if (can_try(t, p))
			t->pending[t->n++].key = p->key;
	for (int i = 0; i < t->n; i++)
		order(t, &t->pending[i]);
	return t;
}

int trial_pending(const struct trial *t)
{
	return t->n;
}

const struct probe *trial_silent(const struct trial *t, int i)
{
	return registry_probe_by_key(t->fleet->c->registry, t->pending[i].key);
}

bool trial_is_throttled(const struct trial *t, int i)
{
	return t->pending[i].throttled > 0;
}

static void withdraw(struct trial *t, int i)
{
	struct connected_probe *m = fleet_find(t->fleet, t->pending[i].key);

	if (!m) /* the probe was removed */
		return;
	order_log_drop(&m->orders, &t->m->id);
	fleet_wake(m);
}

static void drop(struct trial *t, int i)
{
	withdraw(t, i);
	memmove(&t->pending[i], &t->pending[i + 1], (size_t)(t->n - i - 1) * sizeof(t->pending[0]));
	t->n--;
}

void trial_stop(struct trial *t)
{
	while (t->n > 0)
		drop(t, t->n - 1);
	timer_clear(&t->turn);
	DL_DELETE(t->fleet->trials, t);
	free(t);
}

bool trial_take(struct fleet *f, const struct probe *probe, const struct result *r)
{
	struct trial *t;

	DL_FOREACH (f->trials, t)
		if (id_equal(&t->m->id, &r->monitor))
			break;
	if (!t)
		return false;
	for (int i = 0; i < t->n; i++) {
		struct asked *a = &t->pending[i];
		if (a->key != probe->key || a->waits)
			continue;
		delay_turns(t, PAUSE_MS);
		if (is_to_repeat(t, a, r)) {
			a->throttled++;
			a->waits = true;
			withdraw(t, i);
			break;
		}
		drop(t, i);
		t->result(t->arg, probe, r, t->n); /* may stop T */
		break;
	}
	return true;
}
