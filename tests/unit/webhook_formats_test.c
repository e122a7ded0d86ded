// SPDX-License-Identifier: MIT
/* The forms in which webhooks get their messages: those of other products, and the operator's own body and headers. */
#include "tests/unit/notify_kit.h"
#include "tests/unit/page_kit.h"

#include "coordinator/conf.h"
#include "coordinator/notify/channels/fill.h"
#include "coordinator/notify/channels/own_request.h"

#define NASTY "shop\\\"},\\\"x\\\":{\\r\\nX-Evil: 1 <b>&{{url}}"
#define MESSAGE(type, more)                                                                        \
	"{\"type\":\"" type "\",\"timestamp\":\"2026-11-21T18:30:53.000Z\",\"data\":{"             \
	"\"id\":\"01a2\",\"case\":\"K7F-2QX\",\"kind\":\"down\",\"severity\":\"critical\","        \
	"\"organization\":\"acme\",\"opened_at\":\"2026-11-21T18:30:52.000Z\","                    \
	"\"started_at\":\"2026-11-21T18:30:49.310Z\",\"monitor\":{\"name\":\"" NASTY               \
	"\",\"target\":\"http://a/\"},\"labels\":{\"team\":\"web\"},"                              \
	"\"url\":\"http://q/alerts/K7F-2QX\"" more "}}"

/* ---- formats */

/* The value at PATH of BODY in FORMAT as text. */
static void assert_value(
	enum webhook_format format, const char *body, const char *path, const char *expected)
{
	char *text = format_message(format, "e_ops", kit_message(body), NULL);
	json_t *out = json_loads(text, 0, NULL), *value = out;
	char *copy = mem_strdup(path), *rest = copy;
	assert_non_null(out);
	for (char *name; (name = strsep(&rest, ".")) && value;)
		value = json_is_array(value) ? json_array_get(value, (size_t)atoi(name))
					     : json_object_get(value, name);
	char *found = json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY);
	assert_string_equal(found ? found : "nothing", expected);
	free(found);
	free(copy);
	json_decref(out);
	free(text);
}

#define CLOSED                                                                                     \
	MESSAGE("alert.closed", ",\"closed_at\":\"2026-11-21T18:40:00.500Z\",\"closed_by\":"       \
				"\"me\"")

