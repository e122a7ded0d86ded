// SPDX-License-Identifier: MIT
/* The laws of coordinator/core/outage/shared_fault.h, through a real watch, for all places and results of three and four seats. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/outage/dispute.h"
#include "coordinator/core/outage/shared_fault.h"
#include "tests/unit/watch_kit.h"
#include "tests/unit/size.h"

#define N_MAX       4
#define INTERVAL_MS 60000
#define STEP_MS     20000

/* For each seat: U works, D has the error of a path, E has status 503, and - is silent. */
struct world {
	int n;
	char sees[N_MAX + 1];
	unsigned place[N_MAX];
	bool is_host;
};

/* The times are those of the first alerts, since the fault began; -1: there was none. */
struct outcome {
	int64_t regional_ms, down_ms, down_since_ms;
	int changes;
	bool informs_only, has_stance;
};

static void check(struct kit *k, const char *sees, int64_t round)
{
	for (int i = 0; i < k->w->n_voters; i++) {
		struct vote vote = kit_vote(k, sees[i] == 'U' ? VERDICT_UP : VERDICT_DOWN);
		if (sees[i] == 'E')
			vote.reason = REASON_HTTP_STATUS;
		if (sees[i] != '-')
			watch_take(k->w, (uint32_t)i + 1, round, &vote, k->now_ms);
	}
}

/* Plays DURATION_MS in which the seats see SEES. Rounds get their results at the next step. */
static struct outcome play(struct kit *k, const char *sees, int64_t duration_ms)
{
	struct outcome o = {.regional_ms = -1, .down_ms = -1};
	int64_t from_ms = k->now_ms;

	for (int64_t ms = 0; ms < duration_ms; ms += STEP_MS, k->now_ms += STEP_MS) {
		struct watch_actions actions = {0};
		enum stance stances[N_MAX];
		struct tally tally;

		for (int r = 0; k->w->burst.goal != BURST_NONE && r < k->w->burst.rounds; r++)
			check(k, sees, k->w->burst.first_round + r);
		if (ms % INTERVAL_MS == 0)
			check(k, sees, 0);
		watch_tick(k->w, k->now_ms, &actions);
		for (const struct watch_action *a = actions.item; a < actions.item + actions.n;
			a++) {
			o.changes += a->type == WATCH_CHANGE && a->kind == ALERT_REGIONAL;
			if (a->type == WATCH_OPEN && a->kind == ALERT_REGIONAL && !a->explained)
				o.regional_ms = ms;
			if (a->type == WATCH_OPEN && a->kind == ALERT_DOWN) {
				o.down_ms = ms;
				o.down_since_ms = a->started_at_ms + k->check_ms - from_ms;
			}
		}
		o.informs_only |= k->w->shared.informs_only;
		watch_stances(k->w, k->now_ms, stances, &tally);
		for (int i = 0; i < k->w->n_voters; i++)
			o.has_stance |= stances[i] != STANCE_NONE;
	}
	return o;
}

static void begin(struct kit *k, const struct world *world)
{
	struct watch_rule rule = kit_rule(world->n, world->n / 2 + 1, 1);

	dispute_resolve_policy(&(struct quorum_policy){.dispute_ms = UNSET}, &rule);
	kit_init(k, &rule, world->n);
	for (int i = 0; i < world->n; i++)
		watch_place(k->w, (uint32_t)i + 1, world->is_host ? 0 : world->place[i],
			world->is_host ? world->place[i] : 0);
	play(k, "UUUU", INTERVAL_MS);
}

static struct outcome outcome_in(const struct world *world)
{
	struct kit k;

	begin(&k, world);
	struct outcome o = play(&k, world->sees, SHARED_FAULT_WAIT_MS + 2 * INTERVAL_MS);
	kit_clear(&k);
	return o;
}

