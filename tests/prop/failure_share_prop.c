// SPDX-License-Identifier: MIT
/* The law of core/partial/failure_share.h, and the figures that docs/alerts.md states for it. The seeds are fixed, since the bounds are statistical. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/outage/dispute.h"
#include "coordinator/core/partial/packet_loss.h"
#include "quorate/duration.h"
#include "tests/prop/rng.h"
#include "tests/unit/size.h"
#include "tests/unit/watch_kit.h"

#define LINK_MS    100
#define SEATS_USED 5
#define ALL_SEATS  (~0U)

struct target {
	int per_mille;   /* of the requests fail at random */
	int back_ends;   /* they take turns, and one of them fails; 0: there is no balancer */
	unsigned steady; /* a bit for each seat whose requests all fail */
	enum reason reason;
	int loss_percent[SEATS_USED]; /* of the five packets of a check */
	int errors;                   /* so many of the next requests fail */
};

struct stage {
	struct kit k;
	struct rng rng;
	struct target target;
	int requests, checks;
	int64_t check_at_ms[SEATS_USED], round_at_ms[SEATS_USED], round[SEATS_USED];
	int rounds_left[SEATS_USED];
	int64_t gap_ms;
	int opened[ALERT_VOTED_COUNT];
	int64_t started_at_ms[ALERT_VOTED_COUNT];
};

/* ---- a monitor with the default settings */

static bool fails(struct stage *s, int seat)
{
	struct target *t = &s->target;

	s->checks++;
	return t->errors-- > 0 || t->steady >> seat & 1 ||
	       (t->back_ends > 0 && s->requests++ % t->back_ends == 0) ||
	       rng_below(&s->rng, 1000) < t->per_mille;
}

static void check(struct stage *s, int seat, int64_t round)
{
	struct vote vote = kit_vote(&s->k, fails(s, seat) ? VERDICT_DOWN : VERDICT_UP);

	if (vote.verdict == VERDICT_DOWN)
		vote.reason = s->target.reason != REASON_OK ? s->target.reason : REASON_HTTP_STATUS;
	for (int i = 0; i < 5 && s->target.loss_percent[seat] > 0; i++)
		vote.lost_tenths += 2 * (rng_below(&s->rng, 100) < s->target.loss_percent[seat]);
	if (vote.lost_tenths == 10) {
		vote.verdict = VERDICT_DOWN;
		vote.reason = REASON_L3_NO_REPLY;
	}
	vote.started_at_ms = s->k.now_ms;
	watch_take(s->k.w, (uint32_t)seat + 1, round, &vote, s->k.now_ms);
}

static void carry_out(struct stage *s, const struct watch_action *a)
{
	if (a->type == WATCH_OPEN) {
		s->opened[a->kind]++;
		s->started_at_ms[a->kind] = a->started_at_ms;
	}
	for (int seat = 0; seat < s->k.w->n_voters; seat++) {
		if (a->type == WATCH_ORDER_BURST
				? a->staggered
				: (a->type != WATCH_ORDER_VOTER && a->type != WATCH_ORDER_SAMPLE) ||
					  a->voter != seat)
			continue;
		s->round[seat] = a->first_round;
		s->rounds_left[seat] = a->rounds;
		s->round_at_ms[seat] = s->k.now_ms + LINK_MS + rng_below(&s->rng, LINK_MS);
		s->gap_ms = a->gap_ms;
	}
}

static int64_t next_event_at(const struct stage *s)
{
	int64_t at_ms = s->k.next_ms;

	for (int seat = 0; seat < s->k.w->n_voters; seat++) {
		if (s->check_at_ms[seat] < at_ms)
			at_ms = s->check_at_ms[seat];
		if (s->rounds_left[seat] > 0 && s->round_at_ms[seat] < at_ms)
			at_ms = s->round_at_ms[seat];
	}
	return at_ms;
}