static void each_format_is_that_of_its_documents(void **state UNUSED)
{
	static const struct {
		enum webhook_format format;
		const char *body, *path, *value;
	} cases[] = {
#define OPENED MESSAGE("alert.opened", "")
#define CLOUD  FORMAT_CLOUDEVENTS
#define PROM   FORMAT_ALERTMANAGER
#define KEREL  FORMAT_MACKEREL
		{CLOUD, OPENED, "specversion", "\"1.0\""},
		{CLOUD, OPENED, "id", "\"e_ops\""},
		{CLOUD, OPENED, "source", "\"/quorate\""},
		{CLOUD, OPENED, "type", "\"quorate.alert.opened\""},
		{CLOUD, OPENED, "time", "\"2026-11-21T18:30:53.000Z\""},
		{CLOUD, OPENED, "data.data.case", "\"K7F-2QX\""},
		{PROM, OPENED, "version", "\"4\""},
		{PROM, OPENED, "status", "\"firing\""},
		{PROM, OPENED, "groupLabels", "{\"alertname\":\"down\"}"},
		{PROM, OPENED, "commonLabels.team", "\"web\""},
		{PROM, OPENED, "alerts.0.status", "\"firing\""},
		{PROM, OPENED, "alerts.0.endsAt", "\"0001-01-01T00:00:00Z\""},
		{PROM, OPENED, "alerts.1", "nothing"},
		{PROM, CLOSED, "status", "\"resolved\""},
		{PROM, CLOSED, "alerts.0.endsAt", "\"2026-11-21T18:40:00.500Z\""},
		{KEREL, OPENED, "event", "\"alert\""},
		{KEREL, OPENED, "orgName", "\"acme\""},
		{KEREL, OPENED, "alert.status", "\"critical\""},
		{KEREL, OPENED, "alert.isOpen", "true"},
		{KEREL, OPENED, "alert.trigger", "\"monitor\""},
		{KEREL, OPENED, "alert.openedAt", "1795285852"},
		{KEREL, OPENED, "alert.closedAt", "nothing"},
		{KEREL, CLOSED, "alert.status", "\"ok\""},
		{KEREL, CLOSED, "alert.isOpen", "false"},
		{KEREL, CLOSED, "alert.trigger", "\"manual close\""},
		{KEREL, OPENED, "alert.createdAt", "1795285852000"},
		{KEREL, CLOSED, "alert.closedAt", "1795286400"},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_value(cases[i].format, cases[i].body, cases[i].path, cases[i].value);
}

/* An alert has the same fingerprint from its beginning to its end. */
static void a_fingerprint_is_that_of_the_labels(void **state UNUSED)
{
	char *opened = format_message(PROM, "e", kit_message(OPENED), NULL),
	     *closed = format_message(PROM, "f", kit_message(CLOSED), NULL);
	const char *first = strstr(opened, "\"fingerprint\":"),
		   *last = strstr(closed, "\"fingerprint\":");
	assert_non_null(first);
	assert_non_null(last);
	assert_memory_equal(first, last, strlen("\"fingerprint\":\"0123456789abcdef\""));
	free(opened);
	free(closed);
}

#define OWN                ",\"own_group\":true"
#define WAS_REGIONAL       ",\"superseded\":[{\"kind\":\"regional\",\"severity\":\"warning\"}]"
#define NOTICE(type, data) "{\"type\":\"" type "\",\"timestamp\":\"T\",\"data\":{" data "}}"

static void each_subject_has_one_group_key(void **state UNUSED)
{
	// clang-format off
	static const struct {
		const char *body, *label, *value;
	} cases[] = {
		{MESSAGE("alert.opened", OWN), "incident", "01a2"},
		{MESSAGE("alert.changed", OWN WAS_REGIONAL), "incident", "01a2"},
		{MESSAGE("alert.reminder", OWN WAS_REGIONAL), "incident", "01a2"},
		{MESSAGE("alert.closed", OWN WAS_REGIONAL), "incident", "01a2"},
		/* 0.8.0 has opened these. */
		{CLOSED, "alertname", "down"},
		{MESSAGE("alert.closed", WAS_REGIONAL), "alertname", "regional"},
		{NOTICE("coordinator.degraded", "\"channel\":\"chat\""), "incident", "quorate-channel-chat"},
		{NOTICE("coordinator.recovered", "\"channel\":\"chat\""), "incident", "quorate-channel-chat"},
		{NOTICE("coordinator.degraded", "\"store\":\"state\""), "incident", "quorate-store-state"},
		{NOTICE("channel.test", "\"tested\":\"ops\""), "incident", "quorate-tested-ops-T"},
		{NOTICE("channel.test", "\"tested\":\"ops\",\"ended\":true"), "incident", "quorate-tested-ops-T"},
	};
	// clang-format on
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *key = mem_printf("\"{}:{%s=\\\"%s\\\"}\"", cases[i].label, cases[i].value);
		assert_value(PROM, cases[i].body, "groupKey", key);
		free(key);
	}
}

/* On-call tools route by the common labels, although the message also ends the earlier ones. */
static void a_group_has_the_present_labels(void **state UNUSED)
{
	static const char *const bodies[] = {MESSAGE("alert.changed", OWN WAS_REGIONAL),
		MESSAGE("alert.closed", OWN WAS_REGIONAL), MESSAGE("alert.closed", WAS_REGIONAL)};

	for (size_t i = 0; i < ARRAY_LEN(bodies); i++) {
		assert_value(PROM, bodies[i], "alerts.0.labels.severity", "\"warning\"");
		assert_value(PROM, bodies[i], "groupLabels", "{\"alertname\":\"down\"}");
		assert_value(PROM, bodies[i], "commonLabels.alertname", "\"down\"");
		assert_value(PROM, bodies[i], "commonLabels.severity", "\"critical\"");
	}
}

