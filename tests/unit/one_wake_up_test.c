// SPDX-License-Identifier: MIT
/* A server that fails is one wake-up: the alerts, the outbox and each kind of channel that wakes, in virtual time. */
#include "tests/unit/channel_kit.h"
#include "tests/unit/virtual_time.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/notify/channels/phone.h"
#include "coordinator/notify/channels/phone_words.h"
#include "proto/base/text.h"

#define PING      9 /* after the eight sites */
#define OTHER     10
#define PAGER     "\"pagerduty\":\"0123456789abcdef0123456789abcdef\""
#define PER_CAUSE PAGER ",\"incidents\":\"per_cause\",\"events_url\""
#define TELEGRAM  "\"telegram\":\"123456:TOKEN\",\"to\":\"1\",\"api_url\""
#define SMS       "\"sms\":\"+819012345678\"," TWILIO_KEYS ",\"api_url\""
#define PHONE                                                                                      \
	"\"phone\":\"+819012345678\",\"callback_url\":\"https://q.example\"," TWILIO_KEYS          \
	",\"api_url\""

static struct stage *s;
static struct alerts *alerts;
static const char *keys; /* of the channel */
static struct channel_conf conf, next_conf;
static json_t *woken;        /* the text of each wake-up */
static json_t *incidents;    /* {key: its last action}, without the resolved ones */
static int64_t began_ago_ms; /* the causes of new alerts */
static bool is_failing, is_unchecked;
static int n_customers;                  /* the organizations to which the monitors belong */
static int64_t failing_at_ms[OTHER + 1]; /* of each monitor without a quorum; 0: it works */

static void take_pager_event(const json_t *event)
{
	const char *key = value_text(event, "dedup_key", ""),
		   *action = value_text(event, "event_action", "");

	if (!json_object_get(incidents, key)) {
		if (!text_same(action, "trigger"))
			return;
		json_array_append_new(woken, json_string(value_text(event, "payload.summary", "")));
	}
	json_object_set_new(incidents, key, json_string(action));
	if (text_same(action, "resolve"))
		json_object_del(incidents, key);
}

static const char *respond(const char *body)
{
	if (s->receiver.n == REQUESTS_MAX - 1) { /* makes room for the next one */
		const struct received *last = &s->receiver.request[--s->receiver.n];
		free(last->head);
		free(last->body);
	}
	if (is_failing)
		return ERROR500;
	json_t *message = json_loads(body, 0, NULL);
	char *plain = curl_easy_unescape(NULL, body, 0, NULL);

	if (json_object_get(message, "dedup_key"))
		take_pager_event(message);
	else if (*body && !json_is_true(json_object_get(message, "disable_notification")))
		json_array_append_new(woken, json_string(plain));
	curl_free(plain);
	json_decref(message);
	return "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n"
	       "{\"ok\":true,\"sid\":\"SM00000000000000000000000000000000\",\"status\":\"delivered\"}";
}

/* Takes the place of a call, whose request does not have its words. */
static struct delivery *speak(
	void *state UNUSED, const struct outgoing *m, delivery_fn done UNUSED, void *arg UNUSED)
{
	struct notification *n = notification_of(m->message, &(struct notification_style){0});
	char *text = phone_say_alert(n);

	json_array_append_new(woken, json_string(text));
	free(text);
	notification_free(n);
	return NULL;
}

static void start_alerts(void)
{
	alerts = alerts_new(s->f->store, s->notify, "http://q");
	notify_set_planner(s->notify, alerts_outbox_callbacks(alerts));
	alerts_set_delays(alerts, 0, 2 * MINUTE_MS);
}

/* *STATE has the keys of the channel. The last one gets the URL of the receiver. */
static int open_stage(void **state)
{
	static struct channel_type phone;

	keys = *state;
	setup(state);
	s = *state;
	s->receiver.respond = respond;
	char *all = mem_printf("%s:\"%s\"", keys, s->url[0]);
	assert_int_equal(channel_decode(all, &conf, &(struct problems){0}), 0);
	free(all);
	notify_configure(s->notify, &conf, 1);
	notify_set_times(s->notify, &outbox_times_standard);
	struct channel *c = channel_find(s->notify, "c");
	if (c->type->answer) {
		phone = *c->type;
		phone.start = speak;
		c->type = &phone;
	}
	n_customers = 0;
	memset(failing_at_ms, 0, sizeof(failing_at_ms));
	woken = json_array();
	incidents = json_object();
	start_alerts();
	return 0;
}

