// SPDX-License-Identifier: MIT
/* The law `over`: whoever was woken is told of the end neither earlier nor later than the manual's table says. */
#include "tests/whole/waking/bench.h"

#include <string.h>
#include <sys/param.h>

/*
 * A limit of the product: the first votes after a start can interrupt the outage clock if one of
 * them is a success. A first page after that takes the outage for two failures in quick succession.
 */
static bool may_be_split_by_restart(const struct target *t, const struct concern *c)
{
	return t->restarted_at_s >= t->may_fail_from_s && c->first_woken_at_s >= t->restarted_at_s;
}

/* The time for which the monitor has to be well before it is over, at least if SURELY is set, and otherwise at most. */
static int hold_s(const struct bench *b, const struct concern *c, bool surely)
{
	const struct target *t = &b->target[c->monitor];

	if (c->problem == PROBLEM_THRESHOLD)
		return surely ? 2 * bench_wait_s(b) : targets_threshold_hold_s(b, t);
	if (surely)
		return t->is_unsteady && t->failed_at_s - t->may_fail_from_s < UNBROKEN_S
			       ? bench_wait_s(b)
			       : 0;
	return t->relapsed_at_s >= t->series.from_s || may_be_split_by_restart(t, c)
		       ? bench_wait_s(b)
		       : 0;
}

static int longest_well_s(const struct bench *b, const struct concern *c)
{
	const struct target *t = &b->target[c->monitor];

	return b->now_s - (c->problem == PROBLEM_OUTAGE ? t->failed_at_s : t->crawled_at_s);
}

static bool may_be_over(const struct bench *b, const struct concern *c)
{
	struct seats real = targets_count(&b->world, b->world.finds[c->monitor]);

	return longest_well_s(b, c) >
	       MAX(real.failing == real.running, hold_s(b, c, true) - TIMEOUT_S);
}

void endings_take_hint(const struct bench *b, struct concern *c)
{
	c->is_vague |= c->is_woken && may_be_over(b, c);
}

/* A person closes the alert, which the record notes only after its effects. Or a start sends the recovery that was held back. */
static bool is_cut_short(const struct bench *b, const struct concern *c)
{
	for (const struct action *a = b->history->action; a < b->history->action + b->history->n;
		a++)
		if (a->verb == DO_CLOSE && a->object == c->monitor && a->at_s >= c->woken_at_s &&
			a->at_s <= b->now_s)
			return true;
	return b->world.started_s > c->woken_at_s &&
	       c->ready_s <= (c->receiver == PUSH ? DIGEST_S : 0);
}

/* An outage after the recovery from a ban is another failure, for which the law `again` demands its own page. */
static bool is_ban_superseded(const struct bench *b, const struct concern *c)
{
	const struct target *t = &b->target[c->monitor];

	return c->problem == PROBLEM_OUTAGE && !(c->had & IS_NO_BAN) &&
	       t->may_fail_from_s > c->woken_at_s && t->no_ban_at_s >= t->may_fail_from_s;
}

/* The end may have waited for a digest or for its receiver, while the next failure has begun. */
static bool was_delayed(const struct bench *b, const struct concern *c)
{
	int ago_s = MIN(b->now_s - c->over_at_s, b->now_s - b->refused_until_s[c->receiver]);

	return c->over_at_s > c->woken_at_s && ago_s <= (c->receiver == PUSH ? DIGEST_S : 0) + 1;
}

bool endings_may_be_merged(const struct bench *b, const struct concern *c)
{
	return c->receiver == PUSH && c->problem == PROBLEM_THRESHOLD && was_delayed(b, c);
}

void endings_take_withdrawal(const struct bench *b, struct concern *c)
{
	c->is_vague |= c->is_woken && endings_may_be_merged(b, c);
}

void endings_take(struct bench *b, struct concern *c)
{
	if (!c->is_woken)
		return;
	bench_require(b, c, LAW_OVER,
		c->is_vague || may_be_over(b, c) || was_delayed(b, c) || is_cut_short(b, c) ||
			is_ban_superseded(b, c),
		"told that it is over after %d s, not %d s", longest_well_s(b, c),
		hold_s(b, c, true));
	c->is_woken = false;
	c->was_told = true;
	c->told_at_s = MIN(b->now_s, c->over_at_s);
}

/* An incident is resolved with its last monitor, so it does not show when the failures of the others are over. */
static bool shares_incident(const struct bench *b, const struct concern *c)
{
	for (int m = 0; c->key && m < MONITORS; m++) {
		const struct concern *other = &b->concern[PAGER][m][c->problem];
		if (other != c && other->is_woken && strcmp(other->key, c->key) == 0)
			return true;
	}
	return false;
}

void endings_each_second(struct bench *b, struct concern *c)
{
	const struct target *t = &b->target[c->monitor];
	int well_s =
		MIN(c->ready_s, c->problem == PROBLEM_OUTAGE ? t->working_s : t->below_critical_s);

	if (!c->is_woken)
		return;
	if (may_be_over(b, c))
		c->over_at_s = b->now_s;
	bool is_shared = shares_incident(b, c);
	c->is_vague |= is_shared && (may_be_over(b, c) || b->now_s == b->world.started_s);
	/* After a start, the next votes take an interval. */
	if (well_s <= hold_s(b, c, false) + bench_interval_s(b) + CHECKS_S +
			      (c->receiver == PUSH ? DIGEST_S : 0))
		return;
	bench_require(b, c, LAW_OVER, is_shared || (c->is_vague && c->receiver == PUSH),
		"not told that it is over after %d s", well_s);
	c->is_woken = false;
	c->is_overdue = true;
}
