// SPDX-License-Identifier: MIT
/* Who learns of an unreachable database and of a lost standby, and when, with the real outbox. */
#include "tests/unit/channel_kit.h"
#include "tests/unit/virtual_time.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/cluster/without_membership.h"
#include "coordinator/coordinator.h"
#include "coordinator/health/database_page.h"
#include "coordinator/health/own_problems.h"
#include "proto/base/text.h"

#define WAKE_MS (12 * SECOND_MS)
/* The keys of a channel. The last one gets the URL of the mock. */
#define PAGER   "\"pagerduty\":\"01234567890123456789012345678901\",\"events_url\""
#define SMS     "\"sms\":\"+819000000001\"," TWILIO_KEYS ",\"api_url\""
#define PUSH    "\"digest\":\"0s\",\"ntfy\""
#define CHAT    "\"digest\":\"0s\",\"slack\""
#define PROGRAM "\"webhook\""

static struct world {
	struct stage *s;
	struct coordinator c;
	struct own_problems *own_problems;
	struct channel_conf conf;
	bool is_unreachable, has_active_peer, receiver_fails;
	int64_t began_at_ms;
	char heard[512]; /* SECONDS:WHAT for each message */
} w;

bool store_is_unreachable(const struct store *store UNUSED, enum store_part part UNUSED)
{
	return w.is_unreachable;
}

char *without_membership_database_error(const struct store_place *place UNUSED)
{
	return w.is_unreachable ? mem_strdup("connection refused") : NULL;
}

bool without_membership_finds_active(const struct coordinator *c UNUSED,
	const struct store_place *place UNUSED, const json_t *addresses UNUSED)
{
	return w.has_active_peer;
}

static const char *respond(const char *body)
{
	json_t *m = json_loads(body, 0, NULL);
	const char *what = value_text(m, "event_action", value_text(m, "type", m ? "chat" : "sms"));
	size_t n = strlen(w.heard);

	if (json_object_get(m, "priority"))
		what = value_int(m, "priority", 0) == 5   ? "loud"
		       : value_int(m, "priority", 0) == 2 ? "quiet"
							  : "plain";
	snprintf(w.heard + n, sizeof(w.heard) - n, "%s%d:%s", n ? " " : "",
		(int)((clock_now_ms() - w.began_at_ms) / SECOND_MS),
		strchr(what, '.') ? strchr(what, '.') + 1 : what);
	json_decref(m);
	return w.receiver_fails ? ERROR500 : OK200;
}

static void open_world(const char *keys, int64_t wake_after_ms)
{
	static char location[] = "postgresql://db", address[] = "one:7443";
	struct problems p = {0};
	void *state;

	assert_int_equal(setup(&state), 0);
	struct stage *s = state;
	char *all = mem_printf("%s:\"%s\"", keys, s->url[0]);

	w = (struct world){.s = s,
		.c = {.loop = s->f->loop, .store = s->f->store, .notify = s->notify},
		.began_at_ms = clock_now_ms()};
	w.c.curl = s->curl;
	w.c.conf = (struct coordinator_conf){.wake_after_ms = wake_after_ms,
		.state_dir = s->f->folder,
		.store = location,
		.cluster_address = address,
		.channels = {.item = &w.conf, .n = 1}};
	setenv("QUORATE_BOOT_ID", "first", 1);
	s->receiver.respond = respond;
	notify_set_times(s->notify, &outbox_times_standard);
	w.c.alerts = alerts_new(w.c.store, s->notify, "http://q");
	alerts_register_with_outbox(w.c.alerts);
	alerts_set_delays(w.c.alerts, 0, wake_after_ms);
	notify_set_planner(s->notify, alerts_outbox_callbacks(w.c.alerts));
	if (channel_decode(all, &w.conf, &p) == -1)
		fail_msg("%s: %s", all, p.item[0].message);
	free(all);
	notify_configure(s->notify, &w.conf, 1);
	w.own_problems = own_problems_open(&w.c);
}

static void close_world(void)
{
	void *state = w.s;

	test_settle(w.c.loop);
	own_problems_close(w.own_problems);
	alerts_free(w.c.alerts);
	teardown(&state);
	schema_clear(&channel_conf_schema, &w.conf);
}

static void set_store(bool fails, bool is_unreachable)
{
	static char detail[] = "it has failed";

	w.is_unreachable = is_unreachable;
	w.c.store_problem[STORE_PART_STATE] = fails ? detail : NULL;
	own_problems_follow_store(w.own_problems, STORE_PART_STATE);
}

static void set_standby(bool is_missing)
{
	w.c.standby_problem = is_missing ? "there is no standby" : NULL;
	own_problems_follow_standby(w.own_problems);
}

/* The new run knows of no problem yet. */
static void restart_run(void)
{
	own_problems_close(w.own_problems);
	w.c.store_problem[STORE_PART_STATE] = NULL;
	w.c.standby_problem = NULL;
	w.own_problems = own_problems_open(&w.c);
}

