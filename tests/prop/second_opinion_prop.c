// SPDX-License-Identifier: MIT
/*
 * The statements of coordinator/core/tolerance.h about second opinions, by brute force through a real
 * watch. An outage that nobody disputes is confirmed at the same instant as without them. Tables
 * follow for the limits of the rules in second_opinion.h.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/outage/second_opinion.h"
#include "coordinator/core/tolerance.h"

#include <string.h>

#define N_MAX       6
#define START_MS    1000000
#define TIMEOUT_MS  10000
#define GAP_MS      3000
#define DEADLINE_MS (TIMEOUT_MS + 2000)
#define NEVER       (-1)
#define SECOND(i)   ((uint32_t)(100 + (i)))

struct stage {
	alignas(struct watch) unsigned char room[WATCH_SIZE(N_MAX)];
	struct watch *w;
	struct second_opinions opinions;
	int64_t now_ms, next_ms;
};

/* U, W: up, warning; D: down with a timeout; E: down with status 503; N: the probe cannot check. */
static struct vote vote_of(char letter, int64_t now_ms)
{
	int verdict = letter == 'U'                    ? VERDICT_UP
		      : letter == 'W'                  ? VERDICT_WARNING
		      : letter == 'D' || letter == 'E' ? VERDICT_DOWN
						       : VERDICT_NONE;

	return (struct vote){.present = true,
		.verdict = verdict,
		.reason = letter == 'D'   ? REASON_TCP_TIMEOUT
			  : letter == 'E' ? REASON_HTTP_STATUS
					  : REASON_OK,
		.started_at_ms = now_ms,
		.ended_at_ms = now_ms,
		.revision = 1};
}

static void tick(struct stage *s)
{
	struct watch_actions actions = {0};

	s->next_ms = watch_tick(s->w, s->now_ms, &actions);
}

/* The seats say what SEATS has for each in ROUND (0: a scheduled check); '-': nothing. */
static void say(struct stage *s, const char *seats, int64_t round)
{
	for (int i = 0; seats[i]; i++) {
		struct vote vote = vote_of(seats[i], s->now_ms);
		if (seats[i] != '-')
			watch_take(s->w, (uint32_t)i + 1, round, &vote, s->now_ms);
	}
	tick(s);
}

/* Plays a burst up to the results of its last round. */
static void begin(struct stage *s, int q, bool option, const char *first, const char *last)
{
	int n = (int)strlen(first);
	struct watch_rule rule = {.quorum = {n, q, 1},
		.revision = 1,
		.interval_ms = 60000,
		.timeout_ms = TIMEOUT_MS,
		.rounds = 2,
		.opinions = option ? OPINIONS_DECIDE : OPINIONS_NONE,
		.gap_ms = GAP_MS,
		.undetermined_after_ms = 120000};

	*s = (struct stage){.now_ms = START_MS};
	s->w = (struct watch *)(void *)s->room;
	watch_init(s->w, &rule, n);
	s->w->opinions = option ? &s->opinions : NULL;
	for (int i = 0; i < n; i++)
		watch_seat(s->w, i, i, (uint32_t)i + 1);
	say(s, first, 0);
	s->now_ms++;
	say(s, first, 1);
	assert_int_equal(s->opinions.n, 0);
	s->now_ms = START_MS + GAP_MS;
	say(s, last, 2);
}

/* Asks the second probes, which respond at once with what SECONDS has for their seats; ' ': there is none. */
static void ask(struct stage *s, const char *seconds)
{
	for (int i = 0; i < s->opinions.n; i++) {
		struct second_opinion *o = &s->opinions.item[i];
		char letter = seconds[o->voter - 1];
		struct vote vote = vote_of(letter, s->now_ms);
		if (letter != ' ')
			o->key = SECOND(o->voter);
		if (letter != ' ' && letter != '-')
			assert_int_equal(
				second_opinion_record_result(s->w, o->key, 1, &vote, s->now_ms), i);
	}
	tick(s);
}

/* How long after the last round the outage is confirmed, or NEVER. */
static int64_t finish(struct stage *s)
{
	while (s->w->burst.goal != BURST_NONE) {
		s->now_ms = s->next_ms;
		tick(s);
	}
	return s->w->down ? s->w->decided_at_ms - START_MS - GAP_MS : NEVER;
}

static int64_t play(int q, const char *first, const char *last, const char *seconds)
{
	struct stage s;

	begin(&s, q, seconds != NULL, first, last);
	if (seconds)
		ask(&s, seconds);
	return finish(&s);
}

