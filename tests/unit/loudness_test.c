// SPDX-License-Identifier: MIT
/* What rings, with the real planner, outbox and channels: for all push channels and kinds, for failing channels, and for pagers. */
#include "tests/unit/channel_kit.h"
#include "tests/unit/virtual_time.h"
#include "tests/unit/size.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/alerts/routing.h"
#include "coordinator/coordinator.h"
#include "coordinator/notify/unattempted.h"
#include "coordinator/health/own_problems.h"
#include "proto/base/text.h"

#define WAKE_MS (14 * SECOND_MS)
#define GONE    "HTTP/1.1 410 Gone\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
#define BROKEN  "HTTP/1.1 500 Error\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
/* The keys of a channel. The last one gets the URL of the mock. */
#define NTFY "\"ntfy\""
#define PUSHOVER(more)                                                                             \
	"\"format\":\"pushover\",\"body\":{\"token\":\"t\",\"user\":\"u\"" more "},\"webhook\""
#define PAGER   "\"pagerduty\":\"01234567890123456789012345678901\",\"events_url\""
#define FAILING "\"body\":{\"fails\":true},\"webhook\""

static struct world {
	struct stage *s;
	struct coordinator c;
	struct own_problems *own_problems;
	struct channel_conf conf[2];
	size_t n;
	bool is_offline, is_open;
	struct outage outage;
	char heard
		[128]; /* a word for each message: its priority, its sound, or the action of a pager */
} w;

static const char *respond(const char *body)
{
	if (strstr(body, "\"fails\""))
		return GONE;
	if (w.is_offline)
		return BROKEN;
	json_t *m = json_loads(body, 0, NULL);
	size_t n = strlen(w.heard);
	if (json_object_get(m, "priority"))
		snprintf(w.heard + n, sizeof(w.heard) - n, "%d ", (int)value_int(m, "priority", 0));
	else if (json_object_get(m, "event_action") || json_object_get(m, "chat_id"))
		snprintf(w.heard + n, sizeof(w.heard) - n, "%s ",
			value_text(m, "event_action",
				json_is_true(json_object_get(m, "disable_notification")) ? "off"
											 : "on"));
	json_decref(m);
	return OK200;
}

static struct alert_condition condition_of(void *arg UNUSED, const struct id *subject UNUSED)
{
	return (struct alert_condition){.outage = w.outage};
}

static void open_world(int64_t wake_after_ms)
{
	void *state;

	assert_int_equal(setup(&state), 0);
	struct stage *s = state;
	w = (struct world){
		.s = s, .c = {.loop = s->f->loop, .store = s->f->store, .notify = s->notify}};
	s->receiver.respond = respond;
	notify_set_times(s->notify, &outbox_times_standard);
	w.c.alerts = alerts_new(w.c.store, s->notify, "http://q");
	alerts_register_with_outbox(w.c.alerts);
	alerts_set_conditions(w.c.alerts, condition_of, NULL, NULL, NULL);
	alerts_set_delays(w.c.alerts, 0, wake_after_ms);
	notify_set_planner(s->notify, alerts_outbox_callbacks(w.c.alerts));
	w.own_problems = own_problems_open(&w.c);
}

/* KIND is the only one that it takes; NULL: it takes all. */
static void add_channel(const char *keys, const char *kind)
{
	struct problems p = {0};
	char *all = mem_printf("\"name\":\"c%zu\",\"digest\":\"0s\",%s:\"%s\"%s%s%s", w.n, keys,
		w.s->url[0], kind ? ",\"kinds\":[\"" : "", kind ? kind : "", kind ? "\"]" : "");

	if (channel_decode(all, &w.conf[w.n++], &p) == -1)
		fail_msg("%s: %s", all, p.item[0].message);
	free(all);
	notify_configure(w.s->notify, w.conf, w.n);
}

static void close_world(void)
{
	void *state = w.s;

	test_settle(w.c.loop);
	own_problems_close(w.own_problems);
	alerts_free(w.c.alerts);
	teardown(&state);
	for (size_t i = 0; i < w.n; i++)
		schema_clear(&channel_conf_schema, &w.conf[i]);
}