/* What could not be committed is lost with the process. */
static void exit_run(void)
{
	own_problems_close(w.own_problems);
	w.own_problems = NULL;
}

/* Every two seconds, as systemd does it. */
static void fail_starts(int64_t for_ms)
{
	w.is_unreachable = true;
	for (int64_t until_ms = clock_now_ms() + for_ms; clock_now_ms() < until_ms;) {
		test_advance(w.c.loop, 2 * SECOND_MS);
		database_page_note_failed_start(&w.c, NULL);
	}
}

/*
 * A number in SCRIPT is seconds that pass. D: the database is unreachable. F: it is full. d: it works.
 * S: the standby is reported as missing, a minute after it was lost. s: it is back. R: a restart.
 * X: the process exits. A number and x: its starts fail for so long. B: the host boots.
 * A and a: another coordinator is active, and is not. N and n: the receiver fails, and works.
 * W: without_database is wait.
 */
static void play(const char *script)
{
	for (char *at = (char *)(uintptr_t)script; *at;) {
		if (*at >= '0' && *at <= '9') {
			int64_t for_ms = strtol(at, &at, 10) * SECOND_MS;
			if (*at == 'x')
				fail_starts(for_ms);
			else
				test_advance(w.c.loop, for_ms);
			continue;
		}
		if (strchr("DFd", *at))
			set_store(*at != 'd', *at == 'D');
		else if (strchr("Ss", *at))
			set_standby(*at == 'S');
		else if (*at == 'R')
			restart_run();
		else if (*at == 'X')
			exit_run();
		else if (*at == 'B')
			setenv("QUORATE_BOOT_ID", "second", 1);
		else if (strchr("Aa", *at))
			w.has_active_peer = *at == 'A';
		else if (strchr("Nn", *at))
			w.receiver_fails = *at == 'N';
		else if (*at == 'W')
			w.c.conf.without_database = WITHOUT_DATABASE_WAIT;
		at++;
	}
	test_advance(w.c.loop, 2 * WAKE_MS);
}

struct row {
	const char *keys, *script, *heard;
};

static void check_rows(int64_t wake_after_ms, const struct row *rows, size_t n)
{
	int failures = 0;

	for (const struct row *r = rows; r < rows + n; r++) {
		open_world(r->keys, wake_after_ms);
		play(r->script);
		if (strcmp(w.heard, r->heard) != 0) {
			print_error("%s, \"%s\": \"%s\" instead of \"%s\"\n", r->keys, r->script,
				w.heard, r->heard);
			failures++;
		}
		close_world();
	}
	assert_int_equal(failures, 0);
}

static void a_brief_outage_of_the_database_only_informs(void **state UNUSED)
{
	static const struct row rows[] = {
		{PAGER, "D 11 d", ""},
		{SMS, "D 11 d", ""},
		{PUSH, "D 11 d", "0:quiet 11:quiet"},
		{CHAT, "D 11 d", "0:chat 11:chat"},
		{PAGER, "D 10 d 13 D 10 d", ""},
	};
	check_rows(WAKE_MS, rows, ARRAY_LEN(rows));
}

/* A pager first gets a resolve, for an incident that an earlier run may have left open. */
static void an_outage_that_lasts_wakes_once(void **state UNUSED)
{
	static const struct row rows[] = {
		{PAGER, "D 60 d", "12:resolve 12:trigger 60:resolve"},
		{SMS, "D 90 d", "12:sms 90:sms"},
		{PUSH, "D 60 d", "0:quiet 12:loud 60:quiet 60:quiet"},
		{CHAT, "D 60 d", "0:chat 60:chat"},
		{PAGER, "D 13 d 1 D 13 d",
			"12:resolve 12:trigger 13:resolve 26:resolve 26:trigger 27:resolve"},
	};
	check_rows(WAKE_MS, rows, ARRAY_LEN(rows));
}

static void a_crash_loop_adds_up(void **state UNUSED)
{
	static const struct row rows[] = {
		{PAGER, "D 5 d 1 D 5 d 1 D 5 d 1 D 5 d", "14:resolve 14:trigger 35:resolve"},
		{PAGER, "D 10 d 11 D 10 d", "23:resolve 23:trigger 43:resolve"},
	};
	check_rows(WAKE_MS, rows, ARRAY_LEN(rows));
}

static void a_lost_standby_wakes_after_15_minutes(void **state UNUSED)
{
	static const struct row rows[] = {
		{PAGER, "60 S 850 s", "900:trigger 910:resolve"},
		{PUSH, "60 S 30 s", "60:quiet 90:quiet"},
		{CHAT, "60 S 30 s", "60:chat 90:chat"},
	};
	check_rows(WAKE_MS, rows, ARRAY_LEN(rows));
}

static void a_restart_neither_wakes_nor_leaves_an_incident_open(void **state UNUSED)
{
	static const struct row rows[] = {
		{PAGER, "D 20 R", "12:resolve 12:trigger 32:resolve"},
		{PAGER, "D 20 R 5 D 30 d", "12:resolve 12:trigger 67:resolve"},
		{PAGER, "S 850 R 5 S 30", "840:trigger"},
		{PAGER, "S 10 R 5 S 30 s", ""},
		{SMS, "S 10 R", ""},
	};
	check_rows(WAKE_MS, rows, ARRAY_LEN(rows));
}

