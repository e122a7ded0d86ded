// SPDX-License-Identifier: MIT
/*
 * Law: bursts cannot veto the scheduled checks. Whatever the rounds say, the confirmed state follows
 * the scheduled checks when those of all seats have agreed for two intervals, in both directions.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/confirm_pace.h"
#include "tests/prop/rng.h"
#include "tests/unit/size.h"
#include "tests/unit/watch_kit.h"

#define STEP_MS 250

enum rounds_say { OPPOSITE, THROTTLED, NOTHING, ANYTHING, ROUNDS_SAY_COUNT };

struct stage {
	struct kit k;
	struct rng rng;
	enum rounds_say rounds;
	int64_t first_round[SEATS_MAX], round_at_ms[SEATS_MAX], gap_ms;
	int rounds_done[SEATS_MAX];
};

static void say(struct stage *s, int seat, int64_t round, bool down, enum refusal refusal)
{
	struct vote vote = kit_vote(&s->k, down ? VERDICT_DOWN : VERDICT_UP);

	vote.refusal = refusal;
	watch_take(s->k.w, (uint32_t)seat + 1, round, &vote, s->k.now_ms);
}

static void say_round(struct stage *s, int seat, bool target_down)
{
	enum rounds_say what = s->rounds == ANYTHING
				       ? (enum rounds_say)rng_below(&s->rng, ROUNDS_SAY_COUNT)
				       : s->rounds;
	int64_t round = s->first_round[seat] + s->rounds_done[seat]++;

	s->round_at_ms[seat] += s->gap_ms;
	if (what == THROTTLED)
		say(s, seat, round, true, REFUSAL_RATE);
	else if (what != NOTHING)
		say(s, seat, round, what == OPPOSITE ? !target_down : target_down, REFUSAL_NONE);
}

static void take_orders(struct stage *s)
{
	for (const struct watch_action *a = s->k.actions.item;
		a < s->k.actions.item + s->k.actions.n; a++)
		for (int seat = 0; seat < s->k.w->n_voters; seat++) {
			if (a->type == WATCH_ORDER_BURST
					? a->staggered
					: a->type != WATCH_ORDER_VOTER || a->voter != seat)
				continue;
			s->first_round[seat] = a->first_round;
			s->round_at_ms[seat] = s->k.now_ms + STEP_MS;
			s->rounds_done[seat] = 0;
			s->gap_ms = a->gap_ms;
		}
	s->k.actions.n = 0;
}

static void step(struct stage *s, bool target_down)
{
	const struct watch_rule *rule = &s->k.w->rule;

	s->k.now_ms += STEP_MS;
	for (int seat = 0; seat < rule->quorum.seats; seat++) {
		if ((s->k.now_ms + seat * rule->interval_ms / rule->quorum.seats) %
				rule->interval_ms <
			STEP_MS)
			say(s, seat, 0, target_down, REFUSAL_NONE);
		if (s->first_round[seat] != 0 && s->rounds_done[seat] < rule->rounds &&
			s->k.now_ms >= s->round_at_ms[seat])
			say_round(s, seat, target_down);
	}
	watch_tick(s->k.w, s->k.now_ms, &s->k.actions);
	take_orders(s);
}

/* One interval until every seat has checked, two of agreement, and a burst that began before the last of them. */
static int64_t bound_ms(const struct watch *w)
{
	int64_t turns_ms = (int64_t)w->n_voters * 5000;

	return 3 * w->rule.interval_ms +
	       w->rule.rounds * (w->rule.gap_ms + (w->pace == PACE_TOGETHER ? 0 : turns_ms)) +
	       w->rule.timeout_ms + 2000 + 2 * STEP_MS;
}

static void play(struct stage *s, int life)
{
	static const int64_t intervals_ms[] = {2000, 10000, 60000};
	int n = 1 + rng_below(&s->rng, 5);
	struct watch_rule rule = kit_rule(n, 1 + rng_below(&s->rng, n), 1 + rng_below(&s->rng, n));

	rule.interval_ms = intervals_ms[rng_below(&s->rng, 3)];
	rule.timeout_ms = rule.interval_ms < 10000 ? rule.interval_ms : 10000;
	rule.rounds = rng_below(&s->rng, 4);
	rule.dispute_ms = rng_below(&s->rng, 2) ? 60000 : 0;
	kit_init(&s->k, &rule, n);
	for (int change = 0; change < 5; change++) {
		bool down = change % 2;
		int64_t since_ms = s->k.now_ms;

		s->rounds = rng_below(&s->rng, ROUNDS_SAY_COUNT);
		while (s->k.w->down != down || s->k.w->state == STATE_PENDING) {
			step(s, down);
			if (s->k.now_ms - since_ms > bound_ms(s->k.w))
				fail_msg(
					"life %d, change %d: rounds of kind %d still veto the scheduled checks",
					life, change, s->rounds);
		}
	}
	kit_clear(&s->k);
}

static void test_scheduled_checks_prevail(void **state)
{
	uint64_t seed = rng_seed(0, NULL);

	(void)state;
	for (int life = 0; life < test_runs(test_size(300, 5000)); life++)
		play(&(struct stage){.rng = {seed + (uint64_t)life}}, life);
}

static void test_the_first_429_is_no_vote(void **state)
{
	struct stage s = {0};

	(void)state;
	kit_start(&s.k, 3, 2, 2);
	say(&s, 0, 0, false, REFUSAL_NONE);
	say(&s, 1, 0, true, REFUSAL_RATE);
	say(&s, 2, 0, true, REFUSAL_RATE);
	assert_string_equal(kit_run(&s.k, s.k.now_ms + 20000), "");
	assert_int_equal(confirm_pace_stagger_ms(s.k.w), 60000 / 3 / 7);
	say(&s, 1, 0, true, REFUSAL_RATE);
	assert_string_equal(kit_tick(&s.k, s.k.now_ms), "burst 1+2");
	kit_tick(&s.k, s.k.now_ms + PACE_LASTS_MS);
	assert_int_equal(confirm_pace_stagger_ms(s.k.w), 0);
	kit_clear(&s.k);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_scheduled_checks_prevail),
		cmocka_unit_test(test_the_first_429_is_no_vote),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