/* Less than WAKE_MS, but twice is more. */
static void pass_time(void)
{
	for (int step = 0; step < 3; step++) {
		while (alerts_review(w.c.alerts, clock_wall_ms()))
			continue;
		test_advance(w.c.loop, 4 * SECOND_MS);
	}
	strncat(w.heard, "| ", sizeof(w.heard) - strlen(w.heard) - 1);
}

/* SEVERITY_NONE closes the alert. */
static void set_alert(enum alert_kind kind, enum severity severity)
{
	char id[ID_TEXT_SIZE];
	struct alert_facts facts = {.kind = kind,
		.severity = severity,
		.subject = id_of(1),
		.reason_code = "tcp.refused",
		.reason_text = "refused",
		.started_wall_ms = UNSET};

	facts.monitor =
		json_pack("{s:s, s:s}", "id", id_format(&facts.subject, id), "name", "shop");
	if (severity == SEVERITY_NONE)
		alerts_resolve(w.c.alerts, &facts);
	else if (w.is_open)
		alerts_change(w.c.alerts, &facts);
	else
		(void)alerts_raise(w.c.alerts, &facts);
	json_decref(facts.monitor);
	w.is_open = severity != SEVERITY_NONE;
	pass_time();
}

static void play(enum alert_kind kind, enum severity severity, const char *expected)
{
	w.heard[0] = '\0';
	set_alert(kind, severity);
	pass_time();
	set_alert(kind, SEVERITY_NONE);
	if (strcmp(w.heard, expected) != 0)
		fail_msg("%s, %s: \"%s\" instead of \"%s\"", alert_kind_names[kind],
			severity_names[severity], w.heard, expected);
}

static const struct push {
	const char *keys, *with_wait, *at_once;
	const char *tests; /* a plain one, and a quiet one */
} pushes[] = {
	{NTFY, "2 | 5 | 2 | ", "5 | | 2 | ", "5 2 "},
	{"\"gotify\":\"a\",\"server_url\"", "2 | 8 | 2 | ", "8 | | 2 | ", "8 2 "},
	{"\"telegram\":\"1:a\",\"to\":\"1\",\"api_url\"", "off | on | off | ", "on | | off | ",
		"on off "},
	{PUSHOVER(""), "-1 | 1 | -1 | ", "1 | | -1 | ", "1 -1 "},
	{PUSHOVER(",\"priority\":0"), "0 | 0 | 0 | ", "0 | | 0 | ", "0 -1 "},
	{PUSHOVER(",\"priority\":2"), "-1 | 2 | -1 | ", "2 | | -1 | ", "2 -1 "},
};

/* The channel names the kind, so that a warning wakes too. */
static void waking_is_loud_and_informing_is_silent(void **state UNUSED)
{
	for (const struct push *p = pushes; p < pushes + ARRAY_LEN(pushes); p++)
		for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++) {
			if (test_skips((size_t)(p - pushes) + kind, ARRAY_LEN(pushes)))
				continue;
			open_world(WAKE_MS);
			add_channel(p->keys, alert_kind_names[kind]);
			play(kind, SEVERITY_CRITICAL, p->with_wait);
			play(kind, SEVERITY_WARNING, p->with_wait);
			alerts_set_delays(w.c.alerts, 0, 0);
			play(kind, SEVERITY_CRITICAL, p->at_once);
			play(kind, SEVERITY_WARNING, p->at_once);
			close_world();
		}
}

static void on_tried(void *failures, const struct trial_result *result)
{
	*(int *)failures += result->problem != NULL;
}

static void check_tests(const char *keys, const char *expected, int expected_failures)
{
	int failures = 0;

	open_world(WAKE_MS);
	add_channel(keys, NULL);
	for (int quiet = 0; quiet <= 1; quiet++) {
		assert_true(notify_try(w.s->notify, "c0", quiet, on_tried, &failures));
		test_advance_until(w.c.loop, !w.s->notify->trials);
	}
	assert_string_equal(w.heard, expected);
	assert_int_equal(failures, expected_failures);
	close_world();
}

