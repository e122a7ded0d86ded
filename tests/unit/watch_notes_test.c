// SPDX-License-Identifier: MIT
/* A watch that gives up its notes whenever it may decides like one that keeps them. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/mem.h"
#include "tests/prop/rng.h"
#include "tests/unit/watch_kit.h"

#define VOTERS 3

struct twins {
	struct kit keeps, drops;
	int dropped; /* notes that had been in use */
	int plain;   /* evaluations in an outage that has needed no rare notes */
};

static void tick(struct twins *t, int64_t now_ms)
{
	struct watch *w = t->drops.w;
	bool was_needed = watch_notes(w) != NULL;
	char expected[sizeof(t->keeps.log)];

	watch_set_notes(w, was_needed ? watch_notes(w) : mem_alloc(watch_notes_size(w)),
		watch_rare_notes(w) ? watch_rare_notes(w) : mem_alloc(sizeof(struct rare_notes)));
	snprintf(expected, sizeof(expected), "%s", kit_tick(&t->keeps, now_ms));
	assert_string_equal(kit_tick(&t->drops, now_ms), expected);
	assert_int_equal(t->drops.next_ms, t->keeps.next_ms);
	bool is_needed = watch_needs_notes(w, now_ms);
	if (is_needed && watch_has_rare_notes(w))
		return;
	free(watch_rare_notes(w));
	watch_set_notes(w, watch_notes(w), NULL);
	t->plain += w->slot[ALERT_DOWN].open;
	if (is_needed)
		return;
	free(watch_notes(w));
	watch_set_notes(w, NULL, NULL);
	t->dropped += was_needed;
}

/* Each voter checks, and runs the rounds of a burst if there is one. The first FAILING ones get VERDICT. */
static void check(struct twins *t, int failing, enum verdict verdict)
{
	const struct burst *burst = &t->keeps.w->burst;

	for (int round = -1; round < 0 || (burst->goal != BURST_NONE && round < burst->rounds);
		round++) {
		int64_t number = round < 0 ? 0 : burst->first_round + round;
		tick(t, t->keeps.now_ms + (round < 0 ? 54000 : 3000));
		for (int i = 0; i < VOTERS; i++) {
			struct vote vote = kit_vote(&t->keeps, i < failing ? verdict : VERDICT_UP);
			if (vote.verdict == VERDICT_WARNING)
				vote.severity[THRESHOLD_SLOW] = SEVERITY_WARNING;
			watch_take(t->keeps.w, (uint32_t)i + 1, number, &vote, t->keeps.now_ms);
			watch_take(t->drops.w, (uint32_t)i + 1, number, &vote, t->keeps.now_ms);
			tick(t, t->keeps.now_ms);
		}
	}
}

static void test_decisions_are_the_same(void **state UNUSED)
{
	static const enum verdict troubles[] = {VERDICT_DOWN, VERDICT_WARNING, VERDICT_NONE};
	static const int calm_checks[] = {1, 3, 15, 70, 150};
	struct watch_rule rule = kit_rule(VOTERS, 2, 2);
	struct rng rng = {1};
	struct twins t = {0};

	rule.flap_changes = 4;
	rule.flap_window_ms = 7200000;
	kit_init(&t.keeps, &rule, VOTERS);
	kit_init(&t.drops, &rule, VOTERS);
	free(t.drops.w);
	t.drops.w = mem_alloc(watch_bare_size(t.keeps.w));
	watch_copy_apart(t.drops.w, mem_alloc(watch_notes_size(t.keeps.w)),
		mem_alloc(sizeof(struct rare_notes)), t.keeps.w);
	for (int episode = 0; episode < 300; episode++) {
		enum verdict verdict = troubles[rng_below(&rng, ARRAY_LEN(troubles))];
		int failing = 1 + (int)rng_below(&rng, VOTERS);
		for (int n = 1 + (int)rng_below(&rng, 6); n > 0; n--)
			check(&t, failing, verdict);
		for (int n = calm_checks[rng_below(&rng, ARRAY_LEN(calm_checks))]; n > 0; n--)
			check(&t, 0, VERDICT_UP);
	}
	assert_in_range(t.dropped, 30, 1000);
	assert_true(t.plain > 0);
	free(watch_notes(t.drops.w));
	free(watch_rare_notes(t.drops.w));
	kit_clear(&t.drops);
	kit_clear(&t.keeps);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_decisions_are_the_same)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
