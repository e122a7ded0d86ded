// SPDX-License-Identifier: MIT
/*
 * Silence ends no outage: for every number of seats up to eight, every q, and every mixture of seats
 * that go on speaking and seats that fall silent while a down alert is open. No dice: all of them.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/unit/watch_kit.h"
#include "tests/unit/size.h"

#define SEATS       8
#define INTERVAL_MS 600000
#define HOUR        6 /* intervals */

/* What every seat says; '-': nothing. */
struct story {
	struct kit k;
	char letters[SEATS + 1];
	int n;
};

/* Whoever speaks answers the rounds of a burst, too; the others are waited for. */
static void answer_burst(struct story *s)
{
	int64_t first = s->k.w->burst.first_round;

	if (s->k.w->burst.goal == BURST_NONE)
		return;
	kit_rounds(&s->k, first, s->letters);
	kit_run(&s->k, s->k.now_ms + 13000);
	assert_int_equal(s->k.w->burst.goal, BURST_NONE);
}

/* Each seat has its turn once an interval. */
static void live(struct story *s, int intervals)
{
	for (int i = 0; i < intervals * s->n; i++) {
		char letter = s->letters[i % s->n];
		kit_run(&s->k, s->k.now_ms + INTERVAL_MS / s->n);
		if (letter != '-')
			kit_says(&s->k, (uint32_t)(i % s->n) + 1, 0, letter);
		answer_burst(s);
	}
}

static int count(const struct story *s, char letter)
{
	int n = 0;

	for (int i = 0; i < s->n; i++)
		n += s->letters[i] == letter;
	return n;
}

static void turn(struct story *s, char from, char to, int most)
{
	for (int i = 0; i < s->n && most > 0; i++)
		if (s->letters[i] == from) {
			s->letters[i] = to;
			most--;
		}
}

static bool is_open(const struct story *s)
{
	return s->k.w->slot[ALERT_DOWN].open;
}

/* DOWN seats see it down; then LOST of them, and LOST_UP of the others, fall silent. */
static void tell(const struct quorum_rule *quorum, int rounds, int down, int lost, int lost_up)
{
	struct watch_rule rule = kit_rule(quorum->seats, quorum->down, quorum->up);
	struct story s = {.n = quorum->seats};

	rule.interval_ms = INTERVAL_MS;
	rule.rounds = rounds;
	kit_init(&s.k, &rule, s.n);
	memset(s.letters, 'U', (size_t)s.n);
	turn(&s, 'U', 'D', down);
	live(&s, 2);
	assert_true(is_open(&s));

	turn(&s, 'D', '-', lost);
	turn(&s, 'U', '-', lost_up);
	live(&s, 2);
	assert_true(is_open(&s));

	turn(&s, 'D', 'U', s.n);
	live(&s, 2);
	int up = count(&s, 'U');
	bool recovers = up >= quorum->up && lost < quorum->down;
	assert_int_equal(is_open(&s), !recovers);
	assert_int_equal(s.k.w->state == STATE_UP, recovers);

	/* few seats are enough for an alert: as many end it at last, whoever stays silent */
	live(&s, HOUR);
	assert_int_equal(
		is_open(&s), up < quorum->up || (lost >= quorum->down && up < quorum->down));
	kit_clear(&s.k);
}

static void tell_all(const struct quorum_rule *quorum, int rounds)
{
	for (int down = quorum->down; down <= quorum->seats; down++)
		for (int lost = 0; lost <= down; lost++)
			for (int lost_up = 0; lost_up <= quorum->seats - down; lost_up++)
				tell(quorum, rounds, down, lost, lost_up);
}

static void each_rule(int rounds)
{
	struct quorum_policy automatic = {0};

	for (int n = 1; n <= test_small(5, SEATS); n++)
		for (int q = 1; q <= n; q++) {
			struct quorum_rule rule;
			assert_int_equal(quorum_resolve(&automatic, n, &rule), 0);
			rule.down = q;
			tell_all(&rule, rounds);
		}
}

static void test_silence_ends_no_outage(void **state)
{
	(void)state;
	each_rule(2);
}

static void test_nor_without_bursts(void **state)
{
	(void)state;
	each_rule(0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_silence_ends_no_outage),
		cmocka_unit_test(test_nor_without_bursts),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
