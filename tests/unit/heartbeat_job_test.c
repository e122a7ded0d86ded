// SPDX-License-Identifier: MIT
/* When the reports of a job are due, and what follows when they come, come late, or do not come. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/jobs/job.h"
#include "coordinator/jobs/stored_job.h"
#include "proto/base/clock.h"
#include "quorate/attr.h"

#include <stdlib.h>
#include <string.h>

static int64_t at(const char *text)
{
	int64_t wall_ms;

	if (time_parse(text, &wall_ms) == -1)
		fail_msg("%s is no time", text);
	return wall_ms;
}

static struct schedule schedule_of(const char *target, const char *zone, int64_t grace_ms)
{
	const struct monitor m = {.target = (char *)(uintptr_t)target,
		.expect = &(struct expect){
			.grace_ms = grace_ms, .early_ms = UNSET, .run_time_ms = UNSET}};
	struct schedule s;

	schedule_open(&s, &m, zone);
	return s;
}

/* ---- when reports are due */

static void test_due(void **state UNUSED)
{
	static const struct {
		const char *target, *zone, *after, *due;
	} rows[] = {
		{"1h", NULL, "2026-12-24T03:31:00Z", "2026-12-24T04:31:00.000Z"},
		{"30 3 * * *", NULL, "2026-12-24T03:29:59Z", "2026-12-24T03:30:00.000Z"},
		{"30 3 * * *", NULL, "2026-12-24T03:30:00Z", "2026-12-25T03:30:00.000Z"},
		{"30 3 * * *", "Asia/Tokyo", "2026-12-24T03:30:00Z", "2026-12-24T18:30:00.000Z"},
		{"30 3 * * *", "No/Where", "2026-12-24T03:30:00Z", "2026-12-25T03:30:00.000Z"},
		{"* * * * *", NULL, "2026-12-31T23:59:30Z", "2027-01-01T00:00:00.000Z"},
		{"0 0 29 2 *", NULL, "2096-03-01T00:00:00Z", "2104-02-29T00:00:00.000Z"},
		/* Clocks go forward at 02:00: the hour from there on is left out. */
		{"30 2 * * *", "Europe/Berlin", "2027-03-27T12:00:00Z", "2027-03-28T01:00:00.000Z"},
		{"30 2 * * *", "Europe/Berlin", "2027-03-28T01:00:00Z", "2027-03-29T00:30:00.000Z"},
		/* Clocks go back at 03:00: the first 02:30 is meant. */
		{"30 2 * * *", "Europe/Berlin", "2026-10-24T12:00:00Z", "2026-10-25T00:30:00.000Z"},
		{"30 2 * * *", "Europe/Berlin", "2026-10-25T00:30:00Z", "2026-10-26T01:30:00.000Z"},
		/* With a star in minute or hour, cron makes nothing up, and runs the job in both hours. */
		{"30 */2 * * *", "Europe/Berlin", "2027-03-27T23:30:00Z",
			"2027-03-28T02:30:00.000Z"},
		{"30 * * * *", "Europe/Berlin", "2027-03-28T00:30:00Z", "2027-03-28T01:30:00.000Z"},
		{"*/20 2 28 3 *", "Europe/Berlin", "2027-01-01T00:00:00Z",
			"2028-03-28T00:00:00.000Z"},
		{"*/20 * * * *", "Europe/Berlin", "2026-10-25T00:10:00Z",
			"2026-10-25T00:20:00.000Z"},
		{"*/20 * * * *", "Europe/Berlin", "2026-10-25T00:40:00Z",
			"2026-10-25T01:00:00.000Z"},
		{"*/20 * * * *", "Europe/Berlin", "2026-10-25T01:00:00Z",
			"2026-10-25T01:20:00.000Z"},
		{"*/20 * * * *", "Europe/Berlin", "2026-10-25T01:40:00Z",
			"2026-10-25T02:00:00.000Z"},
		{"@hourly", "Europe/Dublin", "2026-10-25T00:00:00Z", "2026-10-25T01:00:00.000Z"},
		/* A zone in a calendar event goes first, as in systemd. calendar_event_test has the rest. */
		{"03:30 Asia/Tokyo", "Europe/Berlin", "2026-12-24T03:30:00Z",
			"2026-12-24T18:30:00.000Z"},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct schedule s = schedule_of(rows[i].target, rows[i].zone, UNSET);
		char text[TIME_TEXT_SIZE];
		assert_string_equal(
			time_format(schedule_next(&s, at(rows[i].after)), text), rows[i].due);
		schedule_close(&s);
	}
}

