// SPDX-License-Identifier: MIT
/* What must not wake: guarantee 3, and the laws `alike`, `once`, `unassuming` and `muted`. */
#include "tests/whole/waking/bench.h"

#include <sys/param.h>

/* Whether one wake-up of the receiver of C can stand for C and for MONITOR. */
static bool groups_with(const struct bench *b, const struct concern *c, int monitor)
{
	const struct world *w = &b->world;

	return monitor == c->monitor ||
	       (world_has(w, monitor) && world_server(w, monitor) == world_server(w, c->monitor) &&
		       (c->receiver == PUSH || w->with[WITH_PER_CAUSE]));
}

/*
 * Whether the last checks before a cut-off showed an outage, and no probe can recheck it yet. Only
 * a failed page would have restarted the wait, so guarantee 3 allows the first attempt.
 */
static bool is_first_unchecked_page(const struct bench *b, const struct concern *c)
{
	return c->receiver == PAGER && !b->has_page_failed && b->now_s < b->blind_until_s &&
	       b->target[c->monitor].was_last_seen_down;
}

void pages_judge_length(struct bench *b, const struct concern *c)
{
	const struct world *w = &b->world;
	int lasted_s = 0, unmuted_s = 0, ago_s = b->now_s - b->target[c->monitor].series.until_s;

	for (int m = 0; m < MONITORS; m++) {
		const struct target *t = &b->target[m];
		if (!groups_with(b, c, m) || t->series.calm_s > CHECKS_S + DIGEST_S)
			continue;
		lasted_s = MAX(lasted_s, t->series.until_s - t->series.from_s);
		unmuted_s = MAX(unmuted_s, t->unmuted.until_s - t->unmuted.from_s);
	}
	bench_require(
		b, c, LAW_BRIEF, lasted_s >= bench_wait_s(b), "an outage of %d s wakes", lasted_s);
	if (lasted_s >= bench_wait_s(b))
		bench_require(b, c, LAW_MUTED, unmuted_s >= bench_wait_s(b),
			"an outage of %d s wakes after a muted one", unmuted_s);
	/* A first wait below a minute can end before the probes have reconnected. */
	bench_require(b, c, LAW_BRIEF,
		b->now_s >= b->cut_off_until_s || (bench_wait_s(b) < 60 && !b->has_page_failed) ||
			targets_traits(w, w->finds[c->monitor]) || is_first_unchecked_page(b, c) ||
			b->target[c->monitor].seen_at_s > b->blind_until_s - RETURN_S,
		"the return of the coordinator's network wakes for a working target");
	bench_require(b, c, LAW_BRIEF,
		b->now_s > b->refused_until_s[c->receiver] || b->now_s < b->stopped_until_s ||
			ago_s <= INTERVAL_S + CHECKS_S,
		"a retry wakes %d s after the recovery", ago_s);
}

/* Whether an unsteady failure has become an unbroken outage, if that began at FROM_S. */
static bool is_unbroken(const struct bench *b, const struct concern *c, int from_s)
{
	int relapsed_at_s = b->target[c->monitor].relapsed_at_s;
	bool was_unsteady = relapsed_at_s >= from_s || (c->is_woken && c->woken_at_s < from_s);
	int wait_s =
		c->knows_total || b->now_s >= from_s + UNBROKEN_S ? UNBROKEN_S : bench_wait_s(b);

	return was_unsteady && b->now_s >= from_s + wait_s &&
	       c->woken_at_s < MAX(from_s, relapsed_at_s) + wait_s;
}

static bool may_be_worse(const struct bench *b, const struct concern *c)
{
	const struct target *t = &b->target[c->monitor];

	return c->problem == PROBLEM_OUTAGE &&
	       (t->had & (c->is_woken ? c->lacked : t->lacked) ||
		       is_unbroken(b, c, t->may_fail_from_s) ||
		       (t->partly_at_s > t->may_fail_from_s && is_unbroken(b, c, t->partly_at_s)) ||
		       is_unbroken(b, c, t->may_be_down_from_s));
}

static void judge_outage(struct bench *b, const struct concern *c)
{
	const struct target *t = &b->target[c->monitor];

	pages_judge_length(b, c);
	bench_require(b, c, LAW_ALIKE,
		!b->world.with[WITH_BANS_TO_CHAT] ||
			MAX(t->no_ban_at_s, t->partly_banned_at_s) >= t->may_fail_from_s,
		"a ban wakes, although it is routed to the chat");
	if (may_be_worse(b, c))
		return;
	bench_require(b, c, LAW_ALIKE, !t->is_covered, "an acknowledged outage wakes");
	bench_require(b, c, LAW_ALIKE, !c->was_left_out,
		"an outage wakes apart from the rest of its server");
}

