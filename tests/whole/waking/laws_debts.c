// SPDX-License-Identifier: MIT
/* What must wake: guarantees 1, 2 and 4, and the laws `again` and `unassuming`. */
#include "tests/whole/waking/bench.h"

#include <sys/param.h>

#define SHARED_S   900
#define WAVERING_S 600 /* within which a wavering threshold pages */

static bool is_outage(const struct world *w, const enum finding *findings, enum law law)
{
	struct seats s = targets_count(w, findings);

	return s.failing >= (law == LAW_TOTAL ? MAX(s.running, 1) : world_seats(w, EXTENT_MOST));
}

int guarantees_bound_s(const struct world *w, int monitor, enum law law)
{
	int interval_s = w->given[GIVEN_INTERVAL_S], wait_s = w->given[GIVEN_WAKE_AFTER_S];

	if (law == LAW_MAJORITY)
		wait_s = MAX(4 * wait_s, targets_count(w, w->finds[monitor]).shared ? SHARED_S : 0);
	return wait_s + interval_s + CHECKS_S;
}

/* A ban is seen by all running seats. */
static bool is_routed_away(const struct bench *b, int monitor)
{
	const struct target *t = &b->target[monitor];

	return b->world.with[WITH_BANS_TO_CHAT] && t->all_banned_at_s >= t->may_fail_from_s &&
	       targets_count(&b->world, b->world.finds[monitor]).banned > 0;
}

/* An incident may be acknowledged in PagerDuty, so it covers no more than an acknowledgement does. */
static bool needs_no_page(const struct bench *b, const struct concern *c)
{
	const enum finding *real = b->world.finds[c->monitor];
	bool ban = targets_count(&b->world, real).banned > 0;
	unsigned traits = targets_traits(&b->world, real) & (ban ? ~(unsigned)IS_NO_BAN : ~0U),
		 covered = b->target[c->monitor].acknowledged | (c->is_woken ? c->had : 0);

	return is_routed_away(b, c->monitor) || (covered && !(traits & ~covered));
}

void debts_settle(const struct bench *b, struct concern *c)
{
	if (needs_no_page(b, c))
		c->total = c->majority = (struct debt){0};
}

/* A loud push begins a digest period, for which the next one waits. */
static bool can_wake(const struct bench *b, const struct concern *c)
{
	return c->ready_s > 0 &&
	       (c->receiver != PUSH || b->now_s > b->pushed_at_s + DIGEST_S + TIMEOUT_S);
}

/* The same missing page breaks another law, depending on what has preceded it. */
static enum law law_of_debt(const struct bench *b, const struct concern *c, enum law guarantee)
{
	if (b->target[c->monitor].is_hindered)
		return LAW_UNHINDERED;
	return c->is_woken || c->is_overdue ? LAW_UNASSUMING : c->was_told ? LAW_AGAIN : guarantee;
}

static void demand_page(struct bench *b, const struct concern *c, struct debt *d, enum law law)
{
	const struct world *w = &b->world;
	bool real = is_outage(w, w->finds[c->monitor], law),
	     seen = is_outage(w, b->target[c->monitor].found, law);
	bool ended = law == LAW_TOTAL ? !real : d->waited_s < 0;

	if (ended || (d->seen_s < CONFIRM_S && (!bench_is_watching(b) || !real)) ||
		needs_no_page(b, c)) {
		*d = (struct debt){0};
		return;
	}
	d->bound_s = MAX(d->bound_s, real ? guarantees_bound_s(w, c->monitor, law) : 0);
	d->seen_s += seen;
	d->steady_s = real && (seen || !d->seen_s) && !bench_is_muted(b, c->monitor)
			      ? d->steady_s + 1
			      : 0;
	/* A second of recovery postpones the page by three: by itself, and by two that it takes back. */
	bool pauses = law == LAW_MAJORITY && d->seen_s && !seen;
	d->has_paused |= pauses;
	/* A sample does not replace a vote from the recovery. */
	bool awaits_vote = d->has_paused && !is_outage(w, b->target[c->monitor].voted, law);
	if (pauses)
		d->waited_s -= 2;
	else if (!awaits_vote && bench_is_watching(b) &&
		 b->now_s >= b->refused_until_s[c->receiver])
		d->waited_s++;
	if (d->steady_s > CHECKS_S && can_wake(b, c))
		bench_require(b, c, law_of_debt(b, c, law), d->waited_s <= d->bound_s,
			law == LAW_TOTAL ? "all seats fail, and nobody is woken within %d s"
					 : "most seats fail, and nobody is woken within %d s",
			d->bound_s);
}

