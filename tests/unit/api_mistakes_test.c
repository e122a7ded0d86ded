// SPDX-License-Identifier: MIT
/* A request with a mistake gets its status and an explanation, and changes nothing. */
#include "tests/unit/api_kit.h"

#include "proto/base/rand.h"

#define COMPONENTS "\"components\":[{\"name\":\"Shop\",\"monitors\":[\"shop\"]}]"

static const struct {
	const char *method, *path, *body;
	int status;
	const char *says;
} mistakes[] = {
	{"POST", "/apply", "{\"monitors\":{}}", 422, "accepted: a list"},
	{"POST", "/apply", "{\"monitors\":[],\"prune_max\":-1}", 422,
		"accepted: a number of objects"},
	{"POST", "/apply",
		"{\"organizations\":[{\"name\":\"a\",\"registered\":false,\"title\":\"A\"}]}", 422,
		"and no settings"},
	{"POST", "/apply",
		"{\"monitors\":[{\"name\":\"a\",\"external_id\":\"e\",\"ping\":\"a.example\"},{\"name\":\"b\",\"external_id\":\"e\",\"ping\":\"a.example\"}]}",
		422, "refers to the same monitor"},
	{"POST", "/alerts/ack", "{}", 422, "nothing is selected"},
	{"GET", "/deadletters?limit=0", NULL, 400, "limit"},
	{"GET", "/monitors/shop/history?measure=", NULL, 400, "a name of 1 to 64 bytes"},
	{"GET", "/monitors/shop/history?measure=a&from=2026-01-01T00:00:00Z&to=2026-01-09T00:00:00Z",
		NULL, 400, "at most 7d"},
	{"POST", "/monitors/shop/trial", "{\"name\":\"shop\",\"ping\":7}", 422, "is a number"},
	{"POST", "/regions", "{\"name\":\"a b\"}", 422, "lower-case letters"},
	{"DELETE", "/regions/osaka", NULL, 422, "monitor 'shop' names region 'osaka'"},
	{"POST", "/mutes", "{\"monitors\":[\"shop\"],\"to\":\"2999-01-01T00:00:00Z\"}", 422,
		"at most 366 days"},
	{"PUT", "/objectives/a", "{\"name\":\"b\"}", 422, "differs from the name in the URL"},
	{"PUT", "/organizations/a", "{\"name\":\"b\"}", 422, "cannot be renamed"},
	{"POST", "/shared-graphs",
		"{\"monitor\":\"shop\",\"from\":\"2026-01-01T00:00:00Z\",\"to\":\"2026-01-01T00:00:59Z\"}",
		422, "1m to 366d after from"},
	{"POST", "/invitations", "{\"name\":\"a\",\"role\":\"admin\",\"wall\":true}", 422,
		"a wall screen is read-only"},
	{"POST", "/session", "{}", 422, "either key or link"},
	{"PUT", "/status-pages/public", "{\"name\":\"b\"}", 422, "cannot be renamed"},
	{"POST", "/status-pages", "{\"name\":\"-a\"," COMPONENTS "}", 422,
		"beginning with a letter or digit"},
	{"POST", "/status-pages", "{\"name\":\"b\",\"host\":\"status.example.com\"," COMPONENTS "}",
		422, "belongs to another status page"},
	{"POST", "/status-pages/public/address", NULL, 422, "only a private page"},
	{"DELETE", "/status-pages/public/notices/x", NULL, 404, "is a UUID"},
	{"POST", "/status-pages/public/notices/0193aaaa-0000-7000-8000-000000000001/edit", "{}",
		404, "there is no notice"},
	{"POST", "/status-pages/public/notices",
		"{\"notice\":\"0193aaaa-0000-7000-8000-000000000001\",\"text\":\"a\"}", 422,
		"there is no notice"},
	{"DELETE", "/status-pages/public/subscribers/x", NULL, 404, "subscriber"},
};

static json_t *export_all(void)
{
	expect_status(200, ask("GET", "/api/v1/export", NULL));
	return answer();
}

static void each_mistake_is_explained(void **state UNUSED)
{
	static char url[] = "https://q.example.net";

	co.conf.url = url;
	expect_status(201, ask("POST", "/api/v1/regions", "{\"name\":\"osaka\"}"));
	expect_status(201,
		ask("POST", "/api/v1/monitors",
			"{\"name\":\"shop\",\"ping\":\"shop.example\",\"regions\":[\"osaka\"]}"));
	expect_status(201,
		ask("POST", "/api/v1/status-pages",
			"{\"name\":\"public\",\"host\":\"status.example.com\"," COMPONENTS "}"));
	json_t *before = export_all();
	for (size_t i = 0; i < ARRAY_LEN(mistakes); i++) {
		char *path = mem_printf("/api/v1%s", mistakes[i].path);
		int status = ask(mistakes[i].method, path, mistakes[i].body);

		if (status != mistakes[i].status || !strstr(client_body(&c), mistakes[i].says))
			fail_msg("%s %s: %d %s", mistakes[i].method, path, status, client_body(&c));
		free(path);
	}
	json_t *after = export_all();
	assert_true(json_equal(before, after));
	json_decref(before);
	json_decref(after);
}

/* A client may page through the monitors while the last one that it has seen is removed. */
static void a_list_continues_after_a_removed_monitor(void **state UNUSED)
{
	add_region_and_probe();
	for (int name = 'a'; name <= 'c'; name++) {
		char *body = mem_printf("{\"name\":\"%c\",\"ping\":\"%c.example\"}", name, name);

		expect_status(201, ask("POST", "/api/v1/monitors", body));
		free(body);
	}
	const struct id removed = registry_monitor_find(co.registry, NULL, "b")->m.id;
	expect_status(204, ask("DELETE", "/api/v1/monitors/b", NULL));
	assert_ptr_equal(registry_next_monitor(co.registry, &removed),
		registry_monitor_find(co.registry, NULL, "c"));
}

static void committed_cb(void *arg, enum store_error error)
{
	added_cb(arg, error, NULL);
}

static void commit(struct store_batch *b)
{
	pending++;
	store_submit(co.store, b, STORE_OR_FAIL, committed_cb, NULL);
	assert_true(client_wait(&c, pending == 0));
}

/* Starting without the object would check less than was registered, and nobody would notice. */
static void an_unreadable_object_prevents_the_start(void **state UNUSED)
{
	static const enum store_kind kinds[] = {
		STORE_MONITOR, STORE_PROBE, STORE_REGION, STORE_TENURE};
	const struct id id = id_new();

	for (size_t i = 0; i < ARRAY_LEN(kinds); i++) {
		struct store_batch *b = store_batch_new(co.store);

		store_put_new(
			b, kinds[i], &id, "x", json_pack("{s:i, s:i}", "name", 7, "monitor", 7));
		commit(b);
		assert_null(registry_open(co.store, 100000));
		b = store_batch_new(co.store);
		store_remove(b, kinds[i], &id);
		commit(b);
	}
	struct registry *r = registry_open(co.store, 100000);
	assert_non_null(r);
	registry_close(r);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(each_mistake_is_explained),
		TEST(a_list_continues_after_a_removed_monitor),
		TEST(an_unreadable_object_prevents_the_start),
	};

	log_set_level(LOG_LEVEL_ERROR);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