static int close_stage(void **state)
{
	alerts_free(alerts);
	teardown(state);
	schema_clear(&channel_conf_schema, &conf);
	schema_clear(&channel_conf_schema, &next_conf);
	json_decref(woken);
	json_decref(incidents);
	return 0;
}

static void pass(int seconds)
{
	for (int i = 0; i < seconds; i += 5) {
		while (alerts_review(alerts, clock_wall_ms()))
			;
		test_advance(s->f->loop, 5000);
	}
}

static void open_alert(enum alert_kind kind, int n, const char *address)
{
	const struct id id = id_of(n);
	char text[ID_TEXT_SIZE],
		*customer = n_customers ? mem_printf("customer-%d", n % n_customers) : NULL;
	bool fails = kind == ALERT_DOWN || (n <= OTHER && failing_at_ms[n] != 0);
	const struct alert_facts facts = {.kind = kind,
		.severity = fails ? SEVERITY_CRITICAL : SEVERITY_UNKNOWN,
		.organization = customer,
		.subject = id,
		.monitor = json_pack("{s:s, s:o, s:s, s:s}", "id", id_format(&id, text), "name",
			json_sprintf("m%d", n), "type", n == PING ? "ping" : "http", "target",
			"example.com"),
		.observed = json_pack("{s:s}", "address", address),
		.reason_code = !fails      ? "quorum.undetermined"
			       : n == PING ? "l3.no_reply"
					   : "tcp.refused",
		.reason_text = "refused",
		.started_wall_ms = clock_wall_ms() - began_ago_ms};

	if (alerts_case(alerts, kind, &id))
		alerts_change(alerts, &facts);
	else
		(void)alerts_raise(alerts, &facts);
	free(customer);
	json_decref(facts.monitor);
	json_decref(facts.observed);
}

static void go_down(int n, const char *address)
{
	open_alert(ALERT_DOWN, n, address);
}

static void close_alerts(int from, int to)
{
	for (int n = from; n <= to; n++) {
		const struct id id = id_of(n);
		alerts_withdraw(alerts, ALERT_DOWN, &id, "the monitor was removed");
	}
	pass(5);
}

/* Takes 45 seconds. */
static void fail_server(void)
{
	for (int n = 1; n <= PING; n++) {
		go_down(n, n == PING ? "192.0.2.1" : "192.0.2.1:443");
		pass(5);
	}
}

static void assert_woken(size_t times, const char *words)
{
	assert_int_equal(json_array_size(woken), times);
	const char *last = json_string_value(json_array_get(woken, times - 1));
	if (!strstr(last, words) || strstr(last, "Reminder"))
		fail_msg("expected \"%s\": %s", words, last);
}

static void one_for_each_server(void **state UNUSED)
{
	fail_server();
	pass(15);
	go_down(OTHER, "192.0.2.2:443");
	pass(60);
	assert_int_equal(json_array_size(woken), 0);
	pass(5);
	assert_woken(1, "9 monitors on 192.0.2.1 are down");
	assert_woken(1, "refused");
	pass(235);
	assert_woken(2, "m10");
	assert_woken(2, "refused");
}

static void one_for_all_customers_of_a_server(void **state UNUSED)
{
	n_customers = PING;
	fail_server();
	pass(200);
	assert_woken(1, "9 monitors on 192.0.2.1 are down");
}

static struct alert_condition down_from_the_start(void *arg UNUSED, const struct id *subject UNUSED)
{
	return (struct alert_condition){.outage.since_at_ms = failing_at_ms[0]};
}

static void a_mass_outage_is_grouped_too(void **state UNUSED)
{
	failing_at_ms[0] = clock_now_ms();
	alerts_set_conditions(alerts, down_from_the_start, NULL, NULL, NULL);
	for (int n = 1; n <= 510; n++)
		go_down(n, "192.0.2.1:443");
	pass(120);
	for (int n = 511; n <= 2010; n++)
		go_down(n, "192.0.2.2:443");
	pass(60);
	assert_woken(1, "501 monitors on 192.0.2.1 are down");
}

