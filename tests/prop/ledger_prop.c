// SPDX-License-Identifier: MIT
/*
 * Law: the times in each state are those that one gets by writing the state of every single second into a table, span after span.
 * Histories are random, with gaps, with outages that begin before they are noticed, and with clocks that are set back; the months have
 * the lengths that they have in zones whose clocks change.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/availability/ledger.h"
#include "quorate/attr.h"
#include "tests/prop/rng.h"

#include <string.h>

#define SPANS_MAX 60

static struct rng rng;

/* Spans that mostly follow each other, from a while before FROM_S to a while after TO_S. */
static size_t make_history(struct span *span, int64_t from_s, int64_t to_s)
{
	int64_t length_s = to_s - from_s, at_s = from_s - rng_ms(&rng, length_s / 4 + 1);
	size_t n = (size_t)rng_below(&rng, SPANS_MAX);

	for (size_t i = 0; i < n; i++) {
		if (rng_below(&rng, 5) == 0)
			at_s += rng_ms(&rng, length_s / 10 + 1); /* nobody watched */
		if (rng_below(&rng, 3) == 0)
			at_s -= rng_ms(&rng, 8); /* it began earlier */
		if (rng_below(&rng, 15) == 0)
			at_s -= rng_ms(&rng, length_s / 2 + 1); /* the clock was set back */
		span[i] = (struct span){.from_s = at_s,
			.to_s = at_s + rng_ms(&rng, length_s / 8 + 2),
			.state = (enum ledger_state)(1 + rng_below(&rng, LEDGER_STATE_COUNT - 1))};
		at_s = span[i].to_s;
	}
	return n;
}

static void count_seconds(
	const struct span *span, size_t n, int64_t from_s, int64_t to_s, int64_t *out)
{
	size_t length = (size_t)(to_s - from_s);
	unsigned char *table = calloc(length + 1, 1);

	assert_non_null(table);
	for (size_t i = 0; i < n; i++)
		for (int64_t s = span[i].from_s; s < span[i].to_s; s++)
			if (s >= from_s && s < to_s)
				table[s - from_s] = (unsigned char)span[i].state;
	for (size_t s = 0; s < length; s++)
		out[table[s]]++;
	free(table);
}

static void check(int64_t from_s, int64_t to_s)
{
	struct span written[SPANS_MAX] = {{0}}, resolved[2 * SPANS_MAX];
	int64_t expected[LEDGER_STATE_COUNT] = {0};
	struct availability a = {{0}};
	size_t n = make_history(written, from_s, to_s);
	size_t m = ledger_resolve(written, n, resolved);

	for (size_t i = 0; i < m; i++) {
		assert_true(resolved[i].from_s < resolved[i].to_s);
		assert_true(i == 0 || resolved[i - 1].to_s <= resolved[i].from_s);
	}
	availability_add(&a, resolved, m, from_s, to_s);
	count_seconds(written, n, from_s, to_s, expected);
	for (int state = 0; state < LEDGER_STATE_COUNT; state++)
		if (a.seconds[state] != expected[state])
			fail_msg("%s: %lld s, expected %lld s", ledger_state_names[state],
				(long long)a.seconds[state], (long long)expected[state]);
}

static void short_times(void **state)
{
	(void)state;
	for (int i = 0; i < 20000; i++)
		check(1000, 1000 + rng_below(&rng, 400));
}

static void whole_months(void **state)
{
	static const int64_t hours[] = {744, 696, 672, 743, 745, 721, 744, 720};
	const int64_t from_s = 1798729200;

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(hours); i++)
		check(from_s, from_s + hours[i] * 3600);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(short_times),
		cmocka_unit_test(whole_months),
	};

	rng.state = rng_seed(argc, argv);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