static void test_usual_grace(void **state UNUSED)
{
	static const struct {
		const char *target;
		int64_t grace_ms;
	} rows[] = {{"1d", 3600000}, {"5m", 300000}, {"*/10 * * * *", 600000}, {"@daily", 3600000}};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct schedule s = schedule_of(rows[i].target, NULL, UNSET);
		int64_t due = schedule_next(&s, at("2026-12-24T00:00:00Z"));
		assert_int_equal(schedule_grace_ms(&s, due), rows[i].grace_ms);
		schedule_close(&s);
	}
}

/* ---- stories: what happened when, and the state at the end */

struct act {
	const char *at;
	char what; /* s: start, 0 … 9: exit status, f: failure, t: only time, x: reports may have been lost until now, p: a pause ends */
};

static void play(struct heartbeat_job *job, const struct schedule *s, const struct act *act)
{
	int64_t now = at(act->at);

	if (act->what == 'x')
		job_resume(job, s, now);
	if (act->what == 'p')
		job_excuse(job, s, now);
	job_tick(job, s, now);
	if (act->what == 's')
		job_take(job, s, JOB_STARTED, 0, now);
	else if (act->what == 'f')
		job_take(job, s, JOB_ENDED_BADLY, 0, now);
	else if (act->what >= '0' && act->what <= '9')
		job_take(job, s, JOB_EXITED, act->what - '0', now);
}

#define DAY(time)  "2026-12-24T" time "Z"
#define NEXT(time) "2026-12-25T" time "Z"

static void test_early_is_an_option(void **state UNUSED)
{
	struct schedule s = schedule_of("30 3 * * *", NULL, UNSET);
	struct heartbeat_job job;

	s.early_ms = 3600000;
	job_init(&job, at(DAY("00:00:00")));
	job_take(&job, &s, JOB_SUCCEEDED, 0, at(DAY("02:30:00")));
	assert_false(job_resume(&job, &s, at(DAY("02:30:01"))));
	assert_int_equal(job_due(&job, &s), at(NEXT("03:30:00")));
	schedule_close(&s);
}

