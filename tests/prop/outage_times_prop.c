// SPDX-License-Identifier: MIT
/* The times of a down alert are those of the checks, whatever delays it. Rules, delays and the failing seats are drawn. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/prop/rng.h"
#include "tests/unit/watch_kit.h"
#include "tests/unit/size.h"

#define HISTORIES   test_runs(300)
#define STEP_MS     1000
#define INTERVAL_MS 20000
#define SEATS       5
#define DELAY_MS    90000  /* the longest of each delay */
#define PHASE_MS    600000 /* longer than all delays together */

static struct rng rng;

struct history {
	struct kit k;
	int64_t phase_ms[SEATS];
	bool fails[SEATS];
	bool mass_flip;
	/* What the checks have seen. */
	bool failed[SEATS], is_over;
	int64_t began_ms, ended_ms;
	/* What the alert has said. */
	int alerts;
	int64_t started_at_ms, ended_at_ms;
};

static void check(struct history *h, int seat, int64_t round)
{
	struct watch *w = h->k.w;
	struct vote vote = kit_vote(&h->k, h->fails[seat] ? VERDICT_DOWN : VERDICT_UP);
	int failed = 0;

	if (h->is_over && h->failed[seat] && h->ended_ms == 0)
		h->ended_ms = vote.started_at_ms;
	h->failed[seat] = h->fails[seat];
	for (int i = 0; i < w->n_voters; i++)
		failed += h->failed[i];
	if (failed >= w->rule.quorum.down && h->began_ms == 0)
		h->began_ms = vote.started_at_ms;
	(void)watch_take(w, (uint32_t)seat + 1, round, &vote, h->k.now_ms);
}

static void step(struct history *h)
{
	struct watch *w = h->k.w;
	struct watch_actions actions = {0};
	int64_t now_ms = h->k.now_ms += STEP_MS;

	for (int i = 0; i < w->n_voters; i++) {
		int64_t round = -1;
		for (int r = 0; w->burst.goal != BURST_NONE && r < w->burst.rounds; r++)
			if (now_ms == w->burst.started_at_ms + STEP_MS + r * w->rule.gap_ms)
				round = w->burst.first_round + r;
		if (round >= 0 || now_ms % INTERVAL_MS == h->phase_ms[i])
			check(h, i, round >= 0 ? round : 0);
	}
	(void)watch_tick(w, now_ms, &actions);
	if (h->mass_flip && w->turning)
		watch_doubt(w, now_ms);
	for (const struct watch_action *a = actions.item; a < actions.item + actions.n; a++) {
		if (a->type == WATCH_OPEN && a->kind == ALERT_DOWN) {
			h->alerts++;
			h->started_at_ms = a->started_at_ms;
		}
		if (a->type == WATCH_CLOSE && a->kind == ALERT_DOWN)
			h->ended_at_ms = a->ended_at_ms;
	}
}

static void run(struct history *h, int64_t for_ms)
{
	for (int64_t ms = 0; ms < for_ms; ms += STEP_MS)
		step(h);
}

static int64_t maybe_delay(void)
{
	return rng_below(&rng, 2) ? rng_ms(&rng, DELAY_MS) : 0;
}

static void play(struct history *h)
{
	int n = 1 + rng_below(&rng, SEATS), q = n / 2 + 1, failing = q + rng_below(&rng, n - q + 1);
	struct watch_rule rule = kit_rule(n, q, n == 3 ? 2 : 1);

	rule.interval_ms = INTERVAL_MS;
	rule.rounds = rng_below(&rng, 4);
	rule.dispute_ms = maybe_delay();
	rule.after_ms = maybe_delay();
	rule.recovered_after_ms = maybe_delay();
	h->mass_flip = rng_below(&rng, 2);
	kit_init(&h->k, &rule, n);
	for (int i = 0; i < n; i++)
		h->phase_ms[i] = rng_ms(&rng, INTERVAL_MS / STEP_MS) * STEP_MS;
	run(h, INTERVAL_MS + maybe_delay());

	watch_block(h->k.w, rng_below(&rng, 2) ? BLOCK_PARENT : BLOCK_NONE, h->k.now_ms);
	for (int i = 0; i < failing; i++) { /* the outage may be regional at first */
		h->fails[i] = true;
		run(h, i < q ? maybe_delay() : 0);
	}
	run(h, maybe_delay());
	watch_block(h->k.w, BLOCK_NONE, h->k.now_ms);
	run(h, PHASE_MS);

	/* Seats that the quorum does not need recover early, which is not the end. */
	for (int i = q; i < failing; i++)
		h->fails[i] = false;
	run(h, 3 * INTERVAL_MS);
	memset(h->fails, 0, sizeof(h->fails));
	h->is_over = true;
	run(h, PHASE_MS);
	kit_clear(&h->k);
}

static void delays_do_not_move_the_times(void **state)
{
	(void)state;
	for (int i = 0; i < HISTORIES; i++) {
		struct history h = {0};

		play(&h);
		if (h.alerts != 1 || h.started_at_ms != h.began_ms || h.ended_at_ms != h.ended_ms)
			fail_msg("history %d: %d alerts, from %lld to %lld; expected %lld to %lld",
				i, h.alerts, (long long)h.started_at_ms, (long long)h.ended_at_ms,
				(long long)h.began_ms, (long long)h.ended_ms);
	}
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(delays_do_not_move_the_times)};

	rng.state = rng_seed(argc, argv);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
