// SPDX-License-Identifier: MIT
/*
 * Laws of leases, on random tables and random answers:
 *
 *   1. A lease ends within its time after the sending of the last beat that was answered.
 *   2. Nobody is called gone before its beat has stood still for longer than a lease lasts, over enough
 *      answers that came in time.
 *   3. No slot of a living run is taken.
 *   4. When all living runs take what they want, each slot has an owner after one round for each run.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/failover/lease.h"
#include "tests/prop/rng.h"
#include "tests/unit/size.h"

#include <string.h>

#define RUNS  test_size(1000, 3000)
#define STEPS 60

static uint64_t seed;

static struct id boot_of(int number)
{
	return (struct id){{(uint8_t)(number + 1), (uint8_t)(number * 37)}};
}

static struct lease_table random_table(struct rng *r)
{
	struct lease_table t = {.n_runs = 1 + rng_below(r, LEASE_RUNS_MAX)};

	for (int i = 0; i < t.n_runs; i++)
		t.run[i] = (struct lease_run){.boot = boot_of(i), .beat = rng_below(r, 100)};
	const struct id owner = boot_of(rng_below(r, t.n_runs + 2)); /* it may be gone */
	for (int i = 0; i < LEASE_SLOTS; i++)
		t.slot[i] = (struct lease_slot){owner, rng_below(r, 9)};
	return t;
}

static bool lives(const struct lease_table *t, const struct id *boot)
{
	for (int i = 0; i < t->n_runs; i++)
		if (id_equal(&t->run[i].boot, boot))
			return true;
	return false;
}

/* What the test remembers of a run, beside what lease.c does. */
struct memory {
	int64_t beat, since_ms;
	int prompt;
};

static void check_gone(const struct lease_moves *m, const struct lease_table *t,
	const struct memory *memory, int64_t now_ms)
{
	const struct lease_rules *rules = &lease_rules_standard;

	for (int i = 0; i < m->n_gone; i++)
		for (int k = 0; k < t->n_runs; k++) {
			if (!id_equal(&m->gone[i].boot, &t->run[k].boot))
				continue;
			assert_true(now_ms - memory[k].since_ms > rules->valid_ms);
			assert_true(memory[k].prompt >= rules->timely_beats_needed);
			assert_int_equal(m->gone[i].beat, t->run[k].beat);
		}
}

static void check_slots(
	const struct lease_moves *m, const struct lease_table *t, const struct id *me)
{
	for (int i = 0; i < m->n_slots; i++) {
		const struct id *owner = &t->slot[m->slot[i].number].owner;
		bool freed = !lives(t, owner);
		for (int k = 0; k < m->n_gone; k++)
			freed = freed || id_equal(&m->gone[k].boot, owner);
		assert_int_equal(m->slot[i].epoch, t->slot[m->slot[i].number].epoch);
		assert_true(freed && id_equal(&m->to, me));
	}
}

/* Some beats go on, some stand still, answers are late or do not come. */
static void watch_random(struct rng *r)
{
	struct lease_table t = random_table(r);
	const struct lease_rules rules = lease_rules_standard;
	struct memory memory[LEASE_RUNS_MAX] = {0};
	int me = rng_below(r, t.n_runs), living = rng_below(r, 1 << 16);
	struct id boot = boot_of(me);
	struct lease l;
	struct lease_moves moves;
	int64_t now_ms = 1000, sent_ms;

	lease_init(&l, &rules, &boot);
	for (int i = 0; i < LEASE_RUNS_MAX; i++)
		memory[i].beat = -1;
	for (int step = 0; step < STEPS; step++) {
		sent_ms = now_ms += 400 + rng_below(r, 200);
		now_ms += rng_below(r, 8) ? rng_below(r, 100) : rng_below(r, 3000);
		for (int i = 0; i < t.n_runs; i++) {
			t.run[i].beat += (living >> i & 1) && rng_below(r, 3) == 0;
			if (t.run[i].beat != memory[i].beat)
				memory[i] = (struct memory){t.run[i].beat, now_ms, 0};
			else
				memory[i].prompt += now_ms - sent_ms <= rules.timely_beat_ms;
		}
		assert_true(lease_record_beat(&l, &t, sent_ms, now_ms));
		assert_int_equal(lease_is_valid(&l, now_ms), now_ms < sent_ms + rules.valid_ms);
		assert_false(lease_is_valid(&l, sent_ms + rules.valid_ms));
		bool decided = lease_decide(&l, &t, now_ms, &moves);
		assert_int_equal(decided, moves.n_gone + moves.n_slots > 0);
		check_gone(&moves, &t, memory, now_ms);
		check_slots(&moves, &t, &boot);
	}
}

static void test_nobody_is_judged_early(void **state)
{
	struct rng r = {seed};

	(void)state;
	for (int i = 0; i < RUNS; i++)
		watch_random(&r);
}

static int count_free(const struct lease_table *t)
{
	int n = 0;

	for (int i = 0; i < LEASE_SLOTS; i++)
		n += !lives(t, &t->slot[i].owner);
	return n;
}

static void test_each_slot_gets_an_owner(void **state)
{
	struct rng r = {seed ^ 1};

	(void)state;
	for (int i = 0; i < RUNS; i++) {
		struct lease_table t = random_table(&r);
		for (int k = 0; k < LEASE_SLOTS; k++)
			t.slot[k].owner = boot_of(t.n_runs);
		for (int k = 0; k < t.n_runs; k++) {
			struct lease l;
			struct lease_moves moves;
			lease_init(&l, &lease_rules_standard, &t.run[k].boot);
			assert_true(lease_record_beat(&l, &t, 0, 10));
			(void)lease_decide(&l, &t, 10, &moves);
			for (int s = 0; s < moves.n_slots; s++)
				t.slot[moves.slot[s].number].owner = moves.to;
		}
		assert_int_equal(count_free(&t), 0);
	}
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_nobody_is_judged_early),
		cmocka_unit_test(test_each_slot_gets_an_owner),
	};

	seed = rng_seed(argc, argv);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
