// SPDX-License-Identifier: MIT
/* What Alertmanager gets, and that open alerts are sent to it again. tests/e2e/notifications/test_alertmanager.py has the real program. */
#include "tests/unit/notify_kit.h"

#include "coordinator/conf.h"
#include "coordinator/notify/channels/alertmanager.h"
#include "proto/base/text.h"

#define ALERT(more)                                                                                \
	"\"data\":{\"id\":\"01a2\",\"case\":\"K7F-2QX\",\"kind\":\"down\",\"severity\":"           \
	"\"critical\",\"organization\":\"acme\",\"monitor\":{\"name\":\"shop\",\"target\":"        \
	"\"http://a/\"},\"labels\":{\"app.team\":\"web\",\"1st\":\"x\",\"severity\":\"mine\"},"    \
	"\"started_at\":\"2026-11-21T18:30:49.310Z\",\"url\":\"http://q/alerts/K7F-2QX\"" more     \
	"}}"
#define LABELS(kind, severity)                                                                     \
	"{\"app_team\":\"web\",\"_1st\":\"x\",\"severity\":\"" severity                            \
	"\",\"monitor\":\"shop\",\"instance\":\"http://a/\",\"organization\":\"acme\","            \
	"\"alertname\":\"" kind "\"}"

static json_t *convert(const char *body)
{
	char *text = alertmanager_alerts(kit_message(body));
	json_t *list = text ? json_loads(text, 0, NULL) : NULL;
	free(text);
	return list;
}

static void assert_alert(const json_t *alert, const char *labels, const char *ends_at)
{
	char *found = json_dumps(json_object_get(alert, "labels"), JSON_COMPACT);
	const char *end = json_string_value(json_object_get(alert, "endsAt"));
	assert_string_equal(found, labels);
	assert_string_equal(end ? end : "", ends_at ? ends_at : "");
	free(found);
}

static void labels_are_the_identity_of_an_alert(void **state UNUSED)
{
	json_t *list = convert("{\"type\":\"alert.opened\"," ALERT("")), *alert;
	assert_int_equal(json_array_size(list), 1);
	alert = json_array_get(list, 0);
	assert_alert(alert, LABELS("down", "critical"), NULL);
	assert_string_equal(
		json_string_value(json_object_get(alert, "startsAt")), "2026-11-21T18:30:49.310Z");
	assert_string_equal(json_string_value(json_object_get(alert, "generatorURL")),
		"http://q/alerts/K7F-2QX");
	assert_string_equal(json_string_value(json_object_get(
				    json_object_get(alert, "annotations"), "summary")),
		"shop of acme has been down since 2026-11-21 18:30:49 UTC");
	json_decref(list);
}

static void an_alert_ends_when_it_closes_or_gets_other_labels(void **state UNUSED)
{
	json_t *list = convert(
		"{\"type\":\"alert.closed\"," ALERT(",\"closed_at\":\"2026-11-21T18:40:00.000Z\""));
	assert_int_equal(json_array_size(list), 1);
	assert_alert(
		json_array_get(list, 0), LABELS("down", "critical"), "2026-11-21T18:40:00.000Z");
	json_decref(list);
	list = convert("{\"type\":\"alert.changed\"," ALERT(
		",\"changed_at\":\"2026-11-21T18:35:00.000Z\","
		"\"opening\":{\"kind\":\"regional\",\"severity\":\"warning\"}"));
	assert_int_equal(json_array_size(list), 2);
	assert_alert(
		json_array_get(list, 0), LABELS("regional", "warning"), "2026-11-21T18:35:00.000Z");
	assert_alert(json_array_get(list, 1), LABELS("down", "critical"), NULL);
	json_decref(list);
}

