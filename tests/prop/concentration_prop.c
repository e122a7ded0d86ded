// SPDX-License-Identifier: MIT
/* Compares the tolerance that is left with every combination of faults, over random placements. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/prop/rng.h"
#include "tests/unit/size.h"

#include "coordinator/core/probes/concentration.h"

#define RUNS test_runs(3000)

static uint64_t seed;

/* The seats that fail with voter I: its own, or those at its place of KIND. */
static unsigned fault_of(const struct placed_voter *v, int n, int i, int kind)
{
	unsigned seats = 1U << i;

	for (int k = 0; k < n; k++)
		if (v[i].place[kind] != 0 && v[k].place[kind] == v[i].place[kind])
			seats |= 1U << k;
	return seats;
}

/* The most seats that are gone after FAULTS more faults. */
static int worst(const struct placed_voter *v, int n, int faults, int from, unsigned gone)
{
	int most = __builtin_popcount(gone);

	for (int f = from; faults > 0 && f < n * PLACE_KIND_COUNT; f++) {
		int seats = worst(v, n, faults - 1, f + 1, gone | fault_of(v, n, f % n, f / n));
		most = seats > most ? seats : most;
	}
	return most;
}

static void test_the_tolerance_left_holds(void **state)
{
	struct rng r = {seed};

	(void)state;
	for (int run = 0; run < RUNS; run++) {
		int n = 1 + rng_below(&r, 7), kinds = rng_below(&r, PLACE_KIND_COUNT + 1),
		    largest = 1;
		struct quorum_rule rule = {.seats = n, .down = 1 + rng_below(&r, n), .up = 1};
		struct placed_voter v[SEATS_MAX] = {{0}};
		struct concentration found;

		for (int i = 0; i < n; i++) {
			v[i].seat = i;
			for (int kind = 0; kind < kinds; kind++)
				v[i].place[kind] = (uint8_t)rng_below(&r, 2 * n);
		}
		concentration_find(&rule, v, n, &found);
		for (int i = 0; i < found.n_shared; i++) {
			const struct seat_holder *p = &found.shared[i];
			assert_int_equal(p->seats,
				__builtin_popcount(fault_of(v, n, p->voter, (int)p->kind)));
			largest = p->seats > largest ? p->seats : largest;
		}
		assert_int_equal(largest, worst(v, n, 1, 0, 0));
		assert_true(worst(v, n, found.left.broken, 0, 0) < rule.down);
		assert_true(n - worst(v, n, found.left.silent, 0, 0) >= rule.down);
		assert_true(found.left.lying <= found.left.broken &&
			    found.left.lying <= found.left.silent);
		if (kinds > 1 && found.n_shared > 0)
			continue;
		/* Where places cannot overlap, one more fault is too many. */
		assert_true(worst(v, n, found.left.broken + 1, 0, 0) >= rule.down);
		assert_true(n - worst(v, n, found.left.silent + 1, 0, 0) < rule.down);
	}
}

static void test_a_place_needs_most_voters_of_a_seat(void **state)
{
	const struct quorum_rule rule = {.seats = 2, .down = 2, .up = 1};
	struct placed_voter v[] = {{0, {1}}, {0, {1}}, {0, {2}}, {1, {1}}, {1, {2}}, {1, {3}}};
	struct concentration found;

	(void)state;
	concentration_find(&rule, v, 6, &found);
	assert_int_equal(found.n_shared, 0);
	v[5].place[PLACE_PROVIDER] = 1;
	concentration_find(&rule, v, 6, &found);
	assert_int_equal(found.n_shared, 1);
	assert_int_equal(found.left.broken, 0);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_the_tolerance_left_holds),
		cmocka_unit_test(test_a_place_needs_most_voters_of_a_seat),
	};
	seed = rng_seed(argc, argv);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
