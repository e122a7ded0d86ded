// SPDX-License-Identifier: MIT
/*
 * For each decision there is one best vote: a seat that changes to it helps with every unmet
 * condition, and no other vote helps more. So a struct turn only has to say how many seats change
 * from each other vote. The functions below compute that from these numbers, where q and u are the
 * quorums for down and up:
 *
 *   excess_down  seats that must stop voting down, for down < q
 *   works        seats by which up + warning must change, to cross u
 *   bad          seats by which down + warning must change, to cross q
 */
#include "coordinator/core/views/outlook.h"

#include <assert.h>

const char *const answer_names[] = {"down", "up", "warning", "silent", NULL};

static int at_least_zero(int n)
{
	return n > 0 ? n : 0;
}

static int max_int(int a, int b)
{
	return a > b ? a : b;
}

static int min_int(int a, int b)
{
	return a < b ? a : b;
}

/* Adds up to N seats that now vote FROM to T. Returns how many of the N are still missing. */
static int move_seats(struct turn *t, const int now[ANSWER_COUNT], enum answer from, int n)
{
	int taken = min_int(n, now[from] - t->from[from]);

	t->from[from] += taken;
	return n - taken;
}

static void to_down(const struct quorum_rule *rule, const int now[ANSWER_COUNT], struct turn *t)
{
	int missing = rule->down - now[ANSWER_DOWN];

	missing = move_seats(t, now, ANSWER_UP, missing);
	missing = move_seats(t, now, ANSWER_WARNING, missing);
	missing = move_seats(t, now, ANSWER_SILENT, missing);
	assert(missing == 0);
	t->whoever = true;
}

/*
 * UP needs down < q, down + warning < q, and up + warning >= u. Changing a down seat to up helps
 * with all three.
 */
static void to_up(const struct quorum_rule *rule, const int now[ANSWER_COUNT], struct turn *t)
{
	int bad = at_least_zero(now[ANSWER_WARNING] + now[ANSWER_DOWN] - rule->down + 1);
	int works = at_least_zero(rule->up - now[ANSWER_UP] - now[ANSWER_WARNING]);
	int down = min_int(now[ANSWER_DOWN], max_int(bad, works));

	t->whoever = bad == 0; /* any seat that does not say up will do, silent or not */
	t->from[ANSWER_DOWN] = down;
	t->from[ANSWER_WARNING] = at_least_zero(bad - down);
	t->from[ANSWER_SILENT] = at_least_zero(works - down);
}

/*
 * DEGRADED needs up + warning >= u and down + warning >= q. Changing a silent seat to warning
 * raises both sums, a down seat only the first, and an up seat only the second.
 */
static void to_degraded(const struct quorum_rule *rule, const int now[ANSWER_COUNT], struct turn *t)
{
	int excess_down = at_least_zero(now[ANSWER_DOWN] - rule->down + 1);
	int works = at_least_zero(rule->up - now[ANSWER_UP] - now[ANSWER_WARNING]);
	int bad = at_least_zero(rule->down - now[ANSWER_WARNING] - now[ANSWER_DOWN]);

	if (excess_down > 0) {
		t->from[ANSWER_DOWN] = min_int(now[ANSWER_DOWN], max_int(excess_down, works));
		t->from[ANSWER_SILENT] = at_least_zero(works - t->from[ANSWER_DOWN]);
		return;
	}
	t->from[ANSWER_SILENT] = min_int(now[ANSWER_SILENT], works);
	t->from[ANSWER_DOWN] = works - t->from[ANSWER_SILENT];
	bad = at_least_zero(bad - t->from[ANSWER_SILENT]);
	bad = move_seats(t, now, ANSWER_UP, bad);
	bad = move_seats(t, now, ANSWER_SILENT, bad);
	assert(bad == 0);
}

static void to_undetermined(
	const struct quorum_rule *rule, const int now[ANSWER_COUNT], struct turn *t)
{
	int works = at_least_zero(now[ANSWER_UP] + now[ANSWER_WARNING] - rule->up + 1);

	t->from[ANSWER_DOWN] = at_least_zero(now[ANSWER_DOWN] - rule->down + 1);
	works = move_seats(t, now, ANSWER_UP, works);
	works = move_seats(t, now, ANSWER_WARNING, works);
	assert(works == 0);
}

/* If two decisions need the same number of seats, the one that matters more to people comes
 * first. */
static const struct {
	enum decision to;
	enum answer answer;
	void (*fill)(
		const struct quorum_rule *rule, const int now[ANSWER_COUNT], struct turn *turn);
} transitions[] = {
	{DECISION_DOWN, ANSWER_DOWN, to_down},
	{DECISION_UP, ANSWER_UP, to_up},
	{DECISION_UNDETERMINED, ANSWER_SILENT, to_undetermined},
	{DECISION_DEGRADED, ANSWER_WARNING, to_degraded},
};

static void insert_sorted(struct turn *turns, int n, const struct turn *turn)
{
	int i = n;

	for (; i > 0 && turns[i - 1].seats > turn->seats; i--)
		turns[i] = turns[i - 1];
	turns[i] = *turn;
}

int outlook_find_changes(
	const struct quorum_rule *rule, const struct tally *tally, struct turn turns[TURNS_MAX])
{
	const int now[ANSWER_COUNT] = {
		tally->down, tally->up, tally->warning, tally->split + tally->absent};
	enum decision decision = quorum_decide(rule, tally);
	int n = 0;

	for (size_t i = 0; i < sizeof(transitions) / sizeof(*transitions); i++) {
		struct turn turn = {.to = transitions[i].to, .answer = transitions[i].answer};
		if (turn.to == decision)
			continue;
		transitions[i].fill(rule, now, &turn);
		for (int a = 0; a < ANSWER_COUNT; a++)
			turn.seats += turn.from[a];
		insert_sorted(turns, n++, &turn);
	}
	return n;
}