static void test_stories(void **state UNUSED)
{
	static const struct {
		const char *name, *target;
		struct act acts[6];
		enum job_state state;
	} rows[] = {
		{"ended", "30 3 * * *", {{DAY("03:31:00"), '0'}}, JOB_UP},
		{"failed", "30 3 * * *", {{DAY("03:31:00"), '3'}}, JOB_FAILED},
		{"failed without a status", "30 3 * * *", {{DAY("03:31:00"), 'f'}}, JOB_FAILED},
		{"never reported, within its first hour", "* * * * *", {{DAY("00:59:59"), 't'}},
			JOB_NEW},
		{"never reported", "* * * * *", {{DAY("01:02:00"), 't'}}, JOB_MISSING},
		{"within the grace time", "30 3 * * *",
			{{DAY("03:31:00"), '0'}, {NEXT("04:29:59"), 't'}}, JOB_UP},
		{"missing", "30 3 * * *", {{DAY("03:31:00"), '0'}, {NEXT("04:30:00"), 't'}},
			JOB_MISSING},
		{"a clock that is fast: the report belongs to the time that follows", "30 3 * * *",
			{{DAY("03:29:50"), '0'}, {DAY("12:00:00"), 't'}}, JOB_UP},
		{"five minutes early", "30 3 * * *",
			{{DAY("03:25:00"), '0'}, {DAY("12:00:00"), 't'}}, JOB_UP},
		{"more than five minutes early", "30 3 * * *",
			{{DAY("03:24:59"), '0'}, {DAY("04:30:00"), 't'}}, JOB_MISSING},
		{"early by a tenth of the period", "*/10 * * * *",
			{{DAY("03:29:00"), '0'}, {DAY("03:49:59"), 't'}}, JOB_UP},
		{"early by more than a tenth", "*/10 * * * *",
			{{DAY("03:28:59"), '0'}, {DAY("03:40:00"), 't'}}, JOB_MISSING},
		{"a report that is nearer to the previous time is not early", "30,32 3 * * *",
			{{DAY("03:30:10"), '0'}, {DAY("04:32:00"), 't'}}, JOB_MISSING},
		{"came back", "30 3 * * *",
			{{DAY("03:31:00"), '0'}, {NEXT("04:30:00"), 't'}, {NEXT("05:00:00"), '0'}},
			JOB_UP},
		{"a start is no recovery", "30 3 * * *",
			{{DAY("03:31:00"), '1'}, {NEXT("03:30:00"), 's'}, {NEXT("03:31:00"), 't'}},
			JOB_FAILED},
		{"runs within its time", "30 3 * * *",
			{{DAY("03:30:00"), 's'}, {DAY("04:29:59"), 't'}}, JOB_NEW},
		{"runs too long", "30 3 * * *", {{DAY("03:30:00"), 's'}, {DAY("04:30:00"), 't'}},
			JOB_TOO_LONG},
		{"starts again and again, and never ends", "10m",
			{{DAY("02:00:00"), '0'}, {DAY("02:05:00"), 's'}, {DAY("02:10:00"), 's'},
				{DAY("02:14:00"), 's'}, {DAY("02:15:00"), 't'}},
			JOB_TOO_LONG},
		{"an end makes up for all starts before it", "10m",
			{{DAY("02:05:00"), 's'}, {DAY("02:10:00"), 's'}, {DAY("02:11:00"), '0'},
				{DAY("02:20:00"), 's'}, {DAY("02:29:59"), 't'}},
			JOB_UP},
		{"ended after too long", "30 3 * * *",
			{{DAY("03:30:00"), 's'}, {DAY("04:30:00"), 't'}, {DAY("05:00:00"), '0'}},
			JOB_UP},
		/* Silence is no evidence about a time in which nobody could report. */
		{"lost when it was due", "30 3 * * *",
			{{DAY("03:31:00"), '0'}, {NEXT("03:40:00"), 'x'}, {NEXT("04:39:59"), 't'}},
			JOB_UP},
		{"lost, and then missing", "30 3 * * *",
			{{DAY("03:31:00"), '0'}, {NEXT("03:40:00"), 'x'}, {NEXT("04:40:00"), 't'}},
			JOB_MISSING},
		{"away long before it was due", "30 3 * * *",
			{{DAY("03:31:00"), '0'}, {DAY("12:00:00"), 'x'}, {NEXT("04:30:00"), 't'}},
			JOB_MISSING},
		{"away for days", "30 3 * * *",
			{{DAY("03:31:00"), '0'}, {"2026-12-30T12:00:00Z", 'x'},
				{"2026-12-30T12:00:01Z", 't'}},
			JOB_UP},
		{"the end was lost", "30 3 * * *",
			{{DAY("03:29:59"), 's'}, {DAY("03:50:00"), 'x'}, {DAY("04:50:00"), 't'}},
			JOB_TOO_LONG},
		{"due before the restart, and hangs", "30 3 * * *",
			{{DAY("03:30:00"), 's'}, {DAY("03:50:00"), 'x'}, {DAY("04:50:00"), 't'}},
			JOB_TOO_LONG},
		{"due before the restart, within another grace time", "30 3 * * *",
			{{DAY("03:30:00"), 't'}, {DAY("03:50:00"), 'x'}, {DAY("04:49:59"), 't'}},
			JOB_NEW},
		{"due before two restarts", "30 3 * * *",
			{{DAY("03:30:00"), 't'}, {DAY("03:50:00"), 'x'}, {DAY("04:40:00"), 'x'},
				{DAY("04:50:00"), 't'}},
			JOB_MISSING},
		{"a pause forgives what is owed", "30 3 * * *",
			{{DAY("03:30:00"), 't'}, {DAY("03:50:00"), 'p'}, {DAY("23:00:00"), 't'}},
			JOB_NEW},
		{"an outage does not end because nobody was there", "30 3 * * *",
			{{DAY("03:31:00"), '1'}, {NEXT("03:40:00"), 'x'}}, JOB_FAILED},
		{"every 10 minutes, and lost", "10m",
			{{DAY("02:00:00"), '0'}, {DAY("02:10:00"), 'x'}, {DAY("02:19:59"), 't'}},
			JOB_UP},
		{"every 10 minutes, and due after the restart", "10m",
			{{DAY("02:00:00"), '0'}, {DAY("02:09:00"), 'x'}, {DAY("02:20:00"), 't'}},
			JOB_MISSING},
		{"every 10 minutes, and then missing", "10m",
			{{DAY("02:00:00"), '0'}, {DAY("02:10:00"), 'x'}, {DAY("02:20:00"), 't'}},
			JOB_MISSING},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct schedule s = schedule_of(rows[i].target, NULL, UNSET);
		struct heartbeat_job job;
		job_init(&job, at(DAY("00:00:00")));
		for (const struct act *act = rows[i].acts; act->at; act++)
			play(&job, &s, act);
		if (job.state != (int)rows[i].state)
			fail_msg("%s: %s", rows[i].name, job_state_names[job.state]);
		schedule_close(&s);
	}
}