static void a_repetition_ends_the_labels_of_a_recent_rename(void **state UNUSED)
{
	static const char *const times[] = {"18:39:59", "18:40:00"};
	for (size_t i = 0; i < ARRAY_LEN(times); i++) {
		char *body = mem_printf(
			"{\"type\":\"alerts.open\",\"timestamp\":\"2026-11-21T%sZ\",\"data\":{\"alerts\":[{"
			"\"kind\":\"down\",\"monitor\":{\"name\":\"new\"},\"superseded\":[{\"kind\":\"down\","
			"\"monitor\":{\"name\":\"old\"},\"until\":\"2026-11-21T18:35:00.000Z\"}]}]}}",
			times[i]);
		json_t *list = convert(body);
		assert_int_equal(json_array_size(list), 2 - i);
		if (i == 0)
			assert_alert(json_array_get(list, 0),
				"{\"monitor\":\"old\",\"alertname\":\"down\"}",
				"2026-11-21T18:35:00.000Z");
		assert_alert(json_array_get(list, 1 - i),
			"{\"monitor\":\"new\",\"alertname\":\"down\"}", NULL);
		json_decref(list);
		free(body);
	}
}

static void what_is_no_alert_is_not_sent(void **state UNUSED)
{
	json_t *list = convert("{\"type\":\"channel.test\",\"data\":{\"tested\":\"am\"}}");
	assert_alert(json_array_get(list, 0), "{\"alertname\":\"test\",\"channel\":\"am\"}",
		json_string_value(json_object_get(json_array_get(list, 0), "endsAt")));
	assert_non_null(json_object_get(json_array_get(list, 0), "endsAt"));
	json_decref(list);
	assert_null(convert("{\"type\":\"organization.jumped\",\"data\":{}}"));
	assert_null(convert("{\"type\":\"alerts.opened\",\"data\":{\"alerts\":[{}]}}"));
}

static void each_problem_of_the_coordinator_has_its_labels_and_start(void **state UNUSED)
{
	static const char *const cases[][2] = {{"backup", "regular"}, {"standby", "missing"}};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *body = mem_printf(
			"{\"type\":\"coordinator.degraded\",\"timestamp\":\"2026-11-21T18:30:53.000Z\",\"data\":{\"%s\":\"%s\"}}",
			cases[i][0], cases[i][1]);
		json_t *list = convert(body), *alert = json_array_get(list, 0);
		assert_string_equal(
			value_text(json_object_get(alert, "labels"), cases[i][0], ""), cases[i][1]);
		assert_string_equal(value_text(alert, "startsAt", ""), "2026-11-21T18:30:53.000Z");
		json_decref(list);
		free(body);
	}
}

/* ---- open alerts are sent again */

static json_t *open_now; /* the documents of all open alerts */

static json_t *open_alerts(void *arg UNUSED, const char *channel)
{
	json_t *list = json_array(), *alert;
	size_t i;
	/* The channel has got the alerts of acme only. */
	json_array_foreach (open_now, i, alert)
		if (!channel || strcmp(json_string_value(json_object_get(alert, "organization")),
					"acme") == 0)
			json_array_append(list, json_object_get(alert, "case"));
	return list;
}

static const struct alert *whole_alert(void *arg UNUSED, const char *case_id)
{
	static struct alert alert;
	json_t *document = item_with(open_now, "case", case_id);
	alert_clear(&alert);
	(void)alert_decode(document, &alert);
	return json_object_get(document, "ended") ? NULL : &alert;
}

static json_t *add_document(const char *name, const char *organization)
{
	json_t *alert = json_pack("{s:s, s:s, s:s, s:s, s:{s:s}}", "case", name, "kind", "down",
		"state", "open", "organization", organization, "monitor", "name", name);
	json_array_append_new(open_now, alert);
	return alert;
}

/* The names and ends of the alerts in request I: "shop pay:ended " */
static void assert_request(const struct stage *s, int i, const char *expected)
{
	char text[2000] = "";
	json_t *list = json_loads(s->receiver.request[i].body, 0, NULL), *alert;
	size_t k;
	assert_string_equal(s->receiver.request[i].path, "/prefix/api/v2/alerts");
	json_array_foreach (list, k, alert) {
		size_t n = strlen(text);
		snprintf(text + n, sizeof(text) - n, "%s%s ",
			json_string_value(
				json_object_get(json_object_get(alert, "labels"), "monitor")),
			json_object_get(alert, "endsAt") ? ":ended" : "");
	}
	json_decref(list);
	assert_string_equal(text, expected);
}