static void play(struct stage *s, struct target target, int64_t for_ms)
{
	int64_t end_ms = s->k.now_ms + for_ms;

	s->target = target;
	while ((s->k.now_ms = next_event_at(s)) < end_ms) {
		for (int seat = 0; seat < s->k.w->n_voters; seat++) {
			if (s->check_at_ms[seat] == s->k.now_ms) {
				s->check_at_ms[seat] += s->k.w->rule.interval_ms;
				check(s, seat, 0);
			}
			if (s->rounds_left[seat] > 0 && s->round_at_ms[seat] == s->k.now_ms) {
				s->rounds_left[seat]--;
				s->round_at_ms[seat] += s->gap_ms;
				check(s, seat, s->round[seat]++);
			}
		}
		s->k.actions.n = 0;
		s->k.next_ms = watch_tick(s->k.w, s->k.now_ms, &s->k.actions);
		for (int i = 0; i < s->k.actions.n; i++)
			carry_out(s, &s->k.actions.item[i]);
	}
	s->k.now_ms = end_ms;
}

static void start(struct stage *s, int seats, int64_t interval_ms, int seed)
{
	const struct quorum_policy policy = {.dispute_ms = UNSET};
	struct watch_rule rule = kit_rule(seats, 0, 0);

	*s = (struct stage){.rng = {(uint64_t)seed * 1000003}};
	assert_int_equal(quorum_resolve(&policy, seats, &rule.quorum), 0);
	dispute_resolve_policy(&policy, &rule);
	rule.interval_ms = interval_ms;
	rule.flap_changes = 6;
	rule.flap_window_ms = HOUR_MS;
	kit_init(&s->k, &rule, seats);
	for (int seat = 0; seat < seats; seat++)
		s->check_at_ms[seat] = s->k.now_ms + seat * interval_ms / seats;
	play(s, (struct target){0}, interval_ms + rng_ms(&s->rng, interval_ms));
}

static bool is_open(const struct stage *s, enum alert_kind kind)
{
	return s->k.w->slot[kind].open;
}

/* ---- what is reported */

static void test_a_quarter_is_reported_within_15_minutes(void **state UNUSED)
{
	static const struct {
		int seats, least_percent;
	} rows[] = {{1, 20}, {3, 97}, {5, 98}};
	int runs = test_runs(test_size(1000, 10000));
	struct stage s;

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		int shares = 0, reported = 0;
		for (int run = 0; run < runs; run++) {
			start(&s, rows[i].seats, MINUTE_MS, run);
			play(&s, (struct target){.per_mille = 250}, 15 * MINUTE_MS);
			shares += s.opened[ALERT_FAILURES] > 0;
			reported += s.opened[ALERT_FAILURES] + s.opened[ALERT_DOWN] > 0;
			kit_clear(&s.k);
		}
		printf("%d seats: %.1f %% reported, %.1f %% as failures\n", rows[i].seats,
			100.0 * reported / runs, 100.0 * shares / runs);
		assert_true(100 * reported >= rows[i].least_percent * runs);
	}
}

static void test_half_for_ten_minutes_is_reported(void **state UNUSED)
{
	int runs = test_runs(test_size(500, 10000));
	struct stage s;

	for (int seats = 3; seats <= SEATS_USED; seats += 2) {
		int reported = 0;
		for (int run = 0; run < runs; run++) {
			start(&s, seats, MINUTE_MS, run);
			play(&s, (struct target){.per_mille = 500}, 10 * MINUTE_MS);
			play(&s, (struct target){0}, MINUTE_MS);
			reported += s.opened[ALERT_FAILURES] + s.opened[ALERT_DOWN] > 0;
			kit_clear(&s.k);
		}
		printf("%d seats: %d of %d reported\n", seats, reported, runs);
		assert_true(100 * reported >= 99 * runs);
	}
}