static void test_deadline_is_when_it_happens(void **state UNUSED)
{
	struct schedule s = schedule_of("30 3 * * *", "Asia/Tokyo", 60000);
	struct heartbeat_job job;
	int64_t deadline;

	job_init(&job, at(DAY("00:00:00")));
	job_take(&job, &s, JOB_EXITED, 0, at(DAY("18:31:00")));
	deadline = job_deadline(&job, &s);
	assert_int_equal(deadline, at(NEXT("18:31:00")));
	job_tick(&job, &s, deadline - 1);
	assert_int_equal(job.state, JOB_UP);
	job_tick(&job, &s, deadline);
	assert_int_equal(job.state, JOB_MISSING);
	assert_int_equal(job_deadline(&job, &s), INT64_MAX);
	schedule_close(&s);
}

/* ---- random restarts */

static int64_t draw(uint64_t *seed, int64_t below)
{
	*seed = *seed * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
	return (int64_t)((*seed >> 33) % (uint64_t)below);
}

/* Writes JOB as a document if it has CHANGED, as the coordinator does. */
static void store_if(bool changed, const struct heartbeat_job *job, json_t **stored)
{
	char token[] = "0123456789abcdef";
	const struct stored_job record = {.token = token, .job = *job};

	if (!changed)
		return;
	json_decref(*stored);
	*stored = schema_encode(&stored_job_schema, SCHEMA_WIRE, &record);
}

static struct heartbeat_job restore(const json_t *stored)
{
	struct problems problems = {0};
	struct stored_job record;

	assert_int_equal(
		schema_decode(&stored_job_schema, SCHEMA_WIRE, stored, &record, &problems), 0);
	struct heartbeat_job job = record.job;
	schema_clear(&stored_job_schema, &record);
	return job;
}

/* A job reports once, perhaps starts again, and is silent from then on, while coordinators come and go. Its next report must
 * have its alert: never early, and at most one grace time after the first restart that follows. It is excused only if it was due
 * while none ran. */
