// SPDX-License-Identifier: MIT
/* The watchdog with the real planner and outbox. The test breaks them: it stops the reviews of alerts, or loses queued messages. */
#include "tests/unit/channel_kit.h"
#include "tests/unit/virtual_time.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/alerts/owed.h"
#include "coordinator/coordinator.h"
#include "coordinator/notify/deadman.h"
#include "coordinator/health/watchdog.h"
#include "proto/base/text.h"

#define CHAT  "slack", "\"digest\":\"1m\""
#define PLAIN "slack", "\"digest\":\"0s\""
#define PUSH  "ntfy", "\"digest\":\"0s\""

static struct world {
	struct stage *s;
	struct coordinator c;
	struct channel_conf conf;
	struct watchdog *watchdog;
	struct outage outage; /* of all monitors */
	bool loses_messages, forgets_reviews, may_not_send;
	const char *response;
	char events
		[16]; /* '-' for a problem, '!' for one with a critical alert, '+' for a recovery */
} w;

void notify_release(struct notify *n, struct notify_posting *posting)
{
	void (*real)(struct notify *, struct notify_posting *);

	*(void **)&real = dlsym(RTLD_NEXT, "notify_release");
	if (!w.loses_messages)
		real(n, posting);
}

static struct alert_condition condition_of(void *arg UNUSED, const struct id *subject UNUSED)
{
	return (struct alert_condition){.outage = w.outage};
}

static int64_t worked_at_ms(void *arg UNUSED)
{
	return clock_now_ms();
}

static bool may_send(void *arg UNUSED)
{
	return !w.may_not_send;
}

static const char *respond(const char *body)
{
	return *body ? w.response : OK200;
}

static void on_event(void *arg UNUSED, int64_t sequence UNUSED, const struct published_event *event)
{
	if (event->type != EVENT_DEGRADED && event->type != EVENT_RECOVERED)
		return;
	assert_non_null(strstr(event->text, "\"notifications\":\"overdue\""));
	assert_true(strlen(w.events) < sizeof(w.events) - 1);
	w.events[strlen(w.events)] = event->type == EVENT_RECOVERED          ? '+'
				     : strstr(event->text, "critical_alert") ? '!'
									     : '-';
}

static void open_world(const char *type, const char *keys)
{
	struct problems p = {0};
	void *state;

	assert_int_equal(setup(&state), 0);
	struct stage *s = state;
	w = (struct world){.s = s,
		.c = {.loop = s->f->loop, .store = s->f->store, .notify = s->notify},
		.response = OK200};
	char *all = mem_printf("\"%s\":\"%s\",%s", type, s->url[0], keys);
	assert_int_equal(channel_decode(all, &w.conf, &p), 0);
	free(all);
	s->receiver.respond = respond;
	s->notify->may_send = may_send;
	notify_configure(s->notify, &w.conf, 1);
	notify_set_times(s->notify, &outbox_times_standard);
	w.c.alerts = alerts_new(w.c.store, s->notify, "http://q");
	alerts_register_with_outbox(w.c.alerts);
	alerts_set_conditions(w.c.alerts, condition_of, NULL, NULL, NULL);
	(void)alerts_listen(w.c.alerts, on_event, NULL);
	w.c.deadman = deadman_new(w.c.loop, s->curl, worked_at_ms, NULL);
	deadman_configure(w.c.deadman, &(struct deadman_conf){s->url[1], 30 * SECOND_MS}, 1);
	w.watchdog = watchdog_open(&w.c);
}

static void close_world(void)
{
	void *state = w.s;

	watchdog_close(w.watchdog);
	deadman_free(w.c.deadman);
	test_settle(w.c.loop);
	alerts_free(w.c.alerts);
	teardown(&state);
	schema_clear(&channel_conf_schema, &w.conf);
}

static const char *raise_alert(int number, enum alert_kind kind, enum severity severity)
{
	char id[ID_TEXT_SIZE];
	struct alert_facts facts = {.kind = kind,
		.severity = severity,
		.subject = id_of(number),
		.reason_code = "tcp.refused",
		.reason_text = "refused",
		.started_wall_ms = UNSET};

	facts.monitor =
		json_pack("{s:s, s:s}", "id", id_format(&facts.subject, id), "name", "shop");
	const char *case_id = alerts_raise(w.c.alerts, &facts);
	json_decref(facts.monitor);
	return case_id;
}

static const char *raise_lost(int number, enum severity severity)
{
	w.loses_messages = true;
	const char *case_id = raise_alert(number, ALERT_DOWN, severity);
	test_settle(w.c.loop);
	w.loses_messages = false;
	return case_id;
}

/* The receiver has room for the requests of one step. */
static void pass_minutes(int minutes)
{
	struct receiver *r = &w.s->receiver;

	for (int step = 0; step < 3 * minutes; step++) {
		test_advance(w.c.loop, 20 * SECOND_MS);
		while (!w.forgets_reviews && alerts_review(w.c.alerts, clock_wall_ms()))
			continue;
		for (; r->n > 0; r->n--) {
			mem_set(&r->request[r->n - 1].head, NULL);
			mem_set(&r->request[r->n - 1].body, NULL);
		}
	}
}

static void take_problem(void *problem, const struct deadman_facts *facts)
{
	*(const char **)problem = facts->problem;
}

static void assert_state(const char *events, bool has_problem, bool withholds)
{
	const char *problem = NULL;

	deadman_each(w.c.deadman, take_problem, &problem);
	assert_string_equal(w.events, events);
	assert_int_equal(w.c.overdue_problem != NULL, has_problem);
	assert_int_equal(problem != NULL, withholds);
}