/* ---- a request of one's own */

/* The text TEMPLATE at PLACE. */
static void assert_filled(const char *template, enum fill_place place, const char *expected)
{
	struct facts *facts = facts_new("e_ops", kit_message(OPENED));
	char *text = fill_text(template, facts, place);
	assert_string_equal(text, expected);
	free(text);
	facts_free(facts);
}

static void what_is_filled_in_stays_inside(void **state UNUSED)
{
	assert_filled("{{kind}} {{ case }}{{label.team}}{{label.x}}{{ended}}!", FILL_TEXT,
		"down K7F-2QXweb!");
	assert_filled("{{monitor}}", FILL_TEXT, "shop\"},\"x\":{\r\nX-Evil: 1 <b>&{{url}}");
	assert_filled("{{monitor}}", FILL_HEADER, "shop\"},\"x\":{  X-Evil: 1 <b>&{{url}}");
	assert_filled("{{monitor}}", FILL_MARKUP,
		"shop&quot;},&quot;x&quot;:{\r\nX-Evil: 1 &lt;b&gt;&amp;{{url}}");
	assert_filled("m={{monitor}}&s={{since}}", FILL_FORM,
		"m=shop%22%7D%2C%22x%22%3A%7B%0D%0AX-Evil%3A%201%20%3Cb%3E%26%7B%7Burl%7D%7D&s="
		"2026-11-21T18%3A30%3A49.310Z");
}

/* The recipe of 0.9.0 is still in use. GoAlert closes the alert with the key "dedup" if the first "action" is "close". */
static void the_former_body_for_goalert_closes_its_alert(void **state UNUSED)
{
	static const char *const cases[][2] = {{OPENED, "&action=open"},
		{MESSAGE("alert.changed", ",\"closed_at\":null"), "&action=open"},
		{CLOSED, "&action=close"}};
	const char *body =
		"dedup={{case}}&summary={{headline}}&details={{text}}&action{{ended}}=open&action=close";
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct facts *facts = facts_new("e_ops", kit_message(cases[i][0]));
		char *form = fill_text(body, facts, FILL_FORM);
		assert_ptr_equal(strstr(form, "dedup=K7F-2QX&"), form);
		assert_non_null(strstr(form, cases[i][1]));
		assert_ptr_equal(strstr(form, "&action="), strstr(form, cases[i][1]));
		free(form);
		facts_free(facts);
	}
}

/* However often a name stands in a text, its size has a limit. */
static void what_is_filled_in_has_a_limit(void **state UNUSED)
{
	char *long_name = mem_alloc(200001), *template = mem_alloc(20 * 11 + 1);
	memset(long_name, 'x', 200000);
	for (int i = 0; i < 20; i++)
		strcat(template, "{{monitor}}");
	char *body = mem_printf(
		"{\"type\":\"alert.opened\",\"data\":{\"monitor\":{\"name\":\"%s\"}}}", long_name);
	struct facts *facts = facts_new("e", kit_message(body));
	char *text = fill_text(template, facts, FILL_TEXT);
	assert_int_equal(strlen(text), 5 * 200000);
	free(text);
	facts_free(facts);
	free(body);
	free(template);
	free(long_name);
}

/* The first channel becomes the one in TEXT, which is JSON without its name and URL. */
static struct coordinator_conf use(struct stage *s, const char *text)
{
	char *all = mem_printf(
		"{\"channels\":[{\"name\":\"chat\",\"webhook\":\"%s\",%s}]}", s->url[0], text);
	json_t *in = json_loads(all, 0, NULL);
	struct problems problems = {.n = 0};
	struct coordinator_conf conf;
	assert_non_null(in);
	if (schema_decode(&coordinator_conf_schema, SCHEMA_STRICT, in, &conf, &problems) == -1)
		fail_msg("%s: %s", problems.item[0].path, problems.item[0].message);
	notify_configure(s->notify, conf.channels.item, conf.channels.n);
	json_decref(in);
	free(all);
	return conf;
}