static void a_customer_gets_no_address(void **state UNUSED)
{
	fail_server();
	pass(80);
	assert_woken(1, "9 monitors are down");
}

static void a_parent_names_its_children(void **state UNUSED)
{
	const struct id id = id_of(1);

	go_down(1, "192.0.2.1:443");
	pass(30);
	assert_true(alerts_hold_back(alerts, ALERT_DOWN, &id, "intranet"));
	pass(95);
	assert_woken(1, "intranet");
}

static void on_resent(void *arg UNUSED, enum store_error error, int64_t n)
{
	assert_int_equal(error, STORE_OK);
	assert_true(n >= 2);
}

static void a_dead_letter_wakes_only_for_an_open_alert(void **state UNUSED)
{
	static struct outbox_times times;

	times = outbox_times_standard;
	times.give_up_ms = times.look_ms = 10 * SECOND_MS;
	notify_set_times(s->notify, &times);
	is_failing = true;
	go_down(2, "192.0.2.1:443");
	go_down(OTHER, "192.0.2.2:443");
	pass(200);
	is_failing = false;
	notify_set_times(s->notify, &outbox_times_standard);
	close_alerts(2, 2);
	pass(120);
	json_array_clear(woken);
	assert_true(notify_treat_dead(
		s->notify, DEAD_SEND, &(struct dead_choice){"c", NULL}, on_resent, NULL));
	pass(120);
	assert_woken(1, "m10");
	assert_null(strstr(json_string_value(json_array_get(woken, 0)), "m2"));
}

static void only_a_wake_up_delays_the_next(void **state UNUSED)
{
	const struct id id = id_of(OTHER);
	char text[ID_TEXT_SIZE];

	go_down(1, "192.0.2.1:443");
	pass(60);
	go_down(OTHER, "192.0.2.2:443");
	pass(65);
	assert_woken(1, "m1");
	pass(120);
	assert_woken(1, "m1");
	id_format(&alerts_get(alerts, alerts_case(alerts, ALERT_DOWN, &id))->id, text);
	assert_true(notify_hurry(s->notify, "c", text));
	pass(5);
	assert_woken(2, "m10");
}

static void a_blind_fleet_is_about_probes(void **state UNUSED)
{
	for (int n = 1; n <= 3; n++)
		open_alert(ALERT_UNDETERMINED, n, "192.0.2.1:443");
	pass(190);
	assert_woken(1, "too few probes vote");
}

static void a_blind_fleet_is_one_cause_for_all_customers(void **state UNUSED)
{
	n_customers = 20;
	for (int n = 1; n <= n_customers; n++)
		open_alert(ALERT_UNDETERMINED, n, n % 2 ? "192.0.2.1:443" : "192.0.2.2:443");
	pass(400);
	assert_woken(1, "20 new alerts (too few probes vote)");
}

static void a_call_about_several_causes_names_each_customer(void **state UNUSED)
{
	n_customers = 20;
	for (int n = 1; n <= 5; n++)
		go_down(n, n % 2 ? "192.0.2.1:443" : "192.0.2.2:443");
	pass(400);
	assert_woken(2, "2 monitors");
}

/* The votes return a minute after the network, or never. */
static void a_lost_network_wakes_nobody_at_its_return(void **state UNUSED)
{
	const struct id first = id_of(1);

	is_failing = true;
	open_alert(ALERT_UNDETERMINED, 1, "192.0.2.1:443");
	pass(270);
	is_failing = false;
	pass(60);
	alerts_withdraw(alerts, ALERT_UNDETERMINED, &first, "the monitor was removed");
	pass(300);
	assert_int_equal(json_array_size(woken), 0);
	is_failing = true;
	open_alert(ALERT_UNDETERMINED, 2, "192.0.2.1:443");
	pass(270);
	is_failing = false;
	pass(130);
	assert_woken(1, "m2");
}

static void an_alert_that_has_joined_waits_for_the_network_too(void **state UNUSED)
{
	open_alert(ALERT_UNDETERMINED, 1, "192.0.2.1:443");
	pass(30);
	open_alert(ALERT_UNDETERMINED, 2, "192.0.2.1:443");
	pass(60);
	is_failing = true;
	pass(140);
	is_failing = false;
	pass(60);
	assert_int_equal(json_array_size(woken), 0);
	pass(300);
	assert_woken(1, "m1");
	assert_woken(1, "m2");
}

