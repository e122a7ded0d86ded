// SPDX-License-Identifier: MIT
/*
 * The laws of core/thresholds/sightings.h, as the certificate alert shows them. The seats check in turn. In each phase of a history, each
 * seat gets the old certificate never, always or now and then, and one seat may be intercepted.
 *
 * - The alert is open once a certificate has been seen in two intervals in a row.
 * - It does not close while the newest check of a seat has got an expiring certificate.
 * - It opens and becomes critical only while one has.
 * - It is unconfirmed, and a warning, unless two seats have seen one certificate, or q seats have seen any.
 * - After the last sighting it closes within the patience; after a steady phase, within one interval.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/prop/rng.h"
#include "tests/unit/certificate_kit.h"
#include "tests/unit/size.h"

#define HISTORIES test_runs(400)
#define PHASES    6

static struct rng rng;

struct world {
	struct kit k;
	int seats, intercepted; /* -1: no seat is */
	unsigned sees, saw_old; /* a bit for each seat: in its newest check; ever */
	bool had_quorum;
};

static bool is_open(const struct world *w)
{
	return w->k.w->slot[ALERT_CERTIFICATE].open;
}

static void check(struct world *w, int seat, char letter)
{
	const struct watch *watch = w->k.w;
	unsigned bit = 1U << seat;

	w->k.now_ms += watch->rule.interval_ms / w->seats;
	w->sees = letter == 'n' ? w->sees & ~bit : w->sees | bit;
	w->saw_old |= letter == 'w' || letter == 'c' ? bit : 0;
	w->had_quorum |= __builtin_popcount(w->sees) >= watch->rule.quorum.down;
	const struct watch_action *a = kit_check(&w->k, seat, letter);
	if (a && a->type == WATCH_CLOSE)
		assert_int_equal(w->sees, 0);
	if (a && (a->type == WATCH_OPEN || a->severity == SEVERITY_CRITICAL))
		assert_int_not_equal(w->sees, 0);
	if (is_open(w) && __builtin_popcount(w->saw_old) < 2 && !w->had_quorum) {
		assert_true(watch_certificate(watch)->is_unconfirmed);
		assert_int_equal(watch->slot[ALERT_CERTIFICATE].severity, SEVERITY_WARNING);
	}
}

static void play_interval(struct world *w, const int *percent, char old)
{
	unsigned before = w->sees;

	for (int seat = 0; seat < w->seats; seat++) {
		bool hit = rng_below(&rng, 100) < percent[seat];
		check(w, seat, (char)(!hit ? 'n' : seat == w->intercepted ? 'x' : old));
	}
	if (before & w->sees)
		assert_true(is_open(w));
}

static void play_renewal(struct world *w, int intervals)
{
	static const int never[SEATS_MAX] = {0};

	for (int i = 0; i < intervals && is_open(w); i++)
		play_interval(w, never, 'w');
	assert_false(is_open(w));
}

static void start(struct world *w, bool intercepts)
{
	*w = (struct world){.seats = 2 + rng_below(&rng, 6)};
	w->intercepted = intercepts ? rng_below(&rng, w->seats) : -1;
	kit_start(&w->k, w->seats, w->seats / 2 + 1, w->seats == 3 ? 2 : 1);
}

/* Returns the number of intervals. */
static int play_phases(struct world *w)
{
	static const int shares[] = {0, 0, 0, 10, 50, 100};
	int percent[SEATS_MAX], critical_from = rng_below(&rng, PHASES), all = 0;

	for (int phase = 0; phase < PHASES; phase++) {
		for (int seat = 0; seat < w->seats; seat++)
			percent[seat] = shares[rng_below(&rng, ARRAY_LEN(shares))];
		for (int i = rng_below(&rng, 15); i >= 0; i--, all++)
			play_interval(w, percent, phase >= critical_from ? 'c' : 'w');
	}
	return all;
}

static void test_any_history(void **state)
{
	(void)state;
	for (int i = 0; i < HISTORIES; i++) {
		struct world w;
		start(&w, rng_below(&rng, 2));
		int intervals = play_phases(&w);
		play_renewal(&w, 2 * SIGHTINGS_ROUNDS + SIGHTINGS_GAP_FACTOR * intervals);
		kit_clear(&w.k);
	}
}

static void test_renewal_seat_by_seat(void **state)
{
	(void)state;
	for (int i = 0; i < HISTORIES; i++) {
		int percent[SEATS_MAX];
		struct world w;
		start(&w, false);
		for (int seat = 0; seat < w.seats; seat++)
			percent[seat] = 100;
		play_interval(&w, percent, 'w');
		for (int k = rng_below(&rng, 20); k > 0; k--) {
			percent[rng_below(&rng, w.seats)] = 0;
			play_interval(&w, percent, 'w');
			assert_int_equal(is_open(&w), w.sees != 0);
		}
		play_renewal(&w, 1);
		kit_clear(&w.k);
	}
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_any_history),
		cmocka_unit_test(test_renewal_seat_by_seat),
	};

	rng.state = rng_seed(argc, argv);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
