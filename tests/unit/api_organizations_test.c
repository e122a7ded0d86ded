// SPDX-License-Identifier: MIT
/* Organizations over the API: registering, defaults for monitors, quotas, names that are not known, the overview. */
#include "tests/unit/api_kit.h"

#include "proto/base/text.h"

#define PATH  "/api/v1/organizations"
#define ACME  PATH "/acme"
#define APPLY "/api/v1/apply"

static json_t *asked(int status, const char *method, const char *path, const char *body)
{
	expect_status(status, ask(method, path, body));
	return answer();
}

/* Expects that the request is refused, and that the answer has WORDS. */
static void refused(const char *method, const char *path, const char *body, const char *words)
{
	int status = ask(method, path, body);

	if (status / 100 != 4 || !strstr(client_body(&c), words))
		fail_msg("%s %s: %d, without '%s': %s", method, path, status, words,
			client_body(&c));
}

static void assert_json(const json_t *value, const char *expected)
{
	json_t *wanted = json_loads(expected, 0, NULL);

	if (!json_equal(value, wanted))
		fail_msg("%s", json_dumps(value, 0));
	json_decref(wanted);
}

static void add_monitor(const char *name, const char *organization)
{
	char *body = mem_printf("{\"name\":\"%s\",\"organization\":\"%s\",\"tcp\":\"a.example:1\"}",
		name, organization);

	expect_status(201, ask("POST", "/api/v1/monitors", body));
	free(body);
}

static void it_comes_changes_and_goes(void **state UNUSED)
{
	json_t *o = asked(201, "POST", PATH,
		"{\"name\":\"acme\",\"title\":\"ACME "
		"Ltd.\",\"time_zone\":\"Asia/Tokyo\",\"contacts\":[\"ops@acme.example\"]}");

	assert_string_equal(text_of(o, "title"), "ACME Ltd.");
	json_decref(o);
	refused("POST", PATH, "{\"name\":\"acme\"}", "registered organization already");
	refused("POST", PATH, "{\"name\":\"x\",\"time_zone\":\"Mars/Base\"}", "time zone");
	refused("POST", PATH, "{\"name\":\"x\",\"defaults\":{\"intervall\":\"5s\"}}", "interval");
	refused("POST", PATH, "{\"name\":\"x\",\"defaults\":{\"organization\":\"y\"}}",
		"no default");
	o = asked(200, "PUT", ACME, "{\"title\":\"ACME\"}");
	assert_string_equal(text_of(o, "title"), "ACME");
	assert_string_equal(text_of(o, "time_zone"), "Asia/Tokyo");
	assert_null(json_object_get(o, "contacts"));
	json_decref(o);
	add_monitor("shop", "acme");
	refused("DELETE", ACME, NULL, "monitor 'shop' belongs to it");
	expect_status(204, ask("DELETE", "/api/v1/monitors/shop", NULL));
	expect_status(204, ask("DELETE", ACME, NULL));
	expect_status(404, ask("GET", ACME, NULL));
}

/* Who has never registered one may name any, as in older versions. */
static void a_typing_error_is_found_once_one_is_registered(void **state UNUSED)
{
	add_monitor("a", "globex");
	add_monitor("b", "anything");
	expect_status(201, ask("POST", PATH, "{\"name\":\"acme\"}"));
	add_monitor("c", "globex");
	refused("POST", "/api/v1/monitors",
		"{\"name\":\"d\",\"organization\":\"acmee\",\"tcp\":\"a.example:1\"}",
		"did you mean 'acme'?");
	refused("POST", "/api/v1/keys", "{\"name\":\"k\",\"organization\":\"globx\"}",
		"did you mean 'globex'?");
	refused("POST", "/api/v1/regions", "{\"name\":\"r\",\"organization\":\"globx\"}",
		"did you mean 'globex'?");
	refused("GET", "/api/v1/monitors?organization=globx", NULL, "did you mean 'globex'?");
	refused("GET", PATH "/globx", NULL, "did you mean 'globex'?");
}

/* What a monitor does not say itself follows from its organization; what is read and sent again changes nothing. */
static void defaults_are_for_its_own_monitors(void **state UNUSED)
{
	json_t *m, *body;

	expect_status(201, ask("POST", PATH,
				   "{\"name\":\"acme\",\"defaults\":{\"interval\":\"30s\","
				   "\"expect\":{\"response_time\":{\"warning\":"
				   "\"700ms\"},\"certificate_days\":{\"warning\":20}}}}"));
	m = asked(201, "POST", "/api/v1/monitors",
		"{\"name\":\"shop\",\"organization\":\"acme\",\"http\":\"https://a.example/\"}");
	assert_string_equal(text_of(m, "interval"), "30s");
	assert_string_equal(text_of(value_at(m, "expect.response_time"), "warning"), "700ms");
	json_decref(m);
	m = asked(201, "POST", "/api/v1/monitors",
		"{\"name\":\"slow\",\"organization\":\"acme\",\"http\":\"https://a.example/"
		"\",\"interval\":\"60s\",\"expect\":{\"response_time\":null}}");
	assert_string_equal(text_of(m, "interval"), "1m");
	assert_true(json_is_null(value_at(m, "expect.response_time.warning")));
	body = json_pack("{s:b, s:[O]}", "dry_run", 1, "monitors", m);
	json_decref(m);
	char *text = json_dumps(body, 0);
	expect_status(200, ask("POST", APPLY, text));
	assert_non_null(strstr(client_body(&c), "\"kind\":\"unchanged\""));
	free(text);
	json_decref(body);
	m = asked(201, "POST", "/api/v1/monitors",
		"{\"name\":\"edge\",\"organization\":\"acme\",\"ping\":\"192.0.2.1\"}");
	assert_string_equal(text_of(m, "interval"), "30s");
	json_decref(m);
	m = asked(201, "POST", "/api/v1/monitors",
		"{\"name\":\"ours\",\"http\":\"https://a.example/\"}");
	assert_null(json_object_get(m, "interval"));
	json_decref(m);
}