static struct alert_condition offline(void *arg UNUSED, const struct id *subject UNUSED)
{
	return (struct alert_condition){.outage.is_offline = true};
}

/* The alert opens minutes after the loss, and the network returns before a delivery has failed. */
static void a_probe_without_network_waits_from_the_opening(void **state UNUSED)
{
	alerts_set_conditions(alerts, offline, NULL, NULL, NULL);
	began_ago_ms = 3 * MINUTE_MS;
	open_alert(ALERT_UNDETERMINED, 1, "192.0.2.1:443");
	began_ago_ms = 0;
	pass(115);
	assert_int_equal(json_array_size(woken), 0);
	pass(75);
	assert_woken(1, "m1");
}

/* Gives the channel another address at the same receiver. */
static void change_address(void)
{
	char *all = mem_printf("%s:\"%s\"", keys, s->url[0]);

	*strstr(all, "123") = '9';
	assert_int_equal(channel_decode(all, &next_conf, &(struct problems){0}), 0);
	free(all);
	notify_configure(s->notify, &next_conf, 1);
}

static void a_corrected_address_is_woken_once(void **state UNUSED)
{
	is_failing = true;
	go_down(1, "192.0.2.1:443");
	pass(200);
	is_failing = false;
	change_address();
	pass(200);
	assert_woken(1, "m1");
}

static void a_new_address_gets_one_incident(void **state UNUSED)
{
	fail_server();
	pass(100);
	json_object_clear(incidents); /* the new address belongs to another service */
	change_address();
	pass(100);
	assert_woken(2, "9 monitors on 192.0.2.1 are down");
}

static void act_on_server(enum alert_verb verb)
{
	char why[ALERT_WHY_SIZE];

	for (int n = 1; n <= PING; n++) {
		const struct id id = id_of(n);
		assert_int_equal(alerts_apply_action(alerts, alerts_case(alerts, ALERT_DOWN, &id),
					 &(struct alert_act){.verb = verb, .by = "anna"}, NULL, why,
					 NULL, NULL),
			ALERT_ACTED);
		pass(5);
	}
}

static void an_undone_acknowledgement_opens_the_incident_again(void **state UNUSED)
{
	fail_server();
	pass(130);
	size_t n = json_array_size(woken);
	assert_true(n > 0);
	act_on_server(VERB_ACKNOWLEDGE);
	act_on_server(VERB_REOPEN);
	assert_int_equal(json_array_size(woken), 2 * n);
}

static void a_digest_names_the_parent(void **state UNUSED)
{
	const struct id ping = id_of(PING);

	fail_server();
	assert_true(alerts_hold_back(alerts, ALERT_DOWN, &ping, "mail"));
	pass(80);
	assert_woken(1, "parent of mail");
}

static void per_alert_has_an_incident_for_each_alert(void **state UNUSED)
{
	fail_server();
	pass(80);
	assert_woken(1, "m1");
	pass(45);
	assert_woken(9, "m9");
}

static const char *last_action(void)
{
	assert_int_equal(json_object_size(incidents), 1);
	return json_string_value(json_object_iter_value(json_object_iter(incidents)));
}

static void an_incident_ends_with_its_last_alert(void **state UNUSED)
{
	const struct id ping = id_of(PING);
	char why[ALERT_WHY_SIZE];

	fail_server();
	pass(125); /* each would have paged by now */
	alerts_free(alerts);
	start_alerts();
	assert_int_equal(alerts_apply_action(alerts, alerts_case(alerts, ALERT_DOWN, &ping),
				 &(struct alert_act){.verb = VERB_ACKNOWLEDGE, .by = "anna"}, NULL,
				 why, NULL, NULL),
		ALERT_ACTED);
	close_alerts(1, 7);
	assert_string_equal(last_action(), "trigger");
	close_alerts(8, 8);
	assert_string_equal(last_action(), "acknowledge");
	go_down(OTHER, "192.0.2.1:443"); /* the page has not counted it */
	pass(125);
	assert_woken(2, "m10");
	close_alerts(PING, OTHER);
	assert_int_equal(json_object_size(incidents), 0);
}

