// SPDX-License-Identifier: MIT
/* The law of core/probes/proof.h: a watch decides as one that has only the seats which count. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/prop/rng.h"
#include "tests/unit/watch_kit.h"

#define SEATS 7

static uint64_t seed;

static const struct result_kind {
	enum verdict verdict;
	enum reason reason;
	int status;
	enum proof proof;
} kinds[] = {
	{VERDICT_UP, REASON_OK, 200, PROOF_REACHED},
	{VERDICT_WARNING, REASON_SLOW_RESPONSE, 200, PROOF_REACHED},
	{VERDICT_DOWN, REASON_HTTP_STATUS, 503, PROOF_NONE},
	{VERDICT_DOWN, REASON_HTTP_STATUS, 403, PROOF_BLOCKED},
	{VERDICT_DOWN, REASON_DNS_NXDOMAIN, 0, PROOF_BLOCKED},
	{VERDICT_DOWN, REASON_TCP_TIMEOUT, 0, PROOF_BLOCKED},
	{VERDICT_DOWN, REASON_TCP_REFUSED, 0, PROOF_BLOCKED},
	{VERDICT_NONE, REASON_INTERNAL_POLICY, 0, PROOF_BLOCKED},
	{VERDICT_NONE, REASON_INTERNAL_ERROR, 0, PROOF_NONE},
};
enum { KINDS = sizeof(kinds) / sizeof(kinds[0]) };

static void start(struct kit *k, const struct quorum_policy *policy, int n)
{
	struct watch_rule rule = kit_rule(n, 1, 1);

	(void)quorum_resolve(policy, n, &rule.quorum);
	rule.proof = proof_rule_of(policy, n);
	kit_init(k, &rule, n);
}

static struct vote say(struct kit *k, int seat, const struct result_kind *kind)
{
	k->now_ms += 500;
	struct vote vote = kit_vote(k, kind->verdict);
	vote.present = true;
	vote.reason = (uint8_t)kind->reason;
	vote.refusal = refusal_of_status(kind->status);
	watch_vote(k->w, (uint32_t)seat + 1, 0, &vote, k->now_ms, &k->actions);
	k->actions.n = 0;
	return vote;
}

static struct share draw_share(struct rng *r, int n)
{
	enum share_kind kind = (enum share_kind)rng_below(r, 4);

	return (struct share){kind, 1 + rng_below(r, kind == SHARE_PERCENT ? 100 : n)};
}

static void check_law(const struct kit *k, const struct quorum_policy *policy,
	const enum proof *known, const struct vote *votes)
{
	const struct quorum_view view = {1, k->now_ms, watch_fresh_ms(&k->w->rule)};
	struct ballot counting[SEATS];
	enum stance stances[SEATS];
	struct quorum_rule rule;
	struct tally expected, found;
	bool has_proven = false;
	int n = 0;

	watch_stances(k->w, k->now_ms, stances, &found);
	for (int i = 0; i < k->w->n_voters; i++)
		has_proven |= known[i] == PROOF_REACHED;
	for (int i = 0; i < k->w->n_voters; i++) {
		if (has_proven && known[i] == PROOF_BLOCKED) {
			assert_int_equal(stances[i], STANCE_NONE); /* so it is not quarantined */
			continue;
		}
		counting[n] = (struct ballot){.seat = n, .vote = votes[i]};
		n++;
	}
	(void)quorum_resolve(policy, n, &rule);
	quorum_count(&rule, &view, counting, n, NULL, &expected);
	assert_memory_equal(&k->w->rule.quorum, &rule, sizeof(rule));
	assert_memory_equal(&found, &expected, sizeof(found));
}

static void only_seats_that_can_judge_count(void **state)
{
	struct rng r = {seed};

	(void)state;
	for (int run = 0; run < 2000; run++) {
		int n = 1 + rng_below(&r, SEATS);
		struct quorum_policy policy = {.down = draw_share(&r, n), .up = draw_share(&r, n)};
		enum proof known[SEATS] = {0};
		struct vote votes[SEATS] = {{0}};
		struct kit k;

		start(&k, &policy, n);
		for (int step = 0; step < 3 * n; step++) {
			int seat = rng_below(&r, n);
			const struct result_kind *kind = &kinds[rng_below(&r, KINDS)];
			votes[seat] = say(&k, seat, kind);
			if (known[seat] != PROOF_REACHED && kind->reason != REASON_INTERNAL_ERROR)
				known[seat] = kind->proof;
			check_law(&k, &policy, known, votes);
		}
		kit_clear(&k);
	}
}

/* Two seats fail at once, and answer both rounds before the first result of the third arrives. */
static void a_slow_first_success_is_awaited(void **state)
{
	struct kit k;

	(void)state;
	start(&k, &(struct quorum_policy){0}, 3);
	kit_say_all(&k, 0, "DD-");
	kit_rounds(&k, 1, "DD-");
	kit_run(&k, k.now_ms + 5000);
	kit_says(&k, 3, 0, 'U');
	kit_run(&k, k.now_ms + 30000);
	assert_true(k.w->decided_at_ms == INT64_MIN);
	assert_int_equal(k.w->state, STATE_UP);
	kit_clear(&k);
}

/* The only proven seat goes to another domain, which fails like the others. */
static void without_a_proven_seat_all_count(void **state)
{
	struct kit k;

	(void)state;
	start(&k, &(struct quorum_policy){0}, 3);
	kit_say_all(&k, 0, "UDD");
	assert_int_equal(k.w->rule.quorum.seats, 1);
	k.now_ms += 1000;
	watch_seat(k.w, 0, 0, 9);
	kit_says(&k, 9, 0, 'D');
	kit_rounds(&k, k.w->burst.first_round, "-DD");
	kit_run(&k, k.now_ms + 1000);
	assert_true(k.w->slot[ALERT_DOWN].open);
	kit_clear(&k);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_seats_that_can_judge_count),
		cmocka_unit_test(a_slow_first_success_is_awaited),
		cmocka_unit_test(without_a_proven_seat_all_count),
	};

	seed = rng_seed(argc, argv);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
