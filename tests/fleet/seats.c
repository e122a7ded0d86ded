// SPDX-License-Identifier: MIT
/* Determines the voters of one monitor with core/assign.c, and excludes and replaces probes in
 * quarantine, as coordinator/verdicts/probes/quarantine.c and seating.c do. */
#include "tests/fleet/play.h"

#include <assert.h>
#include <string.h>

/* The probe whose votes do not count for this monitor. `replaced`: it has been in quarantine for so
 * long that another probe gets its seat. */
struct excluded {
	int probe;
	bool replaced;
};

/* Finds the excluded probe among N voters that were seated without regard to quarantines. */
static struct excluded excluded_of(const struct play *p, const struct quarantines *quarantines,
	const struct assigned *seats, int n, int64_t now_ms, bool *taken)
{
	struct excluded_voter d[VOTERS] = {{0}};
	struct excluded excluded = {NOBODY, false};

	for (int i = 0; i < n; i++) {
		int64_t since_ms = quarantines_since(
			quarantines, (int)seats[i].key - 1, play_organization(p->monitor));
		d[i] = (struct excluded_voter){.seat = seats[i].seat,
			.wanted = since_ms != 0,
			.since_ms = since_ms,
			.key = seats[i].key};
	}
	quarantine_choose_excluded(d, n, p->s->seats, taken);
	for (int i = 0; i < n; i++)
		if (taken[i])
			excluded = (struct excluded){(int)d[i].key - 1,
				now_ms - d[i].since_ms >= QUARANTINE_REPLACED_MS};
	return excluded;
}

static void all_probes(const struct fleet_setup *s, struct candidate c[PROBES])
{
	for (int i = 0; i < PROBES; i++)
		c[i] = (struct candidate){play_key(i), 0x9e3779b97f4a7c15U * (uint64_t)(i + 1),
			s->domain[i], .available = true};
}

void play_candidates(
	const struct play *p, const struct quarantines *quarantines, struct candidate c[PROBES])
{
	all_probes(p->s, c);
	for (int i = 0; i < PROBES; i++)
		c[i].barred = quarantines_since(quarantines, i, play_organization(p->monitor)) != 0;
}

/* Seats the voters as if no probe were in quarantine. */
static int seats_by_right(const struct play *p, struct assigned seats[VOTERS_MAX])
{
	struct candidate c[PROBES];
	struct assigned old[VOTERS];
	int n_seats;

	all_probes(p->s, c);
	for (int i = 0; i < p->w->n_voters; i++)
		old[i] = (struct assigned){
			p->voter[i].seat, play_key(p->voter[i].probe), p->voter[i].shadow};
	int n = assign_seats(monitor_hash(p->s, p->monitor), c, (size_t)p->s->probes, p->s->seats,
		1, old, p->w->n_voters, seats, &n_seats);
	assert(n == p->s->seats && n_seats == n);
	return n;
}

uint32_t seats_probes(const struct fleet_setup *s, int monitor, int n)
{
	struct assigned seats[VOTERS_MAX];
	struct candidate c[PROBES];
	uint32_t probes = 0;
	int n_seats;

	all_probes(s, c);
	assign_seats(monitor_hash(s, monitor), c, (size_t)s->probes, s->seats, 1, NULL, 0, seats,
		&n_seats);
	for (int i = 0; i < n; i++)
		probes |= 1U << (seats[i].key - 1);
	return probes;
}

static struct seated newcomer(const struct play *p, const struct assigned *a, int64_t now_ms)
{
	int64_t phase_ms = assign_phase_ms(
		monitor_hash(p->s, p->monitor), a->seat, p->s->seats, p->s->interval_ms);

	return (struct seated){
		.probe = (int)a->key - 1,
		.next_start_ms = now_ms + assign_next_in_ms(phase_ms, p->s->interval_ms, now_ms),
		.next_other_ms = -1,
		.newest = SEES_NOTHING,
		.counted_since_ms = now_ms,
		.excluded_since_ms = INT64_MAX,
	};
}

static void leave(struct play *p, const struct seated *v, int64_t now_ms)
{
	if (v->stance != STANCE_NONE)
		play_report_stance(
			p, v->probe, v->stance, STANCE_NONE, (int32_t)(now_ms / 1000 + 1));
}