static void a_start_without_the_database_sends_the_page_once(void **state UNUSED)
{
	static const struct row rows[] = {
		{PAGER, "D 6 X 90x", "14:resolve 14:trigger"},
		{SMS, "D 6 X 90x", "14:sms"},
		{PUSH, "D 6 X 90x", "0:quiet 14:loud"},
		{CHAT, "D 6 X 90x", "0:chat"},
		{PROGRAM, "D 6 X 90x", "0:degraded"},
		/* The process has exited before it noticed. */
		{PAGER, "X 90x", "14:resolve 14:trigger"},
		{SMS, "D 20 X 90x", "12:sms"},
		{SMS, "D 6 X N 50x n 90x", "14:sms 44:sms 74:sms"},
		{SMS, "D 6 X 10x B 90x", "14:sms"},
		{PAGER, "W D 6 X 90x", ""},
	};
	check_rows(WAKE_MS, rows, ARRAY_LEN(rows));
	check_rows(0, &(struct row){PAGER, "X 90x", "2:resolve 2:trigger"}, 1);
}

static void a_start_with_the_database_drops_the_page_or_resolves_it(void **state UNUSED)
{
	static const struct row rows[] = {
		{PAGER, "D 6 X 4x R", ""},
		{PAGER, "D 6 X 4x R 20 X 10x", ""},
		{PAGER, "D 6 X 10x R", "14:resolve 14:trigger 28:resolve"},
		{PAGER, "D 6 X 10x R 2 R", "14:resolve 14:trigger 30:resolve"},
		{SMS, "D 6 X 10x R 80 X 20x", "14:sms 28:sms 110:sms"},
	};
	check_rows(WAKE_MS, rows, ARRAY_LEN(rows));
}

static void the_wait_begins_again(void **state UNUSED)
{
	static const struct row rows[] = {
		{PAGER, "D 10 X 20 B 12x R", ""},
		{PAGER, "D 10 X 20 B 20x", "44:resolve 44:trigger"},
		{PAGER, "D 6 X A 90x", ""},
		{PAGER, "D 6 X A 30x a 20x", "48:resolve 48:trigger"},
	};
	check_rows(WAKE_MS, rows, ARRAY_LEN(rows));
	/* The coordinator was stopped on purpose, and is started shortly before the database. */
	check_rows(2 * MINUTE_MS, &(struct row){PAGER, "D 10 X 500 30x", ""}, 1);
	check_rows(2 * MINUTE_MS, &(struct row){PAGER, "D 100 X 100 10x", ""}, 1);
}

static void other_problems_wake_at_once(void **state UNUSED)
{
	static const struct row rows[] = {
		{PAGER, "F 60 d", "0:trigger 60:resolve"},
		{PUSH, "F 60 d", "0:loud 60:quiet"},
		{PAGER, "F 10 R 5 D 10 d", "0:trigger 15:trigger 25:resolve"},
	};
	check_rows(WAKE_MS, rows, ARRAY_LEN(rows));
}

static void without_a_wait_the_database_wakes_at_once(void **state UNUSED)
{
	static const struct row rows[] = {
		{PAGER, "D 60 d", "0:resolve 0:trigger 60:resolve"},
		{SMS, "D 60 d", "0:sms 60:sms"},
		{PUSH, "D 60 d", "0:quiet 0:loud 60:quiet 60:quiet"},
		{PAGER, "S 30 s", ""},
	};
	check_rows(0, rows, ARRAY_LEN(rows));
}

static void programs_get_the_same_events_in_any_case(void **state UNUSED)
{
	static const struct row rows[] = {
		{PROGRAM, "D 3 d 2 D 30 d", "0:degraded 3:recovered 5:degraded 35:recovered"},
		{PROGRAM, "S 30 s", "0:degraded 30:recovered"},
		{PROGRAM, "S 30 R", "0:degraded 40:recovered"},
	};
	check_rows(WAKE_MS, rows, ARRAY_LEN(rows));
	check_rows(0, rows, ARRAY_LEN(rows));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_brief_outage_of_the_database_only_informs),
		cmocka_unit_test(an_outage_that_lasts_wakes_once),
		cmocka_unit_test(a_crash_loop_adds_up),
		cmocka_unit_test(a_lost_standby_wakes_after_15_minutes),
		cmocka_unit_test(a_restart_neither_wakes_nor_leaves_an_incident_open),
		cmocka_unit_test(a_start_without_the_database_sends_the_page_once),
		cmocka_unit_test(a_start_with_the_database_drops_the_page_or_resolves_it),
		cmocka_unit_test(the_wait_begins_again),
		cmocka_unit_test(other_problems_wake_at_once),
		cmocka_unit_test(without_a_wait_the_database_wakes_at_once),
		cmocka_unit_test(programs_get_the_same_events_in_any_case),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
