// SPDX-License-Identifier: MIT
/* Several pauses of one monitor: which request replaces or ends which, and that the store agrees with memory. */
#include "tests/unit/api_kit.h"

#include "coordinator/store/store_clock.h"
#include "proto/base/clock.h"
#include "proto/base/member.h"

#define HOUR_MS INT64_C(3600000)
#define GONE    "its target is not in discover/fleet any more"
#define SHOP    "{\"name\": \"shop\", \"tcp\": \"a.example:1\""

static void post(int role, const char *verb, const char *text)
{
	char *path = mem_printf("/api/v1/monitors/shop/%s", verb), *body = mem_strdup(text);

	for (char *at = body; at && *at; at++)
		*at = *at == '\'' ? '"' : *at;
	expect_status(200, ask_as(role, "POST", path, "", body));
	free(path);
	free(body);
}

static struct registered *shop(struct registry *r)
{
	return registry_monitor_find(r, NULL, "shop");
}

/* For example "editor/work/2 ": the author, the reason and the hours that are left. */
static void describe(char **out, const json_t *pause)
{
	int64_t until_wall_ms;

	mem_append(out, "%s/%s", text_of(pause, "by"), member_text_or_empty(pause, "reason"));
	if (time_parse(member_text_or_empty(pause, "until"), &until_wall_ms) == 0)
		mem_append(out, "/%d",
			(int)((until_wall_ms - clock_wall_ms() + HOUR_MS / 2) / HOUR_MS));
	mem_append(out, " ");
}

static void expect_in(struct registry *r, const char *expected)
{
	json_t *newest = registry_pauses_json(shop(r)), *other;
	char *found = mem_strdup("");
	size_t i;

	json_array_foreach (json_object_get(newest, "others"), i, other)
		describe(&found, other);
	if (newest)
		describe(&found, newest);
	assert_string_equal(found, expected);
	assert_int_equal(registry_is_checked(shop(r)), expected[0] == '\0');
	json_decref(newest);
	free(found);
}

/* The commit of another monitor shows that all earlier writes are done. */
static void expect_pauses(const char *expected)
{
	struct registry *restarted;

	expect_status(201,
		ask("POST", "/api/v1/monitors", "{\"name\": \"x\", \"tcp\": \"b.example:1\"}"));
	expect_status(204, ask("DELETE", "/api/v1/monitors/x", NULL));
	expect_in(co.registry, expected);
	restarted = registry_open(co.store, 1000);
	expect_in(restarted, expected);
	registry_close(restarted);
}

static int begin(void **state)
{
	assert_int_equal(set_up(state), 0);
	expect_status(201, ask("POST", "/api/v1/monitors", SHOP "}"));
	return 0;
}

static void test_requests(void **state UNUSED)
{
	// clang-format off
	static const struct {
		int role;
		const char *verb, *body, *afterwards;
	} steps[] = {
		{ROLE_EDITOR, "pause", "{'reason': 'old'}", "editor/old "},
		{ROLE_EDITOR, "pause", "{'reason': 'work', 'for': '5h'}", "editor/old editor/work/5 "},
		{ROLE_ADMIN, "pause", "{'reason': 'work', 'for': '1h'}", "editor/old editor/work/5 admin/work/1 "},
		{ROLE_EDITOR, "pause", "{'reason': 'work', 'for': '3h'}", "editor/old admin/work/1 editor/work/3 "},
		{ROLE_EDITOR, "pause", "{'reason': 'work', 'for': '2h', 'keep_longer': true}", "editor/old admin/work/1 editor/work/3 "},
		{ROLE_EDITOR, "pause", "{'reason': 'work', 'for': '4h', 'keep_longer': true}", "editor/old admin/work/1 editor/work/4 "},
		{ROLE_ADMIN, "resume", "{'reason': 'none'}", "editor/old admin/work/1 editor/work/4 "},
		{ROLE_ADMIN, "resume", "{'reason': 'work'}", "editor/old "},
		{ROLE_EDITOR, "pause", NULL, "editor/old editor/ "},
		{ROLE_EDITOR, "pause", "{'for': '1h', 'keep_longer': true}", "editor/old editor/ "},
		{ROLE_EDITOR, "pause", "{'for': '1h'}", "editor/old editor//1 "},
		{ROLE_EDITOR, "pause", "{'reason': '" GONE "'}", "editor/old editor//1 editor/" GONE " "},
		{ROLE_ADMIN, "resume", "{'keep_discovery': true}", "editor/" GONE " "},
		{ROLE_ADMIN, "resume", NULL, ""},
	};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(steps); i++) {
		post(steps[i].role, steps[i].verb, steps[i].body);
		expect_pauses(steps[i].afterwards);
	}
	expect_status(422, ask("POST", "/api/v1/monitors/shop/resume", "{\"raeson\": \"old\"}"));
}