/* If the back ends and the seats keep in step, one seat gets all failures, and that looks like a regional fault. */
static void test_a_round_robin_balancer_is_reported(void **state UNUSED)
{
	struct stage s;

	for (int seats = 1; seats <= SEATS_USED; seats++)
		for (int back_ends = 2; back_ends <= 4; back_ends++)
			for (int run = 0; run < 20; run++) {
				start(&s, seats, MINUTE_MS, run);
				play(&s, (struct target){.back_ends = back_ends},
					(seats == 1 ? 25 : 15) * MINUTE_MS);
				if (s.opened[ALERT_FAILURES] + s.opened[ALERT_DOWN] == 0 &&
					!is_open(&s, ALERT_REGIONAL))
					fail_msg("%d seats, %d back ends, run %d", seats, back_ends,
						run);
				if (seats % 2 == 1 && back_ends == 2) {
					assert_int_equal(s.opened[ALERT_FAILURES], 1);
					assert_int_equal(s.opened[ALERT_REGIONAL], 0);
				}
				kit_clear(&s.k);
			}
}

static void test_the_alert_does_not_flap(void **state UNUSED)
{
	static const struct {
		int per_mille, most_a_day;
	} rows[] = {{250, 1}, {150, 1}, {100, 1}, {50, 4}, {20, 3}};
	int days = test_runs(test_size(4, 40));
	struct stage s;

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		start(&s, 3, MINUTE_MS, 1);
		play(&s, (struct target){.per_mille = rows[i].per_mille}, (int64_t)days * DAY_MS);
		printf("%.1f %% fail: %.2f failures and %.2f regional alerts a day\n",
			rows[i].per_mille / 10.0, (double)s.opened[ALERT_FAILURES] / days,
			(double)s.opened[ALERT_REGIONAL] / days);
		assert_in_range(s.opened[ALERT_FAILURES], 0, rows[i].most_a_day * days);
		play(&s, (struct target){0}, 32 * MINUTE_MS);
		assert_false(is_open(&s, ALERT_FAILURES));
		kit_clear(&s.k);
	}
}

/* ---- what is not */

/* A day with 0.1 % of failures, and five restarts of 10 to 60 s that follow each other within minutes. */
static void play_a_day(struct stage *s)
{
	const struct target usual = {.per_mille = 1};
	int64_t end_ms = s->k.now_ms + DAY_MS;

	for (int i = 0; i < 5; i++) {
		play(s, (struct target){.steady = ALL_SEATS}, 10000 + rng_ms(&s->rng, 50001));
		play(s, usual, MINUTE_MS + rng_ms(&s->rng, 30 * MINUTE_MS));
	}
	play(s, usual, end_ms - s->k.now_ms);
}

static void test_noise_and_restarts_are_no_share(void **state UNUSED)
{
	int days = test_small(5, test_size(60, 3650));
	struct stage s;

	for (int seats = 1; seats <= SEATS_USED; seats += 2) {
		start(&s, seats, MINUTE_MS, seats);
		for (int day = 0; day < days; day++)
			play_a_day(&s);
		printf("%d seats: %d alerts in %d days\n", seats, s.opened[ALERT_FAILURES], days);
		assert_in_range(s.opened[ALERT_FAILURES], 0, days / 365);
		kit_clear(&s.k);
	}
}

static void test_outages_regions_and_paths_are_no_share(void **state UNUSED)
{
	static const struct {
		int seats;
		struct target target;
		int regional;
	} rows[] = {
		{3, {.steady = ALL_SEATS}, 0},
		{5, {.steady = ALL_SEATS}, 0},
		{3, {.steady = 1, .per_mille = 1}, 1},
		{5, {.steady = 3, .per_mille = 1}, 1},
	};
	struct stage s;

	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		for (int run = 0; run < 100; run += test_small(7, 1)) {
			start(&s, rows[i].seats, run % 2 ? MINUTE_MS : 10000, run);
			play(&s, rows[i].target, (5 + run / 5) * s.k.w->rule.interval_ms);
			play(&s, (struct target){0}, 20 * s.k.w->rule.interval_ms);
			assert_int_equal(s.opened[ALERT_FAILURES], 0);
			assert_int_equal(s.opened[ALERT_REGIONAL], rows[i].regional);
			kit_clear(&s.k);
		}
}