/* Only the place 1 can have enough seats. */
static bool is_shared(const struct world *world)
{
	int inside = 0, witnesses = 0;

	for (int i = 0; i < world->n; i++) {
		if (world->sees[i] == 'E' || (world->sees[i] == 'D' && world->place[i] != 1))
			return false;
		inside += world->sees[i] == 'D';
		witnesses += world->sees[i] == 'U' && world->place[i] != 1;
	}
	return 2 * inside > world->n && witnesses > 0;
}

static void judge(const struct world *world, const struct outcome *unplaced)
{
	struct outcome o = outcome_in(world);

	assert_int_equal(o.informs_only, is_shared(world));
	if (is_shared(world)) {
		assert_int_equal(o.regional_ms, STEP_MS);
		assert_in_range(o.down_ms, SHARED_FAULT_WAIT_MS, SHARED_FAULT_WAIT_MS + STEP_MS);
		assert_int_equal(o.down_since_ms, 0);
		assert_int_equal(o.changes, 0);
		assert_false(o.has_stance);
		return;
	}
	assert_int_equal(o.regional_ms, unplaced->regional_ms);
	assert_int_equal(o.down_ms, unplaced->down_ms);
	assert_int_equal(o.has_stance, unplaced->has_stance);
}

static void test_all_worlds(void **state UNUSED)
{
	for (int n = 3; n <= test_small(3, N_MAX); n++)
		for (unsigned results = 0; results < 1U << 2 * n; results++) {
			struct world world = {.n = n};
			for (int i = 0; i < n; i++)
				world.sees[i] = "UDE-"[results >> 2 * i & 3];
			const struct outcome unplaced = outcome_in(&world);
			/* The seats are alike, so the first ones may stand for any that share the place. */
			for (int inside = 1; inside <= n; inside++)
				for (unsigned variant = 0; variant < 4; variant++) {
					world.is_host = variant & 1;
					for (int i = 0; i < n; i++)
						world.place[i] = i < inside    ? 1
								 : variant & 2 ? (unsigned)i + 1
									       : 0;
					judge(&world, &unplaced);
				}
		}
}

static void test_an_open_regional_alert_reports_each_fault_once(void **state UNUSED)
{
	struct kit k;

	begin(&k, &(struct world){.n = 3, .place = {1, 1}});
	assert_false(play(&k, "DUU", 5 * INTERVAL_MS).informs_only);
	for (int fault = 0; fault < 2; fault++) {
		assert_int_equal(play(&k, "DDU", 10 * INTERVAL_MS).changes, 1);
		assert_int_equal(play(&k, "DUU", 10 * INTERVAL_MS).changes, 0);
		assert_true(k.w->shared.informs_only);
	}
	play(&k, "UUU", 2 * INTERVAL_MS);
	assert_false(k.w->slot[ALERT_REGIONAL].open || k.w->shared.informs_only);
	kit_clear(&k);
}

static void test_no_alert_about_a_probe_hides_it(void **state UNUSED)
{
	struct kit k;

	begin(&k, &(struct world){.n = 3, .place = {1, 1}});
	watch_suspect(k.w, 1, SUSPECT_WRONG);
	watch_suspect(k.w, 2, SUSPECT_WRONG);
	assert_int_equal(play(&k, "DUU", 5 * INTERVAL_MS).regional_ms, -1);
	assert_int_equal(play(&k, "DDU", INTERVAL_MS).regional_ms, STEP_MS);
	kit_clear(&k);
}

static void test_a_restored_alert_is_not_repeated(void **state UNUSED)
{
	struct kit k;

	begin(&k, &(struct world){.n = 3, .place = {1, 1}});
	watch_restore(k.w, ALERT_REGIONAL, SEVERITY_WARNING, k.now_ms);
	shared_fault_restore(k.w);
	assert_int_equal(play(&k, "DDU", 5 * INTERVAL_MS).changes, 0);
	assert_true(k.w->shared.informs_only);
	kit_clear(&k);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_all_worlds),
		cmocka_unit_test(test_an_open_regional_alert_reports_each_fault_once),
		cmocka_unit_test(test_no_alert_about_a_probe_hides_it),
		cmocka_unit_test(test_a_restored_alert_is_not_repeated),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