static void send_message(struct stage *s, const char *text)
{
	json_t *body = json_loads(text, 0, NULL);
	post(s, 1, 1, "down", body);
	release(s, 1);
	json_decref(body);
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, 1);
}

static void a_request_of_ones_own_is_sent(void **state)
{
	struct stage *s = *state;
	struct coordinator_conf conf = use(s, "\"method\":\"PUT\",\"headers\":{\"X-Name\":\"n "
					      "{{monitor}}\",\"X-None\":\"{{ended}}\"},"
					      "\"body\":{\"title\":\"{{monitor}}\",\"tags\":[\"{{"
					      "kind}}\",7],\"all\":\"{{message}}\"}");
	s->receiver.method = "PUT";
	SCRIPT(s, OK200);
	send_message(s, OPENED);
	json_t *got = json_loads(s->receiver.request[0].body, 0, NULL),
	       *want = json_loads("{\"title\":\"" NASTY "\",\"tags\":[\"down\",7]}", 0, NULL);
	json_object_set_new(want, "all", json_loads(OPENED, 0, NULL));
	assert_true(json_equal(got, want));
	const char *head = s->receiver.request[0].head;
	assert_non_null(strstr(head, "\r\nX-Name: n shop\"},\"x\":{  X-Evil: 1 <b>&{{url}}\r\n"));
	assert_non_null(strstr(head, "\r\nX-None:\r\n"));
	assert_string_equal(s->receiver.request[0].type, "application/json");
	notify_configure(s->notify, s->channel, 1);
	schema_clear(&coordinator_conf_schema, &conf);
	json_decref(got);
	json_decref(want);
}

static void a_text_body_is_escaped_for_its_type(void **state UNUSED)
{
	static const struct {
		char type[40];
		const char *body;
	} cases[] = {
		{"text/plain", "e_ops shop\"},"},
		{"text/XML; charset=utf-8", "e_ops shop&quot;},"},
		{"text/html", "e_ops shop&quot;},"},
		{"application/x-www-form-urlencoded", "e_ops shop%22%7D%2C"},
	};
	struct facts *facts = facts_new("e_ops", kit_message(OPENED));
	json_t *template = json_string("{{id}} {{monitor}}");
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char name[] = "content-type", type[sizeof(cases[i].type)];
		struct pair header = {.name = name, .value = strcpy(type, cases[i].type)};
		char *body =
			own_request_body(template, &(struct pairs){.item = &header, .n = 1}, facts);
		if (strncmp(body, cases[i].body, strlen(cases[i].body)) != 0)
			fail_msg("%s: %s", type, body);
		free(body);
	}
	json_decref(template);
	facts_free(facts);
}

static void a_format_is_sent_with_its_type(void **state)
{
	struct stage *s = *state;
	struct coordinator_conf conf = use(s, "\"format\":\"cloudevents\"");
	SCRIPT(s, OK200);
	send_message(s, OPENED);
	assert_string_equal(s->receiver.request[0].type, "application/cloudevents+json");
	assert_non_null(strstr(s->receiver.request[0].body, "\"specversion\":\"1.0\""));
	notify_configure(s->notify, s->channel, 1);
	schema_clear(&coordinator_conf_schema, &conf);
}

#define PAGER "\"format\":\"pager\","

