// SPDX-License-Identifier: MIT
/*
 * The quarantine of probes, with one session each second of virtual time, as in
 * coordinator/verdicts/probes/quarantine.c. core/probes/quarantine.c makes the decisions. Sessions without new
 * evidence in which no time runs out are skipped, since they would change nothing.
 */
#include "tests/fleet/fleet.h"

#include <stdlib.h>
#include <string.h>

void quarantines_init(struct quarantines *c, int64_t interval_ms)
{
	*c = (struct quarantines){.ripe = INT32_MAX};
	c->interval_ms = interval_ms;
	for (int p = 0; p < PROBES; p++)
		for (int o = 0; o < ORGANIZATIONS; o++)
			c->cases[p][o].organization = (uint64_t)o + 1;
}

int64_t quarantines_since(const struct quarantines *c, int probe, int organization)
{
	int64_t everywhere_ms = c->history[probe].since_ms;
	int64_t own_ms = c->cases[probe][organization].own_since_ms;

	return everywhere_ms == 0 || (own_ms != 0 && own_ms < everywhere_ms) ? own_ms
									     : everywhere_ms;
}

/* ---- changes that need only time */

static int32_t turns_at(const struct quarantines *c, const struct lasting *l)
{
	int rounds = l->on ? QUARANTINE_RELEASE_ROUNDS : QUARANTINE_ROUNDS;

	return l->opposite_since_ms == 0
		       ? INT32_MAX
		       : (int32_t)((l->opposite_since_ms + rounds * c->interval_ms + 999) / 1000);
}

static int32_t case_due(const struct quarantines *c, const struct organization_case *one)
{
	int32_t disputes = turns_at(c, &one->disputes), wide = turns_at(c, &one->wide);

	return disputes < wide ? disputes : wide;
}

/* The next session in which a quarantine is old enough for other probes to get the seats. */
static int32_t next_ripe(const struct quarantines *c)
{
	int32_t next = INT32_MAX;

	for (int p = 0; p < PROBES; p++)
		for (int o = 0; o < ORGANIZATIONS; o++) {
			int64_t since_ms = quarantines_since(c, p, o);
			int32_t at = (int32_t)((since_ms + QUARANTINE_REPLACED_MS) / 1000);
			if (since_ms != 0 && at > c->session && at < next)
				next = at;
		}
	return next;
}

int32_t quarantines_due(const struct quarantines *c)
{
	int32_t due = c->ripe;

	for (int p = 0; c->turning > 0 && p < PROBES; p++)
		for (int o = 0; o < ORGANIZATIONS; o++) {
			int32_t at = case_due(c, &c->cases[p][o]);
			if (at > c->session && at < due)
				due = at;
		}
	return due;
}

/* ---- one session */

static bool follow(struct quarantines *c, int probe, int organization)
{
	struct organization_case *one = &c->cases[probe][organization];
	bool was_turning = case_due(c, one) != INT32_MAX;
	int64_t was_ms = one->own_since_ms;
	struct organization_tally found = {
		.organization = (uint64_t)organization + 1,
		.networks = c->networks[probe][organization],
		.against = c->against[probe][organization],
		/* In this world no two organizations share a network. */
		.network = (uint64_t)organization + 1,
		.interval_ms = c->interval_ms,
	};

	if (found.networks == 0)
		return false;
	quarantine_update_case(one, &found, c->session * INT64_C(1000));
	c->turning += (case_due(c, one) != INT32_MAX) - was_turning;
	return was_ms != one->own_since_ms;
}

static bool update_everywhere(struct quarantines *c, int probe)
{
	struct history *h = &c->history[probe];
	int64_t now_ms = c->session * INT64_C(1000);
	int organizations = 0;

	for (int o = 0; o < ORGANIZATIONS; o++)
		organizations += c->networks[probe][o] > 0;
	bool everywhere =
		quarantine_applies_everywhere(c->cases[probe], ORGANIZATIONS, organizations);
	if (everywhere == (h->since_ms != 0))
		return false;
	if (everywhere) {
		h->times++;
		h->first_ms = h->first_ms ? h->first_ms : now_ms;
	} else {
		h->lasted_ms += now_ms - h->since_ms;
	}
	h->since_ms = everywhere ? now_ms : 0;
	return true;
}

/* Updates the cases in one session. TOUCHED has, for each probe, a bit for each organization with
 * new evidence. */
static bool judge(struct quarantines *c, const uint32_t touched[PROBES])
{
	bool changed = false;

	for (int p = 0; p < PROBES; p++) {
		bool any = touched[p] != 0;
		for (int o = 0; o < ORGANIZATIONS; o++) {
			bool due = c->turning > 0 && case_due(c, &c->cases[p][o]) <= c->session;
			any |= due;
			if (due || (touched[p] >> o & 1))
				changed |= follow(c, p, o);
		}
		changed |= any && update_everywhere(c, p);
	}
	return changed;
}

/* ---- many sessions */

/* An entry in the list of one session's evidence. */
struct listed {
	const struct evidence *e;
	int next; /* index of the next entry; -1: none */
};

static void hear(struct quarantines *c, const struct evidence *e, uint32_t touched[PROBES])
{
	c->networks[e->probe][e->organization] =
		(int16_t)(c->networks[e->probe][e->organization] + e->networks);
	c->against[e->probe][e->organization] =
		(int16_t)(c->against[e->probe][e->organization] + e->against);
	touched[e->probe] |= 1U << e->organization;
}

bool quarantines_run(struct quarantines *c, int32_t until, struct evidence *const *evidence,
	const int *n_evidence, int n)
{
	int32_t from = c->session + 1, due = quarantines_due(c);
	int total = 0, used = 0;
	bool changed = false;

	for (int i = 0; i < n; i++)
		total += n_evidence[i];
	int *first = malloc((size_t)(until - from + 1) * sizeof(*first));
	struct listed *list = malloc((size_t)(total + 1) * sizeof(*list));
	if (!first || !list)
		abort();
	memset(first, 0xff, (size_t)(until - from + 1) * sizeof(*first));
	for (int i = 0; i < n; i++)
		for (int k = 0; k < n_evidence[i]; k++) {
			int *at = &first[evidence[i][k].session - from];
			list[used] = (struct listed){&evidence[i][k], *at};
			*at = used++;
		}
	for (int32_t session = from; session <= until && !changed; session++) {
		uint32_t touched[PROBES] = {0};
		c->session = session;
		if (first[session - from] < 0 && session < due)
			continue;
		for (int k = first[session - from]; k >= 0; k = list[k].next)
			hear(c, list[k].e, touched);
		changed = judge(c, touched) || session >= c->ripe;
		if (changed)
			c->ripe = next_ripe(c);
		due = quarantines_due(c);
	}
	free(first);
	free(list);
	return changed;
}