static void a_test_is_as_loud_as_a_wake_up(void **state UNUSED)
{
	for (const struct push *p = pushes; p < pushes + ARRAY_LEN(pushes); p++)
		check_tests(p->keys, p->tests, 0);
	check_tests(PAGER, "trigger resolve ", 1);
}

static void a_push_has_the_reason_and_the_case(void **state UNUSED)
{
	for (const struct push *p = pushes; p < pushes + ARRAY_LEN(pushes); p++) {
		open_world(0);
		add_channel(p->keys, NULL);
		set_alert(ALERT_DOWN, SEVERITY_CRITICAL);
		assert_non_null(strstr(w.s->receiver.request[0].body, "Reason: refused"));
		assert_non_null(strstr(w.s->receiver.request[0].body, "Case: "));
		close_world();
	}
}

static int quota_of_one(const void *options UNUSED)
{
	return 1;
}

static void assert_excused(void *arg UNUSED, const struct channel_backlog *channel)
{
	assert_true(channel->excused || !channel->has_messages);
}

static void quiet_messages_leave_a_quota_to_those_that_wake(void **state UNUSED)
{
	open_world(WAKE_MS);
	add_channel("\"digest\":\"30s\"," NTFY, NULL);
	struct channel *c = channel_find(w.s->notify, "c0");
	struct channel_type limited = *c->type;
	assert_int_equal(limited.daily_quota(c->conf->to.object), 0);
	limited.daily_quota = quota_of_one;
	c->type = &limited;
	play(ALERT_DOWN, SEVERITY_CRITICAL, "2 | 5 | | ");
	notify_read_channels(w.s->notify, assert_excused, NULL);
	test_advance(w.c.loop, 30 * MINUTE_MS);
	assert_string_equal(w.heard, "2 | 5 | | 2 ");
	close_world();
}

static void an_slo_alert_wakes_only_for_an_outage_that_lasts(void **state UNUSED)
{
	/* The second outage is too brief, and the third one is not. */
	static const struct {
		int at_s;
		bool is_down, wakes;
	} runs[] = {{1, true, false}, {10, false, false}, {30, false, false}, {40, true, false},
		{50, true, false}, {52, false, false}, {60, true, false}, {73, true, false},
		{74, true, true}};
	const struct planner_target sms = {.name = "sms", .reach = REACH_WAKES},
				    chat = {.name = "chat", .reach = REACH_INFORMS};
	const struct planner_routing routing = {.targets = (struct planner_target[]){sms, chat},
		.n_targets = 2,
		.wake_after_ms = WAKE_MS};
	struct planner_alert alert = {.state = ALERT_OPEN,
		.kind = ALERT_OBJECTIVE,
		.severity = SEVERITY_CRITICAL,
		.began_wall_ms = 1000,
		.opened_wall_ms = 1000};
	struct planner_history h = {0};

	for (size_t i = 0; i < ARRAY_LEN(runs); i++) {
		bool wakes = false;

		alert.causes.unhandled = runs[i].is_down;
		(void)routing_run(&routing, &alert, &h, runs[i].at_s * SECOND_MS);
		for (size_t k = 0; k < h.n_recipients; k++)
			wakes |= h.recipients[k].wakes && text_same(h.recipients[k].channel, "sms");
		assert_int_equal(wakes, runs[i].wakes);
	}
	routing_clear_history(&h);
	open_world(WAKE_MS);
	add_channel(NTFY, NULL);
	play(ALERT_OBJECTIVE, SEVERITY_CRITICAL, "2 | | 2 | ");
	close_world();
}

static void the_table_has_all_push_channels(void **state UNUSED)
{
	for (const struct channel_type *const *type = channel_types; *type; type++) {
		bool found = (*type)->reach != REACH_BOTH;
		for (size_t i = 0; i < ARRAY_LEN(pushes); i++)
			found |= strstr(pushes[i].keys, (*type)->options->name) != NULL;
		assert_true(found);
	}
}