static void play_restarts(uint64_t number)
{
	static const char *const targets[] = {"10m", "1h", "*/15 * * * *", "0 * * * *"};
	uint64_t seed = number;
	int64_t grace_ms = (1 + draw(&seed, 1800)) * 1000, now = at(DAY("00:00:00")),
		latest = INT64_MAX;
	struct schedule s = schedule_of(targets[draw(&seed, 4)], NULL, grace_ms);
	struct heartbeat_job job;
	json_t *stored = NULL;

	job_init(&job, now);
	job_take(&job, &s, JOB_SUCCEEDED, 0, now);
	int64_t due = schedule_next(&s, now);
	bool hangs = draw(&seed, 2), owed = false, is_excused = false;
	store_if(true, &job, &stored);
	for (int run = 0; run < 1000 && job.state == JOB_UP; run++) {
		int64_t stop = now + 1 + draw(&seed, draw(&seed, 4) ? grace_ms : 3600000);
		for (int64_t next; (next = job_next_change(&job, &s)) <= stop;) {
			now = next > now ? next : now;
			store_if(job_tick(&job, &s, now), &job, &stored);
			if (hangs && !job.running && now == due) {
				job_take(&job, &s, JOB_STARTED, 0, now);
				store_if(true, &job, &stored);
			}
		}
		owed |= due <= stop;
		if (latest == INT64_MAX)
			latest = owed && due + grace_ms <= stop ? due + grace_ms : INT64_MAX;
		if (job.state != JOB_UP)
			break;
		if (latest <= stop)
			fail_msg("seed %d: the alert is missing", (int)number);
		now = stop + 1 + draw(&seed, draw(&seed, 4) ? 10000 : 7200000);
		job = restore(stored);
		store_if(job_resume(&job, &s, now), &job, &stored);
		if (!owed && due <= now) {
			owed = is_excused = true;
			hangs = false;
		}
		if (owed && latest == INT64_MAX)
			latest = now + grace_ms;
	}
	if (!owed || now < due + grace_ms || job.state != (hangs ? JOB_TOO_LONG : JOB_MISSING))
		fail_msg("seed %d: %s at the wrong time", (int)number, job_state_names[job.state]);
	assert_int_equal(job_is_excused(&job), is_excused);
	json_decref(stored);
	schedule_close(&s);
}

static void test_restarts_excuse_only_what_was_due_meanwhile(void **state UNUSED)
{
	for (uint64_t seed = 1; seed <= 2000; seed++)
		play_restarts(seed);
}

static void test_words(void **state UNUSED)
{
	struct schedule s = schedule_of("30 3 * * *", NULL, UNSET);
	struct heartbeat_job job;
	char text[257];

	job_init(&job, at(DAY("00:00:00")));
	job_take(&job, &s, JOB_STARTED, 0, at(DAY("03:30:00")));
	job_take(&job, &s, JOB_EXITED, 3, at(DAY("03:31:30.250")));
	assert_string_equal(job_words(&job, &s, text, sizeof(text)), "exit status 3 after 90s");
	job_take(&job, &s, JOB_EXITED, 3, at(DAY("03:32:00"))); /* the same report once more */
	assert_string_equal(job_words(&job, &s, text, sizeof(text)), "exit status 3 after 90s");
	job_take(&job, &s, JOB_EXITED, 3, at(DAY("03:34:00")));
	assert_string_equal(job_words(&job, &s, text, sizeof(text)), "exit status 3");
	job_take(&job, &s, JOB_SUCCEEDED, 0, at(DAY("03:40:00")));
	assert_string_equal(job_words(&job, &s, text, sizeof(text)), "the job reported success");
	job_tick(&job, &s, at(NEXT("04:30:00")));
	assert_string_equal(job_words(&job, &s, text, sizeof(text)),
		"a report was due at 2026-12-25T03:30:00.000Z; the last one arrived at "
		"2026-12-24T03:40:00.000Z");
	schedule_close(&s);
}

/* ---- output */

static void test_output(void **state UNUSED)
{
	static const struct {
		const char *in, *out;
	} rows[] = {
		{"one\ntwo\n", "one\ntwo"},
		{"\n\n \r\n", NULL},
		{"\x1b[31mred\x1b[0m\tx", " [31mred [0m\tx"},
		{"caf\xe9 au lait", "caf? au lait"},
		{"a\r\nb\r\n", "a \nb"},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		char *out = output_keep(rows[i].in, strlen(rows[i].in));
		if (rows[i].out)
			assert_string_equal(out, rows[i].out);
		else
			assert_null(out);
		free(out);
	}
}

static void test_only_the_end_of_much_output(void **state UNUSED)
{
	size_t n = OUTPUT_KEPT_BYTES * 3 + 1;
	char *much = malloc(n), *out;

	assert_non_null(much);
	for (size_t i = 0; i < n; i += 3) /* characters of three bytes, of which one is cut */
		memcpy(much + i, "\xe6\x97\xa5", n - i < 3 ? n - i : 3);
	out = output_keep(much, n - 1);
	assert_true(strlen(out) <= OUTPUT_KEPT_BYTES);
	assert_memory_equal(out, "\xe6\x97\xa5", 3);
	free(out);
	free(much);
	assert_string_equal(output_tail("first\nsecond\nthird", 12), "second\nthird");
	assert_string_equal(output_tail("first\nsecond\nthird", 11), "third");
	assert_string_equal(output_tail("a long line", 4), "line");
}