/* ---- other alerts */

static void test_the_alert_hides_no_other(void **state UNUSED)
{
	static const struct {
		struct target then;
		enum alert_kind kind;
		int64_t within_ms;
	} rows[] = {
		{{.steady = ALL_SEATS}, ALERT_DOWN, 70000},
		{{.steady = 1}, ALERT_REGIONAL, 900000},
		{{.steady = 1, .reason = REASON_TCP_TIMEOUT}, ALERT_REGIONAL, 900000},
	};
	struct stage s;

	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		for (int run = 0; run < test_runs(50); run++) {
			start(&s, 3, MINUTE_MS, run);
			play(&s, (struct target){.back_ends = 2}, 15 * MINUTE_MS);
			int64_t since_ms = s.k.now_ms;
			play(&s, rows[i].then, rows[i].within_ms);
			assert_true(is_open(&s, rows[i].kind));
			/* A total outage continues the partial one. */
			if (rows[i].kind != ALERT_DOWN) {
				assert_true(is_open(&s, ALERT_FAILURES));
				assert_true(
					s.started_at_ms[rows[i].kind] >= since_ms - 3 * MINUTE_MS);
			}
			kit_clear(&s.k);
		}
}

static void test_stated_thresholds_close_the_alert(void **state UNUSED)
{
	struct stage s;

	start(&s, 3, MINUTE_MS, 1);
	play(&s, (struct target){.back_ends = 2}, 15 * MINUTE_MS);
	assert_true(is_open(&s, ALERT_FAILURES));
	s.k.w->rule.failures = (struct failure_rule){DAY_MS, -1, 100};
	play(&s, (struct target){.back_ends = 2}, HOUR_MS);
	assert_false(is_open(&s, ALERT_FAILURES));
	assert_int_equal(s.opened[ALERT_FAILURES], 1);
	kit_clear(&s.k);
}

static void test_lasting_packet_loss_is_one_warning(void **state UNUSED)
{
	// clang-format off
	static const struct {
		int seats, minutes, alerts;
		struct target target;
	} rows[] = {
		{3, 20, 1, {.loss_percent = {40, 40, 40}}}, {3, 60, 1, {.loss_percent = {25, 25, 25}}}, {3, 600, 1, {.loss_percent = {25, 25}}},
		{3, 600, 0, {.loss_percent = {5, 5, 5}}}, {3, 600, 0, {.loss_percent = {60, 5, 5}}}, {3, 3, 0, {.loss_percent = {60, 60, 60}}},
		{3, 60, 0, {.loss_percent = {100, 100, 100}}}, {2, 60, 0, {.loss_percent = {40, 40}}}, {5, 60, 0, {.loss_percent = {40, 40}}},
	};
	// clang-format on
	struct stage s;

	for (size_t run = 0; run < 20 * ARRAY_LEN(rows); run++) {
		size_t i = run % ARRAY_LEN(rows);
		start(&s, rows[i].seats, MINUTE_MS, (int)run);
		play(&s, rows[i].target, rows[i].minutes * MINUTE_MS);
		assert_int_equal(s.k.w->slot[ALERT_FAILURES].severity,
			rows[i].alerts ? SEVERITY_WARNING : SEVERITY_NONE);
		play(&s, (struct target){0}, 40 * MINUTE_MS);
		assert_int_equal(s.opened[ALERT_FAILURES], rows[i].alerts);
		assert_false(is_open(&s, ALERT_FAILURES));
		kit_clear(&s.k);
	}
}

/* The warning opens at a fifth, whatever the loss is. Its figure has to be that of the target. */
static void test_the_warning_has_the_true_loss(void **state UNUSED)
{
	struct stage s;
	int sum = 0;

	for (int run = 0; run < 20; run++) {
		start(&s, 3, MINUTE_MS, run);
		for (int minute = 0; minute < 60 && !is_open(&s, ALERT_FAILURES); minute++)
			play(&s, (struct target){.loss_percent = {40, 40, 40}}, MINUTE_MS);
		assert_in_range(packet_loss_percent(s.k.w), 30, 50);
		sum += packet_loss_percent(s.k.w);
		kit_clear(&s.k);
	}
	assert_in_range(sum / 20, 37, 43);
}