static void the_page_outlasts_the_first_alert(void **state UNUSED)
{
	is_failing = true;
	fail_server();
	pass(80);
	close_alerts(1, 1);
	is_failing = false;
	pass(120);
	assert_woken(1, "monitors on 192.0.2.1 are down");
	assert_string_equal(last_action(), "trigger");
}

static struct alert_condition one_seat_votes(void *arg UNUSED, const struct id *subject)
{
	struct alert_condition c = {.outage = {.is_watched = true,
					    .has_votes = true,
					    .is_unchecked = is_unchecked,
					    .view = ALERT_UNDETERMINED,
					    .rechecked_at_ms = INT64_MAX}};

	for (int n = 1; n <= OTHER; n++) {
		const struct id id = id_of(n);
		if (id_equal(&id, subject))
			c.outage.clock =
				(struct outage_reading){failing_at_ms[n], failing_at_ms[n], 0};
	}
	return c;
}

/* The alert becomes critical only when its wait is over. FOR_S 0: the monitor works again. */
static void fail_without_quorum(int n, const char *address, int for_s)
{
	alerts_set_conditions(alerts, one_seat_votes, NULL, NULL, NULL);
	failing_at_ms[n] = for_s ? clock_now_ms() - for_s * SECOND_MS : 0;
	open_alert(ALERT_UNDETERMINED, n, address);
	pass(5);
}

static void one_incident_without_a_quorum(void **state UNUSED)
{
	for (int n = 1; n <= PING; n++)
		fail_without_quorum(n, "192.0.2.1:443", 120);
	assert_woken(1, "m1");
	fail_without_quorum(OTHER, "192.0.2.2:443", 120);
	assert_woken(2, "m10");
}

static void an_acknowledged_incident_hides_no_open_alert(void **state UNUSED)
{
	const struct id id = id_of(1);
	char why[ALERT_WHY_SIZE];

	fail_without_quorum(1, "192.0.2.1:443", 120);
	assert_int_equal(alerts_apply_action(alerts, alerts_case(alerts, ALERT_UNDETERMINED, &id),
				 &(struct alert_act){.verb = VERB_ACKNOWLEDGE, .by = "anna"}, NULL,
				 why, NULL, NULL),
		ALERT_ACTED);
	fail_without_quorum(2, "192.0.2.1:443", 120);
	assert_woken(2, "m2");
}

static void one_call_for_the_rest_of_a_host_without_a_quorum(void **state UNUSED)
{
	n_customers = PING;
	fail_without_quorum(1, "192.0.2.1:443", 120);
	notify_hold(s->notify, "c"); /* speak() begins no digest period */
	for (int n = 2; n <= PING; n++) {
		failing_at_ms[n] = failing_at_ms[1];
		open_alert(ALERT_UNDETERMINED, n, "192.0.2.1:443");
	}
	pass(200);
	assert_woken(2, "8 monitors on 192.0.2.1 are down");
}

/* The wake-up is retracted while probes and channel are lost. The probes return first. */
static void a_retracted_push_is_loud_once(void **state UNUSED)
{
	is_failing = is_unchecked = true;
	fail_without_quorum(1, "192.0.2.1:443", 120);
	pass(100);
	is_unchecked = false;
	pass(5);
	is_failing = false;
	pass(35);
	assert_woken(1, "m1");
	pass(200);
	assert_woken(1, "m1");
}

static void a_later_or_withheld_failure_joins_no_incident(void **state UNUSED)
{
	fail_without_quorum(1, "192.0.2.1:443", 120);
	pass(100);
	fail_without_quorum(2, "192.0.2.1:443", 120);
	pass(30);
	fail_without_quorum(3, "192.0.2.1:443", 120);
	assert_woken(2, "m3");
	pass(300);
	fail_without_quorum(4, "192.0.2.1:443", 600);
	assert_woken(3, "m4");
}