/* ---- tolerance */

/* Whether some behaviour of the liars, which come first in SEATS, gives a confirmation, or with
 * CONFIRMED false none. */
static bool can_end(int q, int b, char *seats, const char *seconds, bool confirmed)
{
	int behaviours = 1;

	for (int i = 0; i < b; i++)
		behaviours *= 4;
	for (int k = 0; k < behaviours; k++) {
		for (int i = 0, rest = k; i < b; i++, rest /= 4)
			seats[i] = "UDE-"[rest % 4];
		int64_t took_ms = play(q, seats, seats, seconds);
		if (!strchr(seats, 'U'))
			assert_int_equal(took_ms, play(q, seats, seats, NULL));
		if ((took_ms != NEVER) == confirmed)
			return true;
	}
	return false;
}

/* The liars, the broken paths, the seats that see TARGET, and the silent ones. */
static void fill(char *seats, int n, const struct seat_faults *f, char target)
{
	memset(seats, target, (size_t)n);
	memset(seats + f->lying, 'D', (size_t)f->broken);
	memset(seats + n - f->silent, '-', (size_t)f->silent);
}

static void check_case(int n, int q, struct seat_faults f)
{
	struct quorum_rule rule = {n, q, 1};
	char seats[N_MAX + 1] = "", seconds[N_MAX + 1] = "";

	fill(seats, n, &f, 'U');
	for (f.cleared = 0; f.cleared <= f.broken; f.cleared++) {
		memset(seconds, 'D', (size_t)n);
		memset(seconds, 'U', (size_t)f.lying + (size_t)f.cleared);
		assert_int_equal(!can_end(q, f.lying, seats, seconds, true),
			tolerance_no_false_alert(&rule, &f));
	}
	fill(seats, n, &f, 'D');
	for (; f.lying_opinions <= n - f.lying - f.silent; f.lying_opinions++) {
		memset(seconds, 'D', (size_t)n);
		memset(seconds + f.lying, 'U', (size_t)f.lying_opinions);
		assert_int_equal(!can_end(q, f.lying, seats, seconds, false),
			tolerance_no_missed_alert(&rule, &f));
	}
}

static void test_tolerance(void **state)
{
	(void)state;
	for (int n = 1; n <= N_MAX; n++)
		for (int q = 1; q <= n; q++)
			for (int b = 0; b <= n && b <= 3; b++)
				for (int p = 0; b + p <= n; p++)
					for (int c = 0; b + p + c <= n; c++)
						check_case(n, q,
							(struct seat_faults){.lying = b,
								.broken = p,
								.silent = c});
}

/* ---- limits */