/* Replaces the voters of the watch by N others. */
static void seat(struct play *p, const struct assigned *seats, int n, int64_t now_ms)
{
	struct play old = *p;
	bool stays[VOTERS] = {false};

	old.w = (struct watch *)(void *)old.room;
	watch_copy(old.w, p->w);
	watch_init(p->w, &old.w->rule, n);
	for (int i = 0; i < n; i++) {
		int before = watch_find(old.w, seats[i].key);
		p->voter[i] = before >= 0 ? old.voter[before] : newcomer(p, &seats[i], now_ms);
		p->voter[i].seat = seats[i].seat;
		p->voter[i].shadow = seats[i].shadow;
		watch_seat(p->w, i, seats[i].seat, seats[i].key);
		if (before >= 0)
			stays[before] = true;
	}
	watch_carry(p->w, old.w);
	for (int i = 0; i < n; i++) {
		enum hardship shares =
			is_inside(p->s, p->voter[i].probe) ? p->s->world->hardship : PLAIN;
		watch_place(p->w, seats[i].key, shares == ONE_PROVIDER, shares == ONE_HOST);
	}
	if (p->s->liar != NOBODY) /* its own alert stands for what it says about each monitor */
		watch_suspect(p->w, play_key(p->s->liar), SUSPECT_WRONG);
	for (int i = 0; i < old.w->n_voters; i++)
		if (!stays[i])
			leave(p, &old.voter[i], now_ms);
}

static void exclude(struct play *p, int excluded_probe, int64_t now_ms)
{
	for (int i = 0; i < p->w->n_voters; i++) {
		struct seated *v = &p->voter[i];
		bool is_excluded = v->probe == excluded_probe;
		watch_exclude(p->w, play_key(v->probe),
			!is_excluded ? EXCLUDED_NOT
			: v->shadow  ? EXCLUDED_REPLACED
				     : EXCLUDED_QUARANTINE);
		if (is_excluded == (v->counted_since_ms < 0))
			continue;
		if (!is_excluded) {
			v->counted_since_ms = v->excluded_until_ms = now_ms;
			continue;
		}
		if (v->probe == p->s->liar)
			p->notes->totals->lied_ms += now_ms - v->counted_since_ms;
		v->counted_since_ms = -1;
		v->excluded_since_ms = now_ms;
	}
}

void play_quarantine(struct play *p, const struct quarantines *quarantines, int64_t now_ms)
{
	bool taken[VOTERS_MAX];

	int n = p->n_right;
	struct excluded excluded = excluded_of(p, quarantines, p->right, n, now_ms, taken);
	if (excluded.probe == p->excluded_probe && excluded.replaced == p->replaced)
		return;
	if (play_is_calm(p))
		play_land(p, now_ms);
	p->now_ms = now_ms;
	if (excluded.replaced != p->replaced ||
		(excluded.replaced && excluded.probe != p->excluded_probe)) {
		struct assigned seats[VOTERS_MAX];
		struct candidate c[PROBES];
		n = seats_by_right(p, seats);
		excluded = excluded_of(p, quarantines, seats, n, now_ms, taken);
		for (int i = 0; i < n; i++)
			taken[i] = taken[i] && excluded.replaced;
		play_candidates(p, quarantines, c);
		n = assign_replace(monitor_hash(p->s, p->monitor), c, (size_t)p->s->probes, 1,
			taken, seats, n, p->s->seats);
		seat(p, seats, n, now_ms);
	}
	exclude(p, excluded.probe, now_ms);
	p->excluded_probe = excluded.probe;
	p->replaced = excluded.replaced;
	play_evaluate(p);
	p->evaluated_ms = now_ms + 1; /* this session is over already */
}

/* ---- beginning and end */

void play_begin(struct play *p, const struct fleet_setup *s, int monitor, struct notes *notes)
{
	struct assigned seats[VOTERS_MAX];

	*p = (struct play){.s = s,
		.monitor = monitor,
		.notes = notes,
		.rivals.s = s,
		.routing.wake_after_ms = WAKE_AFTER_MS,
		.excluded_probe = NOBODY,
		.tick_at_ms = INT64_MAX,
		.evaluated_ms = -1};
	p->w = (struct watch *)(void *)p->room;
	watch_init(p->w, &s->rule, 0);
	p->w->opinions = s->rule.opinions != OPINIONS_NONE ? &p->opinions : NULL;
	seat(p, seats, seats_by_right(p, seats), 0);
	p->n_right = p->w->n_voters;
	memcpy(p->right, seats, (size_t)p->n_right * sizeof(*seats));
	p->outage_at_ms = next_long_outage(s, monitor, 2 * s->interval_ms);
	pages_begin(p, 2 * s->interval_ms);
}

void play_end(struct play *p)
{
	int64_t end_ms = p->s->end_ms;

	judge_outages(p, end_ms);
	pages_settle(p, end_ms);
	p->now_ms = end_ms;
	for (int i = 0; i < p->w->n_voters; i++) {
		if (p->voter[i].probe != p->s->liar)
			continue;
		p->notes->totals->lies_ms += end_ms;
		if (p->voter[i].counted_since_ms >= 0)
			p->notes->totals->lied_ms += end_ms - p->voter[i].counted_since_ms;
	}
}