/* Only a pager that a chat relieves of warnings gets the closing of an alert that stays open. */
static void an_incident_without_a_quorum_ends_with_its_last_outage(void **state UNUSED)
{
	static struct channel_conf both[2];
	char *chat = mem_printf("\"slack\":\"%s\"", s->url[0]);

	assert_int_equal(channel_decode(chat, &next_conf, &(struct problems){0}), 0);
	free(chat);
	next_conf.name[0] = 'd';
	both[0] = conf;
	both[1] = next_conf;
	notify_configure(s->notify, both, 2);
	fail_without_quorum(1, "192.0.2.1:443", 120);
	fail_without_quorum(2, "192.0.2.1:443", 120);
	fail_without_quorum(1, "192.0.2.1:443", 0);
	assert_string_equal(last_action(), "trigger");
	fail_without_quorum(2, "192.0.2.1:443", 0);
	assert_int_equal(json_object_size(incidents), 0);
}

#define TEST(fn, keys)                                                                             \
	cmocka_unit_test_prestate_setup_teardown(fn, open_stage, close_stage, (char[]){keys})

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(one_for_each_server, PHONE),
		TEST(one_for_each_server, SMS),
		TEST(one_for_each_server, TELEGRAM),
		TEST(one_for_each_server, PER_CAUSE),
		TEST(one_for_all_customers_of_a_server, PHONE),
		TEST(one_for_all_customers_of_a_server, SMS),
		TEST(one_for_all_customers_of_a_server, PER_CAUSE),
		TEST(a_mass_outage_is_grouped_too, PER_CAUSE),
		TEST(a_customer_gets_no_address, "\"audience\":\"customer\"," SMS),
		TEST(a_customer_gets_no_address, "\"audience\":\"customer\"," PER_CAUSE),
		TEST(a_parent_names_its_children, PHONE),
		TEST(a_parent_names_its_children, SMS),
		TEST(a_parent_names_its_children, TELEGRAM),
		TEST(a_parent_names_its_children, PER_CAUSE),
		TEST(a_dead_letter_wakes_only_for_an_open_alert, SMS),
		TEST(a_dead_letter_wakes_only_for_an_open_alert, PER_CAUSE),
		TEST(only_a_wake_up_delays_the_next, "\"digest\":\"10m\"," TELEGRAM),
		TEST(a_blind_fleet_is_about_probes, SMS),
		TEST(a_blind_fleet_is_about_probes, PER_CAUSE),
		TEST(a_blind_fleet_is_one_cause_for_all_customers, PHONE),
		TEST(a_blind_fleet_is_one_cause_for_all_customers, SMS),
		TEST(a_call_about_several_causes_names_each_customer, PHONE),
		TEST(a_lost_network_wakes_nobody_at_its_return, SMS),
		TEST(a_lost_network_wakes_nobody_at_its_return, TELEGRAM),
		TEST(a_lost_network_wakes_nobody_at_its_return, PER_CAUSE),
		TEST(an_alert_that_has_joined_waits_for_the_network_too, SMS),
		TEST(an_alert_that_has_joined_waits_for_the_network_too, TELEGRAM),
		TEST(a_probe_without_network_waits_from_the_opening, TELEGRAM),
		TEST(a_corrected_address_is_woken_once, SMS),
		TEST(a_corrected_address_is_woken_once, PER_CAUSE),
		TEST(a_new_address_gets_one_incident, PER_CAUSE),
		TEST(an_undone_acknowledgement_opens_the_incident_again, PER_CAUSE),
		TEST(an_undone_acknowledgement_opens_the_incident_again,
			PAGER ",\"incidents\":\"per_alert\",\"events_url\""),
		TEST(a_digest_names_the_parent, TELEGRAM),
		TEST(per_alert_has_an_incident_for_each_alert,
			PAGER ",\"incidents\":\"per_alert\",\"events_url\""),
		TEST(an_incident_ends_with_its_last_alert, PER_CAUSE),
		TEST(the_page_outlasts_the_first_alert, PER_CAUSE),
		TEST(one_incident_without_a_quorum, PER_CAUSE),
		TEST(an_acknowledged_incident_hides_no_open_alert, PER_CAUSE),
		TEST(one_call_for_the_rest_of_a_host_without_a_quorum, PHONE),
		TEST(a_retracted_push_is_loud_once, TELEGRAM),
		TEST(a_later_or_withheld_failure_joins_no_incident, PER_CAUSE),
		TEST(an_incident_without_a_quorum_ends_with_its_last_outage, PER_CAUSE),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