static void mistakes_are_named(void **state UNUSED)
{
	static const struct {
		const char *keys, *path, *why;
	} cases[] = {
		{"\"body\":{\"a\":[\"{{mnitor}}\"]}", "body.a[0]", "did you mean 'monitor'"},
		{"\"body\":\"{{case\"", "body", "'{{' has no closing '}}'"},
		{"\"body\":7", "body", "the fields of a JSON body, or a string"},
		{"\"body\":\"{}\",\"headers\":{\"content-type\":\"application/json\"}", "body",
			"placeholders in a string cannot be escaped as JSON"},
		{"\"headers\":{\"Host\":\"x\"}", "headers.Host", "this header cannot be set"},
		{"\"headers\":{\"A b\":\"x\"}", "headers.A b", "this header cannot be set"},
		{"\"headers\":{\"A\":\"x\\ny\"}", "headers.A", "a header must be a single line"},
		{"\"headers\":{\"A\":\"{{label.}}\"}", "headers.A", "{{label.}} is not known"},
		{"\"format\":\"mackerel\",\"body\":{}", "format", "body is given too"},
		{"\"format\":\"mackerel\",\"mass_flips\":\"grouped\"", "mass_flips",
			"the receiver accepts one alert at a time"},
		{"\"body\":\"{{key}}\"", "body", "{{key}} needs format: pager"},
		{"\"incidents\":\"per_alert\"", "incidents", "only with the format pager"},
		{"\"language\":\"en\"", "language", "only with the format pager"},
		{"\"audience\":\"operator\"", "audience", "only with the format pager"},
		{"\"actions\":{\"trigger\":\"a\"}", "actions", "only with the format pager"},
		{PAGER "\"digest\":\"1m\"", "digest", "one alert at a time"},
		{PAGER "\"body\":{\"a\":\"{{action}}\",\"{{key}}\":1}", "body",
			"{{action}} and {{key}}"},
		{PAGER "\"body\":\"{{key}}\"", "body", "{{action}} and {{key}}"},
		{PAGER "\"actions\":{\"trigger\":\"a\"}", "actions.resolve",
			"only acknowledge can be omitted"},
		{PAGER "\"actions\":{\"resolve\":\"a\"}", "actions.trigger",
			"only acknowledge can be omitted"},
		{PAGER "\"actions\":{\"trigger\":\"a\",\"acknowledge\":\"A\",\"resolve\":\"b\"}",
			"actions.acknowledge", "also the name of trigger"},
		{PAGER "\"actions\":{\"trigger\":\"a\",\"acknowledge\":\"b\",\"resolve\":\"b\"}",
			"actions.resolve", "also the name of acknowledge"},
		{"\"method\":\"GET\"", "method", "POST, PUT or PATCH"},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *all =
			mem_printf("{\"name\":\"a\",\"webhook\":\"http://a/\",%s}", cases[i].keys);
		json_t *in = json_loads(all, 0, NULL);
		struct problems problems = {.n = 0};
		struct channel_conf conf;
		assert_non_null(in);
		assert_int_equal(
			schema_decode(&channel_conf_schema, SCHEMA_STRICT, in, &conf, &problems),
			-1);
		assert_string_equal(problems.item[0].path, cases[i].path);
		if (!strstr(problems.item[0].message, cases[i].why))
			fail_msg("%s: %s", cases[i].keys, problems.item[0].message);
		schema_clear(&channel_conf_schema, &conf);
		json_decref(in);
		free(all);
	}
}

static void assert_listed(const char *page, const char *const *names)
{
	for (size_t i = 0; names[i]; i++) {
		char item[64];
		snprintf(item, sizeof(item), "\n.It Li {{%s}}", names[i]);
		if (!strstr(page, item))
			fail_msg("{{%s}} is not in quorate-coordinator.8", names[i]);
	}
}

static void the_manual_lists_all_names(void **state UNUSED)
{
	static char page[200000];
	FILE *file = fopen("docs/man/quorate-coordinator.8", "r");
	assert_non_null(file);
	page[fread(page, 1, sizeof(page) - 1, file)] = '\0';
	fclose(file);
	assert_listed(page, fill_names);
	assert_listed(page, fill_page_names);
}

#define STAGED(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_format_is_that_of_its_documents),
		cmocka_unit_test(a_fingerprint_is_that_of_the_labels),
		cmocka_unit_test(each_subject_has_one_group_key),
		cmocka_unit_test(a_group_has_the_present_labels),
		cmocka_unit_test(what_is_filled_in_stays_inside),
		cmocka_unit_test(the_former_body_for_goalert_closes_its_alert),
		cmocka_unit_test(what_is_filled_in_has_a_limit),
		STAGED(a_request_of_ones_own_is_sent),
		STAGED(a_format_is_sent_with_its_type),
		cmocka_unit_test(a_text_body_is_escaped_for_its_type),
		cmocka_unit_test(mistakes_are_named),
		cmocka_unit_test(the_manual_lists_all_names),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