static void a_failing_channel_wakes_in_place_of_its_alert(void **state UNUSED)
{
	static const struct {
		int64_t wake_after_ms;
		const char *kind, *heard; /* of the working channel */
	} rows[] = {
		{WAKE_MS, "coordinator", "2 | 5 | | "},
		{0, "coordinator", "5 | | | "},
		{WAKE_MS, NULL, "2 2 | 5 | 2 | "},
		{0, NULL, "5 2 | | 2 | "},
	};
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		open_world(rows[i].wake_after_ms);
		add_channel(NTFY, rows[i].kind);
		add_channel(FAILING, NULL);
		play(ALERT_DOWN, SEVERITY_CRITICAL, rows[i].heard);
		close_world();
	}
}

static void a_channel_can_fail_while_no_vote_supports_its_alert(void **state UNUSED)
{
	open_world(WAKE_MS);
	add_channel(NTFY, "coordinator");
	add_channel(FAILING, NULL);
	w.outage = (struct outage){.is_watched = true, .view = ALERT_DOWN};
	set_alert(ALERT_DOWN, SEVERITY_CRITICAL);
	assert_string_equal(w.heard, "2 | ");
	close_world();
}

/* The queue has the alert's own messages, and reports that name it. */
static void what_is_queued_for_a_closed_alert_is_silent(void **state UNUSED)
{
	open_world(WAKE_MS);
	add_channel(NTFY, NULL);
	add_channel(FAILING, NULL);
	w.is_offline = true;
	play(ALERT_DOWN, SEVERITY_CRITICAL, "| | | ");
	w.is_offline = false;
	test_advance(w.c.loop, MINUTE_MS);
	pass_time();
	assert_string_equal(w.heard, "| | | 2 2 2 | ");
	close_world();
}

static void an_incident_ends_when_its_alert_would_not_page(void **state UNUSED)
{
	static const struct {
		enum alert_kind kind;
		enum severity lower;
		bool has_votes;
		const char *named, *heard;
	} rows[] = {
		{ALERT_SLOW, SEVERITY_WARNING, false, NULL,
			"trigger | resolve | trigger | resolve | "},
		{ALERT_UNDETERMINED, SEVERITY_UNKNOWN, true, NULL,
			"trigger | resolve | trigger | resolve | "},
		{ALERT_UNDETERMINED, SEVERITY_UNKNOWN, false, "down",
			"trigger | | resolve trigger | resolve | "},
		{ALERT_SLOW, SEVERITY_WARNING, false, "slow",
			"trigger | | resolve trigger | resolve | "},
	};
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		open_world(0);
		add_channel(PAGER, rows[i].named);
		add_channel("\"slack\"", NULL);
		set_alert(rows[i].kind, SEVERITY_CRITICAL);
		w.outage = (struct outage){
			.is_watched = rows[i].has_votes, .has_votes = rows[i].has_votes};
		set_alert(rows[i].kind, rows[i].lower);
		w.outage = (struct outage){0};
		set_alert(rows[i].kind, SEVERITY_CRITICAL);
		set_alert(rows[i].kind, SEVERITY_NONE);
		assert_string_equal(w.heard, rows[i].heard);
		close_world();
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(waking_is_loud_and_informing_is_silent),
		cmocka_unit_test(a_test_is_as_loud_as_a_wake_up),
		cmocka_unit_test(a_push_has_the_reason_and_the_case),
		cmocka_unit_test(quiet_messages_leave_a_quota_to_those_that_wake),
		cmocka_unit_test(an_slo_alert_wakes_only_for_an_outage_that_lasts),
		cmocka_unit_test(the_table_has_all_push_channels),
		cmocka_unit_test(a_failing_channel_wakes_in_place_of_its_alert),
		cmocka_unit_test(a_channel_can_fail_while_no_vote_supports_its_alert),
		cmocka_unit_test(what_is_queued_for_a_closed_alert_is_silent),
		cmocka_unit_test(an_incident_ends_when_its_alert_would_not_page),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
