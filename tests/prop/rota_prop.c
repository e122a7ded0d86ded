// SPDX-License-Identifier: MIT
/*
 * Who is on call, over random rotas, zones and exceptions:
 *   1. At every instant somebody is, for a time that contains the instant, and the same person at every instant of that time.
 *   2. Behind that time, somebody else is.
 *   3. It is the person that a second way finds: count the hand-overs since the first day, and look who has taken over last.
 *   4. A turn begins when a clock in the zone shows the time of the hand-over, whether it is summer or winter.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/prop/rng.h"

#include "coordinator/registry/receivers/receivers.h"
#include "coordinator/calendar/recurrence.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "tests/unit/size.h"

#include <stdio.h>
#include <string.h>

#define RUNS       test_runs(test_size(100, 300))
#define HOUR       INT64_C(3600000)
#define DAY        (24 * HOUR)
#define MEMBERS    5
#define EXCEPTIONS 4
#define FIRST_DAY  20454 /* 2026-01-01 */

static uint64_t seed;
/* With and without summer time, on both hemispheres, and with clocks that change by half an hour. */
static const char *const zones[] = {
	"UTC", "Asia/Tokyo", "Europe/Berlin", "America/New_York", "Australia/Lord_Howe"};

struct model {
	struct rota rota;
	char *member[MEMBERS], from[16], at[24];
	char name[MEMBERS][16];
	struct rota_exception exception[EXCEPTIONS];
	const char *zone;
	int64_t first_day, days;
	int minute;
};

static int64_t random_time(struct rng *r)
{
	return FIRST_DAY * DAY + (int64_t)rng_below(r, 700 * 24 * 60) * 60000 - 350 * DAY;
}

static void random_model(struct rng *r, struct model *m)
{
	int members = 1 + rng_below(r, MEMBERS), exceptions = rng_below(r, EXCEPTIONS + 1);
	char whole[TIME_TEXT_SIZE];
	memset(m, 0, sizeof(*m));
	for (int i = 0; i < MEMBERS; i++) {
		snprintf(m->name[i], sizeof(m->name[i]), "p%d", i);
		m->member[i] = m->name[i];
	}
	m->zone = zones[rng_below(r, (int)ARRAY_LEN(zones))];
	m->first_day = FIRST_DAY + rng_below(r, 200);
	m->days = 1 + rng_below(r, 14);
	m->minute = rng_below(r, 24 * 60);
	snprintf(m->from, sizeof(m->from), "%.10s", time_format(m->first_day * DAY, whole));
	snprintf(m->at, sizeof(m->at), "%02d:%02d", m->minute / 60, m->minute % 60);
	for (int i = 0; i < exceptions; i++) {
		int64_t from_wall_ms = random_time(r);
		m->exception[i] = (struct rota_exception){.who = m->member[rng_below(r, MEMBERS)],
			.from_wall_ms = from_wall_ms,
			.to_wall_ms = from_wall_ms + (1 + rng_below(r, 500)) * HOUR};
	}
	m->rota = (struct rota){.name = m->name[0],
		.members = {m->member, (size_t)members},
		.from = m->from,
		.turn_ms = m->days * DAY,
		.at = m->at,
		.exceptions = {m->exception, (size_t)exceptions}};
}

/* Counts hand-overs, one by one, from the first day on or back to it. */
static const char *expected(const struct model *m, int64_t wall_ms)
{
	int64_t n = 0, members = (int64_t)m->rota.members.n;
	for (size_t i = m->rota.exceptions.n; i-- > 0;)
		if (m->exception[i].from_wall_ms <= wall_ms && wall_ms < m->exception[i].to_wall_ms)
			return m->exception[i].who;
	while (recurrence_instant(m->zone, m->first_day + (n + 1) * m->days, m->minute) <= wall_ms)
		n++;
	while (recurrence_instant(m->zone, m->first_day + n * m->days, m->minute) > wall_ms)
		n--;
	return m->member[((n % members) + members) % members];
}

static void check_instant(struct rng *r, const struct model *m, int64_t wall_ms)
{
	void *held = recurrence_hold(m->zone);
	struct rota_shift s = rota_at(&m->rota, m->zone, wall_ms);
	assert_true(s.from_wall_ms <= wall_ms && wall_ms < s.to_wall_ms);
	assert_string_equal(s.who, expected(m, wall_ms));
	int64_t within =
		s.from_wall_ms + rng_below(r, 1000) * (s.to_wall_ms - s.from_wall_ms) / 1000;
	assert_string_equal(expected(m, within), s.who);
	assert_string_equal(expected(m, s.to_wall_ms - 1), s.who);
	/* Somebody who is alone has turns without end, which are cut off. */
	if (m->rota.members.n > 1)
		assert_string_not_equal(expected(m, s.to_wall_ms), s.who);
	if (m->rota.members.n > 1 && m->rota.exceptions.n == 0) {
		int64_t day = recurrence_day(m->zone, s.to_wall_ms);
		assert_int_equal(recurrence_instant(m->zone, day, m->minute), s.to_wall_ms);
		assert_int_equal((day - m->first_day) % m->days, 0);
	}
	recurrence_let_go(held);
}

static void test_laws(void **state UNUSED)
{
	struct rng r = {seed};
	struct model m;
	for (int i = 0; i < RUNS; i++) {
		random_model(&r, &m);
		for (int k = 0; k < 5; k++)
			check_instant(&r, &m, random_time(&r));
	}
}

/* What random input would hardly meet: the very instants of hand-overs, and those at which clocks change. */
static const struct {
	const char *zone, *at, *now, *who, *to;
} edges[] = {
	{"Asia/Tokyo", "09:00", "2026-01-12T00:00:00Z", "p1", "2026-01-19T00:00:00.000Z"},
	{"Asia/Tokyo", "09:00", "2026-01-11T23:59:59.999Z", "p0", "2026-01-12T00:00:00.000Z"},
	/* the turn before the first one is that of the last member */
	{"Asia/Tokyo", "09:00", "2026-01-04T23:59:59.999Z", "p2", "2026-01-05T00:00:00.000Z"},
	/* summer time begins on 29 March: this turn is an hour shorter, and the hand-over stays at nine */
	{"Europe/Berlin", "09:00", "2026-03-23T08:00:00Z", "p2", "2026-03-30T07:00:00.000Z"},
	{"Europe/Berlin", "09:00", "2026-10-25T12:00:00Z", "p2", "2026-10-26T08:00:00.000Z"},
};

static void test_edges(void **state UNUSED)
{
	char names[3][4] = {"p0", "p1", "p2"}, *members[] = {names[0], names[1], names[2]},
	     text[TIME_TEXT_SIZE];
	for (size_t i = 0; i < ARRAY_LEN(edges); i++) {
		const struct rota rota = {.members = {members, 3},
			.from = (char[]){"2026-01-05"},
			.turn_ms = 7 * DAY,
			.at = (char *)(uintptr_t)edges[i].at};
		int64_t now_wall_ms;
		assert_int_equal(time_parse(edges[i].now, &now_wall_ms), 0);
		struct rota_shift s = rota_at(&rota, edges[i].zone, now_wall_ms);
		if (strcmp(s.who, edges[i].who) != 0 ||
			strcmp(time_format(s.to_wall_ms, text), edges[i].to) != 0)
			fail_msg("%s in %s: %s until %s", edges[i].now, edges[i].zone, s.who, text);
	}
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_edges),
		cmocka_unit_test(test_laws),
	};
	seed = rng_seed(argc, argv);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