void pages_judge(struct bench *b, const struct concern *c, bool is_reminder)
{
	const struct target *t = &b->target[c->monitor];
	int ago_s = b->now_s - c->woken_at_s;

	bench_require(b, c, LAW_MUTED, !bench_is_muted(b, c->monitor), "a muted monitor wakes");
	if (is_reminder && c->is_woken) {
		bench_require(b, c, LAW_ONCE,
			b->world.with[WITH_REMINDERS] && !t->is_covered &&
				(c->problem == PROBLEM_OUTAGE
						? t->working_s
						: t->below_critical_s) < CONFIRM_S + DIGEST_S,
			"a reminder wakes for a failure that is acknowledged or has stopped");
		return;
	}
	if (c->problem == PROBLEM_OUTAGE)
		judge_outage(b, c);
	else
		bench_require(b, c, LAW_BRIEF, t->may_crawl_s >= bench_wait_s(b),
			"a threshold wakes after %d s", t->may_crawl_s);
	bench_require(b, c, c->is_resolved_by_hand ? LAW_UNASSUMING : LAW_ONCE,
		!c->is_woken || c->is_vague || c->is_half_replaced || may_be_worse(b, c) ||
			endings_may_be_merged(b, c),
		"woken again after %d s, although it is neither over nor worse", ago_s);
}

/* An alert that has paged because no seat voted keeps that incident until the quorum returns. */
static bool has_own_incident(const struct bench *b, const struct concern *c)
{
	return c->no_votes_paged_s > b->quorum_at_s;
}

/* An outage of the same server that all seats show belongs to this wake-up, unless a setting holds it back. */
static void note_neighbors(struct bench *b, const struct concern *c, bool is_first)
{
	for (int m = 0; m < MONITORS; m++) {
		const struct target *t = &b->target[m];
		struct concern *other = &b->concern[c->receiver][m][PROBLEM_OUTAGE];
		if (!groups_with(b, c, m))
			continue;
		other->alarmed_at_s = b->now_s;
		other->may_know_total |=
			b->now_s - t->may_be_down_from_s + (other != c ? CHECKS_S : 0) >=
			bench_wait_s(b);
		other->was_left_out |=
			is_first && !other->is_woken && !has_own_incident(b, c) &&
			!has_own_incident(b, other) && MIN(t->failing_s, c->ready_s) >= CONFIRM_S &&
			b->now_s - b->world.set.monitor[m].muted_until_s >= CONFIRM_S;
	}
}

/* Whether a page for C comes together with one for another monitor of its server. */
static bool joins_neighbor(const struct bench *b, const struct concern *c)
{
	for (int m = 0; m < MONITORS; m++)
		if (m != c->monitor &&
			world_server(&b->world, m) == world_server(&b->world, c->monitor) &&
			b->concern[PAGER][m][PROBLEM_OUTAGE].woken_at_s >= b->now_s - TIMEOUT_S)
			return true;
	return false;
}

/*
 * Whether a loud digest has included the outage of C before its own wait was over. The incident has
 * then begun with that digest, and not with a page for a total outage.
 */
static bool was_included_in_push(const struct bench *b, const struct concern *c)
{
	const struct concern *push = &b->concern[PUSH][c->monitor][c->problem];

	return push->is_woken && push->was_included;
}

void pages_note(struct bench *b, struct concern *c)
{
	const struct target *t = &b->target[c->monitor];
	bool is_first = !c->is_woken || c->is_vague;

	c->may_know_total &= c->is_woken;
	if (is_first) {
		c->knows_total = c->was_included = false;
		c->first_woken_at_s = b->now_s;
		c->lacked = t->lacked;
		c->had = 0;
	} else {
		c->lacked &= ~targets_traits(&b->world, t->found);
	}
	c->had |= t->had | targets_traits(&b->world, t->found) | IS_OUTAGE;
	/* A page that has waited for its receiver or a digest was decided earlier, and so is one that joins another. */
	c->knows_total |= c->receiver == PAGER && !(is_first && was_included_in_push(b, c)) &&
			  MIN(MIN(t->failing_s, c->ready_s), b->now_s - t->banned_at_s) >
				  bench_wait_s(b) + (joins_neighbor(b, c) ? TIMEOUT_S : 0);
	c->woken_at_s = b->now_s;
	c->reminded_s = 0;
	c->is_woken = true;
	c->is_half_replaced = false;
	c->is_vague = c->is_overdue = c->was_left_out = c->is_resolved_by_hand = false;
	if (c->problem == PROBLEM_OUTAGE)
		note_neighbors(b, c, is_first);
}