static void begin(struct stage *s, struct alertmanager_options *options)
{
	static char url[80];
	static char name[] = "acme", *acme[] = {name};
	snprintf(url, sizeof(url), "http://127.0.0.1:%d/prefix/", s->receiver.port);
	*options = (struct alertmanager_options){url, 20};
	s->channel[0].to = (struct schema_form){alertmanager_channel.options, options};
	s->channel[0].organizations = (struct strings){acme, 1};
	open_now = json_array();
	notify_set_open_alerts(s->notify, open_alerts, whole_alert, NULL);
	notify_configure(s->notify, s->channel, 1);
}

static void end(struct stage *s)
{
	notify_configure(s->notify, NULL, 0);
	json_decref(open_now);
}

static bool has_trouble(void *arg)
{
	return find_trouble(arg).trouble != NULL;
}

/* The channel gets the alerts that it has got before, after a failure, too. */
static void open_alerts_are_sent_again(void **state)
{
	struct stage *s = *state;
	struct alertmanager_options options;
	begin(s, &options);
	add_document("shop", "acme");
	add_document("other", "umbrella");
	json_object_set_new(add_document("gone", "acme"), "ended", json_true());
	SCRIPT(s, OK200, ERROR500, OK200);
	wait_requests(s, 2);
	fixture_wait(s->f, has_trouble, s);
	wait_requests(s, 4);
	for (int i = 0; i < 4; i++)
		assert_request(s, i, "shop ");
	assert_null(find_trouble(s).trouble);
	end(s);
}

/* Answers the only request that has no answer yet. */
static void answer(struct stage *s, const char *text)
{
	struct connection *c = s->receiver.connection;
	while (!c->used)
		c++;
	assert_int_equal(write(c->watch.fd, text, strlen(text)), strlen(text));
	connection_close(c);
}

/* The message about the end may have come before the one that said that the alert is open. */
static void what_closes_meanwhile_ends_once_more(void **state)
{
	struct stage *s = *state;
	struct alertmanager_options options;
	begin(s, &options);
	json_t *shop = add_document("shop", "acme");
	add_document("pay", "acme");
	SCRIPT(s, SILENCE, OK200);
	wait_requests(s, 1);
	json_object_set_new(shop, "state", json_string("closed"));
	json_object_set_new(shop, "closed_at", json_string("2026-11-21T18:40:00.000Z"));
	char *closed = wire_tree(shop);
	repeating_note_end(s->notify->channels, "shop", closed);
	free(closed);
	answer(s, OK200);
	wait_requests(s, 2);
	assert_request(s, 0, "shop pay ");
	assert_request(s, 1, "shop:ended ");
	end(s);
}

/* Alertmanager has to know each alert from its beginning. */
static void it_takes_no_grouped_messages(void **state UNUSED)
{
	json_t *in = json_loads("{\"channels\":[{\"name\":\"am\",\"alertmanager\":\"http://a/\","
				"\"mass_flips\":\"grouped\"},{\"name\":\"b\","
				"\"alertmanager\":\"http://a/?x\"}]}",
		0, NULL);
	struct coordinator_conf conf;
	struct problems problems = {.n = 0};
	assert_int_equal(
		schema_decode(&coordinator_conf_schema, SCHEMA_STRICT, in, &conf, &problems), -1);
	assert_int_equal(problems.n, 2);
	assert_string_equal(problems.item[0].path, "channels[0].mass_flips");
	assert_string_equal(problems.item[0].message,
		"the receiver accepts one alert at a time; accepted: each");
	assert_string_equal(problems.item[1].path, "channels[1].alertmanager");
	schema_clear(&coordinator_conf_schema, &conf);
	json_decref(in);
}

#define STAGED(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(labels_are_the_identity_of_an_alert),
		cmocka_unit_test(an_alert_ends_when_it_closes_or_gets_other_labels),
		cmocka_unit_test(a_repetition_ends_the_labels_of_a_recent_rename),
		cmocka_unit_test(what_is_no_alert_is_not_sent),
		cmocka_unit_test(each_problem_of_the_coordinator_has_its_labels_and_start),
		STAGED(open_alerts_are_sent_again),
		STAGED(what_closes_meanwhile_ends_once_more),
		cmocka_unit_test(it_takes_no_grouped_messages),
	};
	setenv("TZ", "UTC", 1);
	tzset();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