static void its_quotas_go_before_the_general_ones(void **state UNUSED)
{
	struct quotas general = quotas_none;

	general.monitors = 1;
	registry_set_quotas(co.registry, &general);
	expect_status(201, ask("POST", PATH, "{\"name\":\"acme\",\"quotas\":{\"monitors\":2}}"));
	expect_status(201, ask("POST", PATH, "{\"name\":\"globex\"}"));
	add_monitor("a", "acme");
	add_monitor("b", "acme");
	add_monitor("c", "globex");
	refused("POST", "/api/v1/monitors",
		"{\"name\":\"d\",\"organization\":\"acme\",\"tcp\":\"a.example:1\"}",
		"its quota is 2");
	refused("POST", "/api/v1/monitors",
		"{\"name\":\"d\",\"organization\":\"globex\",\"tcp\":\"a.example:1\"}",
		"its quota is 1");
}

static void the_list_is_an_overview(void **state UNUSED)
{
	json_t *list, *acme;

	expect_status(201, ask("POST", PATH, "{\"name\":\"zeta\"}"));
	expect_status(201, ask("POST", PATH, "{\"name\":\"acme\"}"));
	add_monitor("a", "acme");
	add_monitor("b", "acme");
	expect_status(
		201, ask("POST", "/api/v1/keys", "{\"name\":\"k\",\"organization\":\"acme\"}"));
	list = asked(200, "GET", PATH, NULL);
	assert_int_equal(json_array_size(json_object_get(list, "items")), 2);
	acme = json_array_get(json_object_get(list, "items"), 0);
	assert_string_equal(text_of(acme, "name"), "acme");
	assert_int_equal(json_integer_value(json_object_get(acme, "monitors")), 2);
	assert_int_equal(json_integer_value(json_object_get(acme, "keys")), 1);
	assert_int_equal(json_integer_value(json_object_get(acme, "unused_keys")), 0);
	assert_string_equal(text_of(json_object_get(acme, "worst"), "state"), "up");
	assert_int_equal(
		json_integer_value(json_object_get(json_object_get(acme, "worst"), "monitors")), 2);
	json_decref(list);
}

static int jumps;
static int64_t jumped_to;

static void on_jump(void *arg UNUSED, const char *organization, int64_t before UNUSED, int64_t now)
{
	assert_string_equal(organization, "acme");
	jumps++;
	jumped_to = now;
}

static void add_many(int n)
{
	static int made;
	char name[16];

	for (int i = 0; i < n; i++) {
		snprintf(name, sizeof(name), "m%d", made++);
		add_monitor(name, "acme");
	}
}

/* Adds MORE monitors, and counts at TEXT. */
static void count_at(const char *text, int more)
{
	int64_t wall_ms;

	assert_int_equal(time_parse(text, &wall_ms), 0);
	add_many(more);
	registry_take_census(co.registry, wall_ms, on_jump, NULL);
}

/* The highest number of a month counts, and stays over a restart. A jump within a day is told once. */
static void monitors_are_counted_by_month(void **state UNUSED)
{
	struct registry *again;
	json_t *months;

	jumps = 0;
	count_at("2026-11-30T10:00:00Z", 22); /* the first ones are no jump */
	count_at("2026-11-30T11:00:00Z", 10);
	assert_int_equal(jumps, 0);
	count_at("2026-11-30T12:00:00Z", 12); /* twice as many as two hours ago */
	assert_int_equal(jumps, 1);
	assert_int_equal(jumped_to, 44);
	expect_status(204, ask("DELETE", "/api/v1/monitors/m0", NULL));
	count_at("2026-11-30T13:00:00Z", 0);
	count_at("2026-12-01T12:00:00Z", 0);
	count_at("2026-12-02T13:00:00Z", 15); /* slow growth */
	assert_int_equal(jumps, 1);
	add_monitor("last", "acme"); /* its commit comes after the counts */
	again = registry_open(co.store, 100000);
	months = registry_months(again, "acme");
	assert_json(months, "[{\"month\": \"2026-11\", \"monitors\": 44, \"probes\": 0}, "
			    "{\"month\": \"2026-12\", \"monitors\": 58, \"probes\": 0}]");
	json_decref(months);
	registry_close(again);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
	const struct CMUnitTest tests[] = {
		TEST(it_comes_changes_and_goes),
		TEST(a_typing_error_is_found_once_one_is_registered),
		TEST(defaults_are_for_its_own_monitors),
		TEST(its_quotas_go_before_the_general_ones),
		TEST(the_list_is_an_overview),
		TEST(monitors_are_counted_by_month),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