/* A failed check and its two confirmations are one turn of this balancer, so the next scheduled check fails too. */
static void test_one_probe_measures_the_share_of_a_balancer(void **state UNUSED)
{
	struct stage s;

	for (int run = 0; run < 20; run++) {
		start(&s, 1, 10000, run);
		s.k.w->wake_after_ms = 20000;
		play(&s, (struct target){.back_ends = 3}, 5 * MINUTE_MS);
		const struct partial *p = partial_of(s.k.w);
		assert_true(p->checks > 0);
		assert_in_range(100 * p->failed / p->checks, 25, 40);
		kit_clear(&s.k);
	}
}

/* With one probe, chance alone can stop the bursts. A short run of failures must not count as a total outage then. */
static void test_only_a_rate_limit_shortens_the_run(void **state UNUSED)
{
	struct stage s;

	start(&s, 1, 10000, 0);
	s.k.w->wake_after_ms = 20000;
	play(&s, (struct target){.back_ends = 3}, 5 * MINUTE_MS);
	s.k.w->pace = PACE_SCHEDULED;
	s.k.w->paced_at_ms = s.k.now_ms;
	play(&s, (struct target){.back_ends = 3}, 20000);
	assert_true(partial_of(s.k.w)->chance_failures_left > 0);
	kit_clear(&s.k);
}

/* ---- the table of requests in docs/quorum.md */

static int requests_in(struct stage *s, struct target target, int minutes)
{
	s->checks = 0;
	play(s, target, minutes * MINUTE_MS);
	return s->checks;
}

static void test_requests_are_few(void **state UNUSED)
{
	static const struct {
		int seats, after_error, most_a_minute;
	} rows[] = {{3, 6, 30}, {1, 15, 10}};
	struct stage s;

	for (int run = 0; run < 180; run++) {
		int i = run % 2, seats = rows[i].seats;
		start(&s, seats, MINUTE_MS, run);
		s.k.w->wake_after_ms = 2 * MINUTE_MS;
		s.k.w->rule.takes_samples = true;
		assert_int_equal(requests_in(&s, (struct target){0}, 10), 10 * seats);
		assert_in_range(requests_in(&s, (struct target){.errors = 1}, 30) - 30 * seats,
			2 * seats, rows[i].after_error);
		if (seats == 3) /* errors that are far apart cost no more than single ones */
			assert_in_range(requests_in(&s, (struct target){.back_ends = 20}, 15), 45,
				45 + 4 * rows[i].after_error);
		for (int k = 0; k < 3; k++)
			assert_in_range(
				requests_in(
					&s, (struct target){.per_mille = 100 + run % 9 * 100}, 10),
				10 * seats, 10 * rows[i].most_a_minute);
		kit_clear(&s.k);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_quarter_is_reported_within_15_minutes),
		cmocka_unit_test(test_half_for_ten_minutes_is_reported),
		cmocka_unit_test(test_a_round_robin_balancer_is_reported),
		cmocka_unit_test(test_the_alert_does_not_flap),
		cmocka_unit_test(test_noise_and_restarts_are_no_share),
		cmocka_unit_test(test_outages_regions_and_paths_are_no_share),
		cmocka_unit_test(test_the_alert_hides_no_other),
		cmocka_unit_test(test_stated_thresholds_close_the_alert),
		cmocka_unit_test(test_lasting_packet_loss_is_one_warning),
		cmocka_unit_test(test_only_a_rate_limit_shortens_the_run),
		cmocka_unit_test(test_the_warning_has_the_true_loss),
		cmocka_unit_test(test_one_probe_measures_the_share_of_a_balancer),
		cmocka_unit_test(test_requests_are_few),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