static int relapse_wait_s(const struct bench *b, const struct concern *c)
{
	const struct target *t = &b->target[c->monitor];

	if (c->may_know_total || t->banned_at_s >= t->may_fail_from_s)
		return UNBROKEN_S;
	return MIN(MAX(bench_wait_s(b), MAX(bench_interval_s(b), INTERVAL_S) * 7 / 6), UNBROKEN_S);
}

/* She may have gone back to sleep when the site worked again, or have resolved the incident. */
static void demand_repetition(struct bench *b, struct concern *c)
{
	const struct target *t = &b->target[c->monitor];
	int lasted_s = is_routed_away(b, c->monitor) ? 0 : MIN(t->failing_s, c->ready_s);
	/* Reminders belong to an alert, so their period begins anew when a down alert replaces a flapping one. */
	int periods = t->failures > 3 ? 2 : 1;

	c->reminded_s = lasted_s > 0 ? c->reminded_s + 1 : 0;
	if (!c->is_woken || lasted_s == 0 || !can_wake(b, c))
		return;
	/* A limit of the product: only a quorum shows that a partial outage has become total. */
	int total_s = MIN(lasted_s, b->now_s - t->undecided_at_s);
	if (MIN(t->recovered_at_s, t->may_be_down_from_s) >
		MAX(c->alarmed_at_s, t->acknowledged_at_s))
		bench_require(b, c, LAW_UNASSUMING, total_s <= relapse_wait_s(b, c) + CHECKS_S,
			"an unsteady failure has become an unbroken outage, and nobody is woken");
	if (b->world.with[WITH_REMINDERS] &&
		t->acknowledged_at_s < MIN(c->first_woken_at_s, t->may_fail_from_s))
		bench_require(b, c, LAW_UNASSUMING, c->reminded_s <= periods * REMIND_S + CHECKS_S,
			"no reminder repeats the page");
}

/*
 * An outage suspends a threshold, whose wait then begins again. An acknowledgement covers it until
 * it is over.
 */
static void demand_threshold(struct bench *b, const struct concern *c)
{
	const struct target *t = &b->target[c->monitor];
	int free_s = MIN(c->ready_s, b->now_s - t->may_be_down_at_s);

	if (c->is_woken || !can_wake(b, c) ||
		t->acknowledged_at_s > MAX(c->told_at_s, t->relieved_at_s) ||
		(c->receiver == PAGER && b->world.with[WITH_ONLY_DOWN]))
		return;
	bench_require(b, c, c->was_told ? LAW_AGAIN : LAW_TOTAL,
		MIN(t->crawling_s, free_s) <= guarantees_bound_s(&b->world, c->monitor, LAW_TOTAL),
		"a critical threshold wakes nobody");
	if (bench_wait_s(b) > WAKE_AFTER_S || bench_interval_s(b) > INTERVAL_S)
		return;
	/* With a shorter wait, each dip can end the incident, and it takes damping to join the waves. */
	int bound_s = WAVERING_S + (bench_wait_s(b) < WAKE_AFTER_S ? CHECKS_S : 0);
	int unknown_s = b->now_s - MAX(c->told_at_s, t->acknowledged_at_s);
	bench_require(b, c, LAW_TOTAL, MIN(MIN(t->wavering_s, free_s), unknown_s) <= bound_s,
		"a threshold that is critical for half of the time wakes nobody");
}

void debts_each_second(struct bench *b, struct concern *c)
{
	if (c->problem == PROBLEM_THRESHOLD) {
		demand_threshold(b, c);
		return;
	}
	demand_page(b, c, &c->total, LAW_TOTAL);
	demand_page(b, c, &c->majority, LAW_MAJORITY);
	demand_repetition(b, c);
}
