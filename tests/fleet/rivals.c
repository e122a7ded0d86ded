// SPDX-License-Identifier: MIT
/*
 * Other ways to decide, on scheduled votes: a single probe that counts results in a row, as Gatus
 * does by default; two of three probes by their newest votes; the majority of those that have answered lately, however few these are.
 */
#include "tests/fleet/fleet.h"

#define GRACE_MS (TIMEOUT_MS + 5000) /* how long a vote outlasts its interval */
/* Results in a row that open and close the alert of the single probe. */
#define SINGLE_FAILURES  3
#define SINGLE_SUCCESSES 2

static int downs(const struct rivals *r, int seats, int64_t now_ms, int *answered)
{
	int down = 0;

	*answered = 0;
	for (int i = 0; i < seats; i++) {
		if (!r->has[i] || r->at_ms[i] + r->s->interval_ms + GRACE_MS < now_ms)
			continue;
		(*answered)++;
		down += r->down[i];
	}
	return down;
}

static bool says_down(const struct rivals *r, enum method method, int64_t now_ms)
{
	int answered;

	switch (method) {
	case SINGLE:
		return r->open[SINGLE] ? r->successes < SINGLE_SUCCESSES
				       : r->failures >= SINGLE_FAILURES;
	case TWO_OF_THREE:
		return downs(r, 3, now_ms, &answered) >= 2;
	default: {
		int down = downs(r, SEATS, now_ms, &answered);
		return answered > 0 && 2 * down > answered;
	}
	}
}

void rivals_take(struct rivals *r, int seat, bool down, int64_t now_ms,
	void (*opened)(void *arg, enum method method), void *arg)
{
	r->has[seat] = true;
	r->down[seat] = down;
	r->at_ms[seat] = now_ms;
	if (seat == 0) {
		r->failures = down ? r->failures + 1 : 0;
		r->successes = down ? 0 : r->successes + 1;
	}
	for (enum method m = SINGLE; m <= r->s->world->rivals; m++) {
		bool before = r->open[m];
		r->open[m] = says_down(r, m, now_ms);
		if (r->open[m] && !before)
			opened(arg, m);
	}
}

bool rivals_are_calm(const struct rivals *r)
{
	for (int i = 0; i < SEATS; i++)
		if (r->has[i] && r->down[i])
			return false;
	for (enum method m = SINGLE; m < METHODS; m++)
		if (r->open[m])
			return false;
	return true;
}
