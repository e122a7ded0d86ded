// SPDX-License-Identifier: MIT
/* Which channels have to have an alert by now, and which ones may (docs/routing.md). */
#include "tests/whole/laws.h"

#include <limits.h>

#define UNROUTED ROUTES /* the clock of the channels that need no route */

void duty_init(struct duty *d, int age_s)
{
	*d = (struct duty){.unselected_s = NEVER};
	for (int r = 0; r <= UNROUTED; r++)
		d->most_for_s[r] = age_s;
	for (int c = 0; c < CHANNELS; c++)
		d->due_s[c] = d->woken_s[c] = NEVER;
}

static enum sure both(enum sure a, enum sure b)
{
	return a < b ? a : b;
}

static enum sure matches(const struct judge *j, const struct selectors *s, int r)
{
	if (r == UNROUTED)
		return YES;
	const struct route_form *f = &route_forms[r];
	bool night = j->now_s >= NIGHT_FROM_S && j->now_s < NIGHT_TO_S;

	if (!j->world.set.route[r] || (f->only_shop && !s->shop) || (f->only_night && !night))
		return NO;
	enum sure out = both(f->only_down ? s->down : YES, f->only_critical ? s->critical : YES);
	for (int other = 0; f->fallback && other < ROUTES; other++)
		if (!route_forms[other].fallback)
			out = both(out, YES - matches(j, s, other));
	return out;
}

/* The channels that the first STEPS steps of route R have named when its clock shows CLOCK_S. */
static unsigned named_after(const struct judge *j, int r, int steps, int clock_s)
{
	unsigned to = 0;

	if (r == UNROUTED) {
		to = clock_s >= 0 ? BIT(CHANNELS) - 1 : 0;
		for (int other = 0; other < ROUTES; other++)
			to &= j->world.set.route[other] ? BIT(TO_LOG) : ~0U;
		return to;
	}
	for (int i = 0; i < steps; i++)
		if (route_forms[r].step[i].delay_s <= clock_s)
			to |= route_forms[r].step[i].to;
	return world_channels(&j->world, to, j->now_s);
}

/* The same for one bound of all CLOCKS. For people, no clock starts before the end of the delay. */
static unsigned reached(
	const struct judge *j, const struct standing *s, const int *clocks, int r, int slack_s)
{
	const unsigned people = BIT(TO_CHAT) | BIT(TO_BOSS) | BIT(TO_PAGER);
	int steps = s->first_steps ? 1 : STEPS_MAX,
	    late_s = clocks[UNROUTED] - (s->may_hurry && slack_s > 0 ? 0 : s->delay_s);

	return (named_after(j, r, steps, clocks[r] + slack_s) & ~people) |
	       (named_after(j, r, steps, (late_s < clocks[r] ? late_s : clocks[r]) + slack_s) &
		       people);
}

static void run_clocks(const struct judge *j, struct duty *d, const struct standing *s, int r)
{
	bool settled = judge_is_settled(j);

	if (matches(j, &s->owed_as, r) != YES || s->open != YES)
		d->least_for_s[r] = 0;
	else if (s->runs == YES && settled)
		d->least_for_s[r]++;
	if (matches(j, &s->due_as, r) != NO || j->now_s < j->world.started_s + SLACK_S)
		d->matched_s[r] = j->now_s;
	if (j->restored_s == j->now_s)
		d->most_for_s[r] = HISTORY_MAX_S;
	else if (s->open == NO || d->matched_s[r] < j->now_s - SLACK_S)
		d->most_for_s[r] = 0;
	else if (s->runs != NO || j->now_s < j->world.started_s + SLACK_S)
		d->most_for_s[r]++;
}

static bool may_be_unselected(const struct judge *j, const struct standing *s)
{
	for (int r = 0; r < ROUTES; r++)
		if (matches(j, &s->owed_as, r) == YES)
			return false;
	return s->due_as.down != NO;
}

void duty_step(const struct judge *j, struct duty *d, const struct standing *s)
{
	unsigned owed = 0, reminded = 0, due = 0;

	for (int r = 0; r <= UNROUTED; r++)
		run_clocks(j, d, s, r);
	for (int r = 0; r <= UNROUTED; r++) {
		if (matches(j, &s->due_as, r) != NO) {
			due |= reached(j, s, d->most_for_s, r, DELIVERY_S);
			if (r != UNROUTED && route_forms[r].no_recoveries)
				d->without_closing |= named_after(j, r, STEPS_MAX, INT_MAX);
		}
		if (matches(j, &s->owed_as, r) != YES || !s->owed || !judge_is_settled(j))
			continue;
		owed |= reached(j, s, d->least_for_s, r, 0);
		if (s->reminds && (r == UNROUTED || !route_forms[r].no_reminders))
			reminded |= reached(j, s, d->least_for_s, r, 0);
	}
	if (may_be_unselected(j, s))
		d->unselected_s = j->now_s;
	/* PagerDuty gets only the kind down. */
	owed &= s->owed_as.down == YES ? ~0U : ~BIT(TO_PAGER);
	due &= s->due_as.down != NO ? ~0U : ~BIT(TO_PAGER);
	for (int c = 0; c < CHANNELS; c++) {
		if (due & BIT(c))
			d->due_s[c] = j->now_s;
		d->owed_for_s[c] = owed & BIT(c) ? d->owed_for_s[c] + 1 : 0;
		d->reminded_for_s[c] = reminded & BIT(c) ? d->reminded_for_s[c] + 1 : 0;
	}
}