static void test_the_end_of_one_ends_no_other(void **state UNUSED)
{
	post(ROLE_EDITOR, "pause", "{'reason': 'long', 'for': '50h'}");
	post(ROLE_EDITOR, "pause", "{'reason': 'short', 'for': '1h'}");
	assert_string_equal(registry_longest_pause(shop(co.registry))->reason, "long");
	registry_end_pauses(co.registry, clock_wall_ms() + 2 * HOUR_MS);
	expect_in(co.registry, "editor/long/50 ");
	store_clock_skip(store_clock_of(co.store), 24 * HOUR_MS);
	registry_end_pauses(co.registry, clock_wall_ms() + 24 * HOUR_MS);
	assert_int_equal(shop(co.registry)->pauses.n, 1);
	assert_false(registry_is_checked(shop(co.registry)));
	registry_end_pauses(co.registry, clock_wall_ms() + 51 * HOUR_MS);
	expect_in(co.registry, "");
}

static int pause_directly(const char *by)
{
	struct pause pause = {.until_wall_ms = UNSET, .by = mem_strdup(by)};
	int result = registry_pause(co.registry, shop(co.registry), &pause, false, NULL, NULL);

	free(pause.by);
	return result;
}

static void test_changes_in_flight(void **state UNUSED)
{
	struct store_batch *b = store_batch_new(co.store);

	post(ROLE_EDITOR, "pause", "{'reason': 'gone'}");
	assert_int_equal(pause_directly("anna"), 0);
	assert_int_equal(pause_directly("ben"), 0);
	registry_resume(co.registry, shop(co.registry), "carl", "gone", NULL, NULL);
	registry_forget_person(co.registry, "anna", "somebody", b);
	store_submit_later(co.store, b);
	expect_pauses("somebody/ ben/ ");
}

static void test_a_move_keeps_all(void **state UNUSED)
{
	post(ROLE_EDITOR, "pause", "{'reason': 'old'}");
	post(ROLE_EDITOR, "pause", "{'reason': 'work', 'for': '5h'}");
	expect_status(
		200, ask("PUT", "/api/v1/monitors/shop", SHOP ", \"organization\": \"acme\"}"));
	expect_pauses("editor/old editor/work/5 ");
}

static void test_the_limit(void **state UNUSED)
{
	struct registry *restarted;
	char by[16];

	for (int i = 0; i < PAUSES_MAX; i++) {
		snprintf(by, sizeof(by), "key %d", i);
		assert_int_equal(pause_directly(by), 0);
	}
	expect_status(422, ask("POST", "/api/v1/monitors/shop/pause", NULL));
	assert_non_null(strstr(client_body(&c), "already has 100 pauses"));
	assert_int_equal(pause_directly("key 7"), 0);
	post(ROLE_EDITOR, "resume", "{'reason': 'none'}");
	restarted = registry_open(co.store, 1000);
	assert_int_equal(shop(restarted)->pauses.n, PAUSES_MAX);
	registry_close(restarted);
}

static void test_the_audit_log(void **state UNUSED)
{
	static const char *const newest_first[] = {"removed", "changed", "created", "created"};
	json_t *log;

	post(ROLE_EDITOR, "pause", "{'reason': 'a'}");
	post(ROLE_EDITOR, "pause", "{'reason': 'b'}");
	post(ROLE_EDITOR, "pause", "{'reason': 'b'}");
	post(ROLE_EDITOR, "resume", NULL);
	post(ROLE_EDITOR, "resume", NULL);
	expect_status(200, ask("GET", "/api/v1/audit", NULL));
	log = answer();
	for (size_t i = 0; i < ARRAY_LEN(newest_first); i++)
		assert_string_equal(
			text_of(json_array_get(json_object_get(log, "items"), i), "verb"),
			newest_first[i]);
	json_decref(log);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_requests),
		TEST(test_the_end_of_one_ends_no_other),
		TEST(test_changes_in_flight),
		TEST(test_a_move_keeps_all),
		TEST(test_the_limit),
		TEST(test_the_audit_log),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