static void acknowledge(const char *case_id)
{
	json_t *document;
	char why[ALERT_WHY_SIZE];

	assert_int_equal(alerts_apply_action(w.c.alerts, case_id,
				 &(struct alert_act){.verb = VERB_ACKNOWLEDGE, .by = "yuki"},
				 &document, why, NULL, NULL),
		ALERT_ACTED);
	json_decref(document);
}

static void a_lost_message_is_reported_while_others_are_delivered(void **state UNUSED)
{
	open_world(CHAT);
	const char *lost = raise_lost(1, SEVERITY_WARNING);
	for (int minute = 1; minute <= 7; minute++) {
		assert_state("", false, false);
		raise_alert(1 + minute, ALERT_DOWN, SEVERITY_CRITICAL);
		pass_minutes(1);
	}
	pass_minutes(3);
	assert_state("-", true, false);
	assert_non_null(strstr(w.c.overdue_problem, lost));
	acknowledge(lost);
	pass_minutes(1);
	assert_state("-+", false, false);
	close_world();
}

static void a_critical_alert_stops_the_heartbeats(void **state UNUSED)
{
	open_world(PLAIN);
	const char *warning = raise_lost(1, SEVERITY_WARNING);
	pass_minutes(6);
	const char *critical = raise_lost(2, SEVERITY_CRITICAL);
	pass_minutes(5);
	assert_state("-", true, false);
	pass_minutes(1);
	assert_state("-!", true, true);
	acknowledge(critical);
	pass_minutes(1);
	assert_state("-!", true, false);
	acknowledge(warning);
	pass_minutes(1);
	assert_state("-!+", false, false);
	close_world();
}

static void a_planned_time_that_passes_is_reported(void **state UNUSED)
{
	static const struct {
		const char *type, *keys;
		enum alert_kind kind;
		enum severity severity;
		const char *events;
	} table[] = {{PLAIN, ALERT_REGIONAL, SEVERITY_WARNING, "-+"},
		{PUSH, ALERT_DOWN, SEVERITY_CRITICAL, "!+"}};

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		open_world(table[i].type, table[i].keys);
		alerts_set_delays(w.c.alerts, 10 * MINUTE_MS, 10 * MINUTE_MS);
		w.forgets_reviews = true;
		raise_alert(1, table[i].kind, table[i].severity);
		pass_minutes(14);
		assert_state("", false, false);
		pass_minutes(2);
		assert_non_null(w.c.overdue_problem);
		w.forgets_reviews = false;
		pass_minutes(2);
		assert_state(table[i].events, false, false);
		close_world();
	}
}

static void excused_time_does_not_count(void **state UNUSED)
{
	enum excuse { MAINTENANCE, UNCONFIRMED, DATABASE, STANDBY, FAILING, DIGEST, EXCUSES };
	static char full[] = "the disk is full";

	for (enum excuse excuse = 0; excuse < EXCUSES; excuse++) {
		open_world("slack", excuse == DIGEST ? "\"digest\":\"10m\"" : "\"digest\":\"0s\"");
		raise_lost(1, SEVERITY_CRITICAL);
		w.outage.in_maintenance = excuse == MAINTENANCE;
		w.outage.unconfirmed = excuse == UNCONFIRMED;
		w.c.store_problem[STORE_PART_STATE] = excuse == DATABASE ? full : NULL;
		w.may_not_send = excuse == STANDBY;
		if (excuse == FAILING) {
			w.response = ERROR500;
			raise_alert(2, ALERT_DOWN, SEVERITY_CRITICAL);
		}
		pass_minutes(10);
		w.outage = (struct outage){0};
		w.c.store_problem[STORE_PART_STATE] = NULL;
		w.may_not_send = false;
		w.response = OK200;
		pass_minutes(4);
		assert_state("", false, false);
		pass_minutes(3);
		assert_state("!", true, true);
		close_world();
	}
}

/* The message of the critical alert is the last one, and the only one of its severity. */
static void a_backlog_at_the_rate_of_the_channel_is_not_overdue(void **state UNUSED)
{
	open_world(PLAIN);
	w.s->notify->channels->throttle.rate.interval_ms = 10 * SECOND_MS;
	for (int i = 1; i <= 50; i++)
		raise_alert(i, ALERT_DOWN, i == 50 ? SEVERITY_CRITICAL : SEVERITY_WARNING);
	pass_minutes(7);
	assert_false(has_ended(w.s));
	pass_minutes(2);
	assert_true(has_ended(w.s));
	assert_state("", false, false);
	close_world();
}

static void count(void *n, const struct alert *alert UNUSED, const char *channel UNUSED,
	int64_t planned_wall_ms UNUSED)
{
	++*(int *)n;
}

static void the_record_is_read_in_slices_while_alerts_close(void **state UNUSED)
{
	int n = 0;

	open_world(CHAT);
	for (int i = 1; i <= 100; i++)
		raise_alert(i, ALERT_DOWN, SEVERITY_CRITICAL);
	assert_true(alerts_scan_planned(w.c.alerts, count, &n));
	const struct id next = id_of(n + 1);
	alerts_withdraw(w.c.alerts, ALERT_DOWN, &next, "removed");
	while (alerts_scan_planned(w.c.alerts, count, &n))
		continue;
	assert_int_equal(n, 99);
	close_world();
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_lost_message_is_reported_while_others_are_delivered),
		cmocka_unit_test(a_critical_alert_stops_the_heartbeats),
		cmocka_unit_test(a_planned_time_that_passes_is_reported),
		cmocka_unit_test(excused_time_does_not_count),
		cmocka_unit_test(a_backlog_at_the_rate_of_the_channel_is_not_overdue),
		cmocka_unit_test(the_record_is_read_in_slices_while_alerts_close),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