static void test_a_clock_that_was_ahead_delays_no_alert(void **state UNUSED)
{
	struct schedule s = schedule_of("5m", NULL, UNSET);
	struct heartbeat_job job;

	for (int running = 0; running < 2; running++) {
		job_init(&job, at(DAY("00:00:00")));
		job_take(&job, &s, JOB_SUCCEEDED, 0, at(DAY("15:00:00")));
		if (running)
			job_take(&job, &s, JOB_STARTED, 0, at(DAY("15:04:00")));
		assert_true(job_resume(&job, &s, at(DAY("03:00:00"))));
		assert_int_equal(
			job_deadline(&job, &s), at(running ? DAY("03:05:00") : DAY("03:10:00")));
	}
	schedule_close(&s);
}

static void test_next_failure_after_a_close(void **state UNUSED)
{
	// clang-format off
	static const struct {
		const char *target, *starts[2], *closed, *next;
		int state;
	} rows[] = {
		/* The job has failed at 01:02. It has a grace time of 20 minutes, and may run for 5. */
		{"0 * * * *", {NULL}, DAY("01:01:00"), DAY("01:02:00"), JOB_FAILED},
		{"0 * * * *", {NULL}, DAY("01:02:00"), DAY("02:20:00"), JOB_MISSING},
		{"0 * * * *", {NULL}, DAY("07:10:00"), DAY("07:20:00"), JOB_MISSING},
		{"0 * * * *", {NULL}, DAY("07:20:00"), DAY("08:20:00"), JOB_MISSING},
		{"1h", {NULL}, DAY("07:30:00"), DAY("08:22:00"), JOB_MISSING},
		{"0 * * * *", {DAY("02:00:00")}, DAY("01:30:00"), DAY("02:05:00"), JOB_TOO_LONG},
		{"0 * * * *", {DAY("02:00:00"), DAY("02:04:00")}, DAY("01:30:00"), DAY("02:05:00"), JOB_TOO_LONG},
		{"0 * * * *", {DAY("02:00:00")}, DAY("02:10:00"), DAY("03:20:00"), JOB_MISSING},
		{"0 * * * *", {DAY("02:00:00"), DAY("03:00:00")}, DAY("02:10:00"), DAY("03:05:00"), JOB_TOO_LONG},
		{"0 * * * *", {DAY("02:00:00"), DAY("03:24:00")}, DAY("02:30:00"), DAY("03:25:00"), JOB_TOO_LONG},
	};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct schedule s = schedule_of(rows[i].target, NULL, 1200000);
		struct heartbeat_job job;
		int64_t closed = at(rows[i].closed), next = at(rows[i].next);

		s.run_time_ms = 300000;
		job_init(&job, at(DAY("00:00:00")));
		job_take(&job, &s, JOB_EXITED, 1, at(DAY("01:02:00")));
		for (int k = 0; k < 2 && rows[i].starts[k]; k++)
			job_take(&job, &s, JOB_STARTED, UNSET, at(rows[i].starts[k]));
		if (job_fail_again(&job, &s, closed, next - 1) ||
			!job_fail_again(&job, &s, closed, next))
			fail_msg("row %zu does not fail at %s", i, rows[i].next);
		assert_int_equal(job.state, rows[i].state);
		assert_false(job_fail_again(&job, &s, next, next));
		job_take(&job, &s, JOB_SUCCEEDED, UNSET, next);
		assert_int_equal(job_next_failure(&job, &s, closed), INT64_MAX);
		schedule_close(&s);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_due),
		cmocka_unit_test(test_usual_grace),
		cmocka_unit_test(test_stories),
		cmocka_unit_test(test_early_is_an_option),
		cmocka_unit_test(test_deadline_is_when_it_happens),
		cmocka_unit_test(test_restarts_excuse_only_what_was_due_meanwhile),
		cmocka_unit_test(test_a_clock_that_was_ahead_delays_no_alert),
		cmocka_unit_test(test_next_failure_after_a_close),
		cmocka_unit_test(test_words),
		cmocka_unit_test(test_output),
		cmocka_unit_test(test_only_the_end_of_much_output),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