static void test_delays(void **state)
{
	static const struct {
		const char *first, *last, *seconds;
		int64_t took_ms;
	} cases[] = {
		{"DDDUU", "DDDUU", "DDD  ", 0},
		{"DDDUU", "DDDUU", "     ", 1},
		{"DDDUU", "DDDUU", "DND  ", 0},
		{"DDDUU", "DDDUU", "D-D  ", DEADLINE_MS},
		{"DDDUU", "DDDUU", "DWD  ", NEVER},
		{"DDDWW", "DDDWW", "U--  ", NEVER},
		{"DDDDU", "DDDDU", "DDD- ", 0}, /* the missing opinion cannot change anything */
		{"DDDUU", "DDDDD", "UUUUU", 0}, /* the outage has become unanimous */
		{"DDDDD", "DDDUU", "UDD  ", NEVER},
		{"DDDUU", "DDD--", "UDD  ", NEVER}, /* a slow success still disputes it */
		{"EEEUU", "EEEUU", "UUU  ", 0},     /* an error of the target is never overruled */
		{"EEDUU", "EEDUU", "UUU  ", NEVER},
		{"EEDUU", "EEDUU", "UUD  ", 0},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		assert_int_equal(
			play(3, cases[i].first, cases[i].last, cases[i].seconds), cases[i].took_ms);
}

static void test_only_the_requested_result_counts(void **state)
{
	struct stage s;

	(void)state;
	begin(&s, 2, true, "DDU", "DDU");
	ask(&s, "-- ");
	int64_t last_ms = s.now_ms + DEADLINE_MS - 1;
	struct vote up = vote_of('U', s.now_ms), revised = up;
	revised.revision++;
	assert_int_equal(second_opinion_record_result(s.w, SECOND(3), 1, &up, last_ms), -1);
	assert_int_equal(second_opinion_record_result(s.w, SECOND(1), 3, &up, last_ms), -1);
	assert_int_equal(second_opinion_record_result(s.w, SECOND(1), 1, &revised, last_ms), -1);
	assert_int_equal(second_opinion_record_result(s.w, SECOND(1), 1, &up, last_ms + 1), -1);
	assert_int_equal(second_opinion_record_result(s.w, SECOND(1), 1, &up, last_ms), 0);
	assert_int_equal(second_opinion_record_result(s.w, SECOND(1), 1, &up, last_ms), -1);
}

static void test_stances(void **state)
{
	struct stage s;

	(void)state;
	begin(&s, 2, true, "DDDU", "DDDU");
	ask(&s, "UD- ");
	assert_int_equal(second_opinion_stance(s.w, 0, s.now_ms), STANCE_NONE);
	assert_int_equal(finish(&s), DEADLINE_MS);
	int64_t last_ms = s.now_ms + 8 * 60000 - 1;
	assert_int_equal(second_opinion_stance(s.w, 0, last_ms), STANCE_DISSENTS);
	assert_int_equal(second_opinion_stance(s.w, 1, last_ms), STANCE_AGREES);
	assert_int_equal(second_opinion_stance(s.w, 2, last_ms), STANCE_NONE);
	assert_int_equal(second_opinion_stance(s.w, 0, last_ms + 1), STANCE_NONE);
}

/* Otherwise the one probe that is right would be put into quarantine. */
static void test_overruled_voters_dissent(void **state)
{
	enum stance stances[3];
	struct tally tally;
	struct stage s;

	(void)state;
	begin(&s, 2, true, "DDU", "DDU");
	ask(&s, "UU ");
	watch_stances(s.w, s.now_ms, stances, &tally);
	assert_int_equal(stances[0], STANCE_DISSENTS);
	assert_int_equal(stances[2], STANCE_AGREES);
	s.now_ms++;
	say(&s, "UUU", 0);
	assert_false(s.opinions.overruled);
}

static void test_choice(void **state)
{
	/* The voters 1 and 2 share a region, as with `domain: probe`. */
	static const struct candidate c[] = {{1, 11, 7, true, false, 0}, {2, 12, 7, true, false, 0},
		{3, 13, 8, true, false, 0}, {4, 14, 7, false, false, 0}, {5, 15, 7, true, true, 0},
		{6, 16, 8, true, false, 0}, {7, 17, 7, true, false, 0}, {8, 18, 7, true, false, 0}};
	unsigned chosen = 0;
	struct stage s;

	(void)state;
	begin(&s, 2, true, "DDU", "DDU");
	assert_false(second_opinion_is_possible(s.w, 1, c, 6));
	assert_true(second_opinion_is_possible(s.w, 1, c, 7));
	for (s.opinions.first_round = 1; s.opinions.first_round < 40; s.opinions.first_round += 2)
		chosen |= 1U << second_opinion_choose(s.w, 0, 42, c, 8);
	assert_int_equal(chosen, 1U << 7 | 1U << 8);
	s.opinions.item[0].key = 7;
	assert_int_equal(second_opinion_choose(s.w, 1, 42, c, 7), 0);
}

/* By default, a region without a seat stands in for one that has no second probe. */
static void test_choice_of_another_region(void **state)
{
	static const struct candidate c[] = {{1, 11, 7, true, false, 0}, {2, 12, 8, true, false, 0},
		{3, 13, 9, true, false, 0}, {4, 14, 9, true, false, 0}, {5, 15, 10, true, false, 0},
		{6, 16, 7, true, false, 0}};
	struct stage s;

	(void)state;
	begin(&s, 2, true, "DDU", "DDU");
	assert_int_equal(second_opinion_choose(s.w, 1, 42, c, 6), 0);
	s.w->rule.opinions = OPINIONS_DELAY;
	for (uint64_t hash = 0; hash < 20; hash++) {
		assert_int_equal(second_opinion_choose(s.w, 0, hash, c, 6), 6);
		assert_int_equal(second_opinion_choose(s.w, 1, hash, c, 6), 5);
	}
	assert_int_equal(second_opinion_choose(s.w, 1, 42, c, 4), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_tolerance),
		cmocka_unit_test(test_delays),
		cmocka_unit_test(test_only_the_requested_result_counts),
		cmocka_unit_test(test_stances),
		cmocka_unit_test(test_overruled_voters_dissent),
		cmocka_unit_test(test_choice),
		cmocka_unit_test(test_choice_of_another_region),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
