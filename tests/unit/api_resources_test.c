// SPDX-License-Identifier: MIT
/* The API's resources. */
#include "tests/unit/api_kit.h"
#include "tests/unit/alert_kit.h"

#include "coordinator/api/metrics/scrape.h"
#include "proto/base/text.h"
#include "proto/base/rand.h"
#include "proto/base/version.h"

#define SHOP                                                                                       \
	"{\"name\":\"shop "                                                                        \
	"front\",\"external_id\":\"acme/1\",\"type\":\"http\",\"target\":\"https://"               \
	"shop.example.com/\",\"service\":\"shop\","                                                \
	"\"request\":{\"headers\":{\"Authorization\":\"s3cret\",\"Accept\":\"*/*\"}}}"

/* ---- monitors */

static void test_monitor_life(void **state UNUSED)
{
	char *location, *id, *path;
	json_t *m;

	add_region_and_probe();
	expect_status(201, ask("POST", "/api/v1/monitors", SHOP));
	assert_true(client_header_is(&c, "\r\nLocation: /api/v1/monitors/"));
	assert_true(client_header_is(&c, "\r\nETag: \"1-"));
	m = answer();
	assert_string_equal(text_of(m, "name"), "shop front");
	assert_string_equal(text_of(m, "type"), "http");
	assert_string_equal(text_of(m, "target"), "https://shop.example.com/");
	assert_string_equal(text_of(m, "state"), "up");
	assert_string_equal(text_of(m, "since"), "1970-01-01T00:00:00.000Z");
	assert_null(strstr(client_body(&c), "s3cret"));
	assert_null(json_object_get(m, "interval")); /* at its default */
	id = mem_strdup(text_of(m, "id"));
	json_decref(m);

	static const char *const names[] = {"shop%20front", "acme%2F1"};
	for (size_t i = 0; i < 2; i++) {
		path = mem_printf("/api/v1/monitors/%s?effective=true", names[i]);
		expect_status(200, ask("GET", path, NULL));
		free(path);
		m = answer();
		assert_string_equal(text_of(m, "id"), id);
		assert_non_null(json_object_get(m, "interval"));
		assert_non_null(strstr(client_body(&c), "\"status\":[\"2xx\"]"));
		json_decref(m);
	}
	path = mem_printf("/api/v1/monitors/%s/explain", id);
	expect_status(200, ask("GET", path, NULL));
	assert_non_null(strstr(client_body(&c), "because"));
	free(path);
	location = mem_printf("/api/v1/monitors/%s", id);
	expect_status(204, ask("DELETE", location, NULL));
	expect_status(404, ask("GET", location, NULL));
	expect_status(404, ask("DELETE", location, NULL));
	assert_int_equal(count_items("/api/v1/monitors"), 0);
	free(location);
	free(id);
}

/* Every wrong input: a clear answer, and nothing stored. */
static void test_monitor_refusals(void **state UNUSED)
{
	static const struct {
		const char *body;
		int status;
		const char *says;
	} rows[] = {
		{"{\"name\":\"a\",\"type\":\"http\",\"target\":\"https://a.example/"
		 "\",\"colour\":1}",
			422, "\"path\":\"colour\""},
		{"{\"name\":\"a\",\"type\":\"http\",\"target\":\"https://a.example/"
		 "\",\"intervall\":\"60s\"}",
			422, "interval"},
		{"{\"name\":\"a\",\"type\":\"http\",\"target\":\"https://a.example/"
		 "\",\"interval\":60}",
			422, "interval"},
		{"{\"name\":\"a\",\"type\":\"http\",\"target\":\"https://a.example/"
		 "\",\"interval\":\"60\"}",
			422, "unit"},
		{"{\"name\":\"a\",\"type\":\"http\",\"target\":\"https://a.example/"
		 "\",\"interval\":\"2d\"}",
			422, "interval"},
		{"{\"name\":\"a\",\"type\":\"http\",\"target\":\"https://a.example/"
		 "\",\"interval\":\"1ms\"}",
			422, "interval"},
		{"{\"name\":\"a\",\"type\":\"http\",\"target\":\"ftp://a.example/\"}", 422,
			"\"path\":\"target\""},
		{"{\"name\":\"a\",\"type\":\"http\",\"target\":\"javascript:alert(1)\"}", 422,
			"\"path\":\"target\""},
		{"{\"name\":\"a\",\"type\":\"smtp\",\"target\":\"a:1\"}", 422, "\"path\":\"type\""},
		{"{\"name\":\"a\",\"type\":\"tcp\",\"target\":\"a.example\"}", 422,
			"\"path\":\"target\""},
		{"{\"name\":5,\"type\":\"tcp\",\"target\":\"a.example:1\"}", 422,
			"\"path\":\"name\""},
		{"{\"name\":\"\",\"type\":\"tcp\",\"target\":\"a.example:1\"}", 422,
			"\"path\":\"name\""},
		{"{\"type\":\"tcp\",\"target\":\"a.example:1\"}", 422, "\"path\":\"name\""},
		{"{\"name\":\"a\",\"type\":\"tcp\",\"target\":\"a.example:1\",\"regions\":["
		 "\"tokio\"]}",
			422, "tokyo"},
		{"{\"name\":\"a\",\"type\":\"tcp\",\"target\":\"a.example:1\",\"quorum\":{"
		 "\"seats\":99}}",
			422, "quorum.seats"},
		{"{\"name\":\"a\",\"type\":\"http\",\"target\":\"https://a.example/"
		 "\",\"request\":{\"headers\":{\"A\":\"[redacted]\"}}}",
			422, "request.headers.A"},
		{"[]", 422, "urn:quorate:problem:invalid"},
		{"\"text\"", 400, "not valid JSON"},
		{"{", 400, "line 1, column 1"},
		{"", 400, "needs a JSON body"},
		{"{\"name\":\"shop front\",\"type\":\"tcp\",\"target\":\"a.example:1\"}", 422,
			"'shop front' is the name of another monitor"},
		{"{\"name\":\"else\",\"external_id\":\"acme/"
		 "1\",\"type\":\"tcp\",\"target\":\"a.example:1\"}",
			422, "'acme/1' belongs to another"},
	};

	add_region_and_probe();
	expect_status(201, ask("POST", "/api/v1/monitors", SHOP));
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		int status = ask("POST", "/api/v1/monitors", rows[i].body);

		if (status != rows[i].status || !strstr(client_body(&c), rows[i].says))
			fail_msg("row %zu %s: %d %s", i, rows[i].body, status, client_body(&c));
	}
	assert_int_equal(count_items("/api/v1/monitors"), 1);
}

static char *monitor_with_body(size_t size)
{
	char *text = mem_alloc(size + 1), *out;

	memset(text, 'b', size);
	out = mem_printf("{\"name\":\"big\",\"type\":\"http\",\"target\":\"https://a.example/"
			 "\",\"request\":{\"method\":\"POST\",\"body\":\"%s\"}}",
		text);
	free(text);
	return out;
}

static void test_monitor_body_ceilings(void **state UNUSED)
{
	static const struct {
		size_t size;
		int status;
	} rows[] = {{REQUEST_BODY_MAX_BYTES + 1, 422}, {70 * 1024, 422},
		{API_MONITOR_MAX_BYTES, 413}, {REQUEST_BODY_MAX_BYTES, 201}};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		char *body = monitor_with_body(rows[i].size);

		assert_int_equal(count_items("/api/v1/monitors"), 0);
		expect_status(rows[i].status, ask("POST", "/api/v1/monitors", body));
		free(body);
	}
}

static void test_put(void **state UNUSED)
{
	char etag[64];
	json_t *m;

	expect_status(201, ask("POST", "/api/v1/monitors", SHOP));
	expect_status(200, ask("GET", "/api/v1/monitors/acme%2F1", NULL));
	assert_int_equal(sscanf(strstr(c.in + c.taken, "ETag: ") + 6, "%60[^\r]", etag), 1);
	char *match = mem_printf("If-Match: \"x\", %s\r\n", etag);

	/* What was read can be written back: the secret stays. */
	m = answer();
	json_object_set_new(m, "memo", json_string("new"));
	char *body = json_dumps(m, 0);
	expect_status(200, ask_as(ROLE_EDITOR, "PUT", "/api/v1/monitors/acme%2F1", match, body));
	assert_string_equal(registry_monitor_by_name(co.registry, NULL, "shop front")
				    ->m.request->headers.item[0]
				    .value,
		"s3cret");
	assert_string_equal(
		registry_monitor_by_name(co.registry, NULL, "shop front")->m.memo, "new");
	/* The memo is no business of a check, so the revision stays; the ETag changes all the same.
	 */
	assert_int_equal(registry_monitor_by_name(co.registry, NULL, "shop front")->m.revision, 1);
	expect_status(412, ask_as(ROLE_EDITOR, "PUT", "/api/v1/monitors/acme%2F1", match, body));
	expect_status(412, ask_as(ROLE_EDITOR, "DELETE", "/api/v1/monitors/acme%2F1", match, NULL));
	expect_status(200, ask_as(ROLE_EDITOR, "PUT", "/api/v1/monitors/acme%2F1",
				   "If-Match: *\r\n", body)); /* unchanged */
	expect_status(
		200, ask_as(ROLE_EDITOR, "PUT", "/api/v1/monitors/acme%2F1", "If-Match: \"1\"\r\n",
			     "{\"name\":\"renamed\",\"external_id\":\"acme/"
			     "1\",\"type\":\"tcp\",\"target\":\"a.example:1\"}"));
	assert_true(client_header_is(&c, "ETag: \"2-"));
	expect_status(412, ask_as(ROLE_EDITOR, "PUT", "/api/v1/monitors/renamed",
				   "If-Match: \"1\"\r\n", body));
	assert_null(registry_monitor_by_name(co.registry, NULL, "shop front"));
	expect_status(422, ask("PUT", "/api/v1/monitors/renamed", "{\"name\":\"renamed\"}"));
	expect_status(404, ask("PUT", "/api/v1/monitors/nobody", body));
	free(body);
	free(match);
	json_decref(m);
}

static void test_pages_and_filters(void **state UNUSED)
{
	char body[160], path[128], cursor[ID_TEXT_SIZE] = "";
	size_t seen = 0, pages = 0;

	for (int i = 0; i < 7; i++) {
		snprintf(body, sizeof(body),
			"{\"name\":\"Monitor "
			"%d\",\"type\":\"tcp\",\"target\":\"a.example:%d\",\"service\":\"s%d\"}",
			i, i + 1, i % 2);
		expect_status(201, ask("POST", "/api/v1/monitors", body));
	}
	do {
		snprintf(path, sizeof(path), "/api/v1/monitors?limit=3%s%s",
			cursor[0] ? "&cursor=" : "", cursor);
		expect_status(200, ask("GET", path, NULL));
		json_t *list = answer();
		seen += json_array_size(json_object_get(list, "items"));
		snprintf(cursor, sizeof(cursor), "%s",
			json_is_null(json_object_get(list, "next_cursor"))
				? ""
				: text_of(list, "next_cursor"));
		json_decref(list);
	} while (++pages < 10 && cursor[0]);
	assert_int_equal(seen, 7);
	assert_int_equal(pages, 3);
	assert_int_equal(count_items("/api/v1/monitors?service=s0"), 4);
	assert_int_equal(count_items("/api/v1/monitors?name=monitor%206"), 1);
	assert_int_equal(count_items("/api/v1/monitors?state=down"), 0);
	assert_int_equal(count_items("/api/v1/monitors?state=up&limit=7"), 7);
	expect_status(400, ask("GET", "/api/v1/monitors?state=sideways", NULL));
	assert_non_null(strstr(client_body(&c), "'sideways'; accepted: pending, up, degraded, "
						"down, undetermined, paused, maintenance"));
	expect_status(400, ask("GET", "/api/v1/monitors?limit=0", NULL));
	expect_status(400, ask("GET", "/api/v1/monitors?limit=501", NULL));
	expect_status(400, ask("GET", "/api/v1/monitors?limit=5x", NULL));
	expect_status(400, ask("GET", "/api/v1/monitors?cursor=x", NULL));
	expect_status(400, ask("GET", "/api/v1/monitors?effective=yes", NULL));
	expect_status(400, ask("GET", "/api/v1/monitors?colour=red", NULL));
}

/* ---- apply */

static void test_apply(void **state UNUSED)
{
	const char *two = "{\"monitors\":[" SHOP
			  ",{\"name\":\"b\",\"type\":\"tcp\",\"target\":\"b.example:1\"}]}";
	json_t *out, *item;

	char *dry = mem_printf("{\"dry_run\":true,%s", two + 1);
	expect_status(200, ask("POST", "/api/v1/apply", dry));
	assert_non_null(strstr(client_body(&c), "\"kind\":\"create\""));
	assert_int_equal(count_items("/api/v1/monitors"), 0);
	expect_status(200, ask("POST", "/api/v1/apply", two));
	assert_int_equal(count_items("/api/v1/monitors"), 2);
	expect_status(200, ask("POST", "/api/v1/apply", two));
	assert_non_null(strstr(client_body(&c), "\"kind\":\"unchanged\""));
	assert_null(strstr(client_body(&c), "\"kind\":\"create\""));

	char *body =
		mem_printf("{\"monitors\":[{\"name\":\"shop "
			   "front\",\"external_id\":\"acme/1\",\"type\":\"http\",\"target\":"
			   "\"https://shop.example.com/"
			   "\",\"service\":\"shop\",\"interval\":\"30s\",\"request\":{\"headers\":"
			   "{\"Authorization\":\"other\",\"Accept\":\"*/*\"}}}],\"dry_run\":%s}",
			"true");
	expect_status(200, ask("POST", "/api/v1/apply", body));
	out = answer();
	item = json_array_get(json_object_get(out, "items"), 0);
	assert_string_equal(text_of(item, "kind"), "update");
	assert_string_equal(text_of(item, "name"), "shop front");
	assert_non_null(
		strstr(client_body(&c), "{\"path\":\"interval\",\"from\":\"1m\",\"to\":\"30s\"}"));
	assert_non_null(strstr(client_body(&c), "\"path\":\"request.headers.Authorization\","
						"\"from\":\"[redacted]\",\"to\":\"[redacted]\""));
	assert_null(strstr(client_body(&c), "other\""));
	assert_null(strstr(client_body(&c), "headers.Accept"));
	json_decref(out);
	free(body);
	free(dry);
}

static void apply_named(const char *names, const char *more, int status)
{
	json_t *list = json_array();
	char name[2] = "";

	for (const char *n = names; *n; n++) {
		name[0] = *n;
		json_array_append_new(
			list, json_pack("{s:s, s:s}", "name", name, "tcp", "a.example:1"));
	}
	char *text = json_dumps(list, JSON_COMPACT);
	char *body = mem_printf("{\"monitors\":%s%s}", text, more);
	expect_status(status, ask("POST", "/api/v1/apply", body));
	free(body);
	free(text);
	json_decref(list);
}

/* Monitors that their source does not have any more are removed, and no others. */
static void test_prune(void **state UNUSED)
{
	apply_named("abcdefghijklm", ",\"source\":\"git\"", 200);
	apply_named("x", "", 200);
	apply_named("y", ",\"source\":\"other\"", 200);
	apply_named("ab", ",\"source\":\"git\"", 200); /* without prune all others stay */
	assert_int_equal(count_items("/api/v1/monitors"), 15);
	apply_named("ab", ",\"source\":\"git\",\"prune\":true", 422);
	assert_non_null(strstr(client_body(&c), "11 of 13 monitors of source 'git'"));
	apply_named(
		"ab", ",\"source\":\"git\",\"prune\":true,\"prune_max\":11,\"dry_run\":true", 200);
	assert_non_null(strstr(client_body(&c), "\"kind\":\"remove\",\"name\":\"c\""));
	assert_int_equal(count_items("/api/v1/monitors"), 15);
	apply_named("abc", ",\"source\":\"git\",\"prune\":true", 200);
	assert_int_equal(count_items("/api/v1/monitors"), 5);
	expect_status(200, ask("GET", "/api/v1/monitors/c", NULL));
	expect_status(404, ask("GET", "/api/v1/monitors/d", NULL));
	expect_status(200, ask("GET", "/api/v1/monitors/x", NULL));
	apply_named("abc", ",\"prune\":true", 422);
	/* a parent that goes is none any more */
	expect_status(
		422, ask("POST", "/api/v1/apply",
			     "{\"source\":\"git\",\"prune\":true,\"monitors\":[{\"name\":\"a\","
			     "\"tcp\":\"a.example:1\",\"parents\":[\"b\"]}]}"));
	assert_non_null(strstr(client_body(&c), "is called 'b'"));
}

/* A program that finds monitors by itself does not take over those of others. */
static void test_own_only(void **state UNUSED)
{
	apply_named("a", "", 200);
	apply_named("b", ",\"source\":\"git\"", 200);
	apply_named("c", ",\"source\":\"found\",\"own_only\":true", 200);
	apply_named("cd", ",\"source\":\"found\",\"own_only\":true", 200);
	apply_named("abc", ",\"source\":\"found\",\"own_only\":true", 422);
	assert_non_null(strstr(client_body(&c), "'a' is registered already, without a source"));
	assert_non_null(strstr(client_body(&c), "'b' is registered already, by source git"));
	assert_null(strstr(client_body(&c), "'c'"));
	assert_int_equal(count_items("/api/v1/monitors?source=found"), 2);
	assert_int_equal(count_items("/api/v1/monitors?source=git"), 1);
	assert_int_equal(count_items("/api/v1/monitors?source=none"), 0);
	apply_named("abc", ",\"source\":\"found\",\"own_only\":false", 200);
	const char *warning = strstr(client_body(&c), "it belonged to source 'git'");
	assert_non_null(warning);
	assert_ptr_equal(strstr(client_body(&c), "it belonged"), warning);
	assert_null(strstr(warning + 1, "it belonged"));
	assert_int_equal(count_items("/api/v1/monitors?source=found"), 4);
	apply_named("a", ",\"own_only\":true", 422);
}

/* What is hidden inside of lists stays with the item that it belongs to. */
static void test_redacted_items(void **state UNUSED)
{
#define JOURNEY(steps)         "{\"name\":\"j\",\"journey\":\"https://a.example/\",\"steps\":[" steps "]}"
#define LOG_IN(name, password) "{\"name\":\"" name "\",\"form\":{\"password\":\"" password "\"}}"
	static const char put[] = "/api/v1/monitors/j";

	add_region_and_probe();
	expect_status(201, ask("POST", "/api/v1/monitors", JOURNEY(LOG_IN("in", "geheim"))));
	assert_null(strstr(client_body(&c), "geheim"));
	expect_status(
		200, ask("PUT", put, JOURNEY("{\"name\":\"new\"}," LOG_IN("in", "[redacted]"))));
	expect_status(200, ask("POST", "/api/v1/apply",
				   "{\"monitors\":[" JOURNEY(
					   "{\"name\":\"new\"}," LOG_IN("in", "geheim")) "]}"));
	assert_non_null(strstr(client_body(&c), "unchanged"));
	expect_status(422, ask("PUT", put, JOURNEY(LOG_IN("out", "[redacted]"))));
	assert_non_null(strstr(client_body(&c), "steps[0].form.password"));
}

static void test_apply_refusals(void **state UNUSED)
{
	static const struct {
		const char *body, *says;
	} rows[] = {
		{"[]", "an object"},
		{"{}", "\"path\":\"monitors\",\"message\":\"missing"},
		{"{\"monitors\":{}}", "not a list"},
		{"{\"monitors\":[],\"dry_run\":1}", "dry_run"},
		{"{\"monitors\":[],\"force\":true}", "unknown option"},
		{"{\"monitors\":[7]}", "monitors[0]"},
		{"{\"monitors\":[" SHOP ",{\"name\":\"b\"}]}", "monitors[1]"},
		{"{\"monitors\":[" SHOP "," SHOP "]}", "monitors[1]"},
		{"{\"monitors\":[{\"name\":\"x\",\"type\":\"http\",\"target\":\"http://x/"
		 "\",\"request\":{\"body\":\"[redacted]\"}}]}",
			"monitors[0].request.body"},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		int status = ask("POST", "/api/v1/apply", rows[i].body);

		if (status != 422 || !strstr(client_body(&c), rows[i].says))
			fail_msg("row %zu: %d %s", i, status, client_body(&c));
		assert_int_equal(count_items("/api/v1/monitors"), 0); /* all or nothing */
	}
}

/* ---- regions, probes, keys */

static void test_regions(void **state UNUSED)
{
	add_region_and_probe();
	expect_status(200, ask("GET", "/api/v1/regions/tokyo", NULL));
	assert_non_null(strstr(client_body(&c), "\"title\":\"Tokyo\""));
	expect_status(422, ask("POST", "/api/v1/regions", "{\"name\":\"tokyo\"}"));
	expect_status(422, ask("POST", "/api/v1/regions", "{\"name\":\"Not A Name\"}"));
	expect_status(422, ask("POST", "/api/v1/regions", "{}"));
	expect_status(404, ask("GET", "/api/v1/regions/osaka", NULL));
	expect_status(404, ask("DELETE", "/api/v1/regions/osaka", NULL));
	expect_status(404, ask("GET", "/api/v1/regions/tokio", NULL));
	assert_non_null(strstr(client_body(&c), "did you mean 'tokyo'?"));
	expect_status(400, ask("GET", "/api/v1/alerts?state=opn", NULL));
	assert_non_null(strstr(client_body(&c), "did you mean 'open'?"));
	expect_status(422, ask("DELETE", "/api/v1/regions/tokyo", NULL)); /* a probe is in it */
	assert_int_equal(count_items("/api/v1/regions"), 1);
	expect_status(204, ask("DELETE", "/api/v1/probes/tokyo-1", NULL));
	expect_status(204, ask("DELETE", "/api/v1/regions/tokyo", NULL));
	assert_int_equal(count_items("/api/v1/regions"), 0);
}

static void test_probes(void **state UNUSED)
{
	char first[TOKEN_TEXT_SIZE], second[TOKEN_TEXT_SIZE];
	json_t *p;

	add_region_and_probe();
	p = answer();
	snprintf(first, sizeof(first), "%s", text_of(p, "token"));
	assert_int_equal(strncmp(first, "qpt_", 4), 0);
	assert_string_equal(text_of(p, "standing"), "voting");
	json_decref(p);
	expect_status(200, ask("GET", "/api/v1/probes/tokyo-1", NULL));
	assert_null(strstr(client_body(&c), "token"));
	p = answer();
	assert_string_equal(text_of(p, "region"), "tokyo");
	assert_string_equal(text_of(p, "heard_at"), "1970-01-01T00:00:01.000Z");
	assert_string_equal(text_of(p, "software"), "quorate-probe/0");
	assert_int_equal(json_integer_value(json_object_get(p, "monitors")), 2);
	json_decref(p);
	expect_status(200, ask("POST", "/api/v1/probes/tokyo-1/token", NULL));
	p = answer();
	snprintf(second, sizeof(second), "%s", text_of(p, "token"));
	json_decref(p);
	assert_int_equal(strncmp(second, "qpt_", 4), 0);
	assert_string_not_equal(first, second);
	expect_status(404, ask("POST", "/api/v1/probes/nobody/token", NULL));
	expect_status(
		422, ask("POST", "/api/v1/probes", "{\"name\":\"tokyo-1\",\"region\":\"tokyo\"}"));
	expect_status(422, ask("POST", "/api/v1/probes", "{\"name\":\"x\",\"region\":\"tokio\"}"));
	assert_non_null(strstr(client_body(&c), "tokyo"));
	assert_int_equal(count_items("/api/v1/probes"), 1);
	assert_int_equal(count_items("/api/v1/probes?region=osaka"), 0);
	assert_int_equal(count_items("/api/v1/probes?standing=lost"), 0);
	expect_status(204, ask("DELETE", "/api/v1/probes/tokyo-1", NULL));
	expect_status(404, ask("DELETE", "/api/v1/probes/tokyo-1", NULL));
}

/* Registers or renews a probe and keeps its join string's secret. */
static void get_secret(const char *path, const char *body, char *secret, size_t room)
{
	struct problems problems = {0};
	struct join_string j;
	json_t *out;

	expect_status(body ? 201 : 200, ask("POST", path, body));
	out = answer();
	if (join_string_decode(text_of(out, "join"), strlen(text_of(out, "join")), &j, &problems) ==
		-1)
		fail_msg("%s: %s", text_of(out, "join"), problems.item[0].message);
	assert_string_equal(j.addresses.item[0], "c.example.net:443");
	snprintf(secret, room, "%s", j.secret);
	json_decref(out);
	join_string_clear(&j);
}

static int try_join(const char *probe, const char *secret, const char *token)
{
	char *body = mem_printf(
		"{\"probe\":\"%s\",\"secret\":\"%s\",\"token\":\"%s\"}", probe, secret, token);
	int status =
		client_ask(&c, "POST", "/api/v1/join", "Content-Type: application/json\r\n", body);

	free(body);
	return status;
}

#define TOKEN "qpt_made_by_the_probe_itself"

static void test_join(void **state UNUSED)
{
	struct strings none = {0};
	char secret[JOIN_TEXT_SIZE], old[JOIN_TEXT_SIZE], *wrong_answer;
	const struct probe *probe;

	add_region_and_probe();
	assert_null(strstr(client_body(&c), "\"join\"")); /* there is no door */
	expect_status(422, ask("POST", "/api/v1/probes/tokyo-1/token?valid=2h", NULL));
	assert_non_null(strstr(client_body(&c), "no door"));

	char pin[] = "sha256//AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=", *item = pin;
	co.join = join_place_new(
		&none, "https://c.example.net", 443, &(struct strings){.item = &item, .n = 1});
	expect_status(422, ask("POST", "/api/v1/probes/tokyo-1/token?valid=0s", NULL));
	expect_status(422, ask("POST", "/api/v1/probes/tokyo-1/token?valid=31d", NULL));
	expect_status(422, ask("POST", "/api/v1/probes/tokyo-1/token?valid=5", NULL));
	get_secret("/api/v1/probes/tokyo-1/token", NULL, old, sizeof(old));
	get_secret("/api/v1/probes/tokyo-1/token?valid=2h", NULL, secret, sizeof(secret));
	get_secret(
		"/api/v1/probes", "{\"name\":\"tokyo-2\",\"region\":\"tokyo\"}", old, sizeof(old));

	/* nobody learns which probes exist */
	expect_status(403, try_join("nobody", secret, TOKEN));
	wrong_answer = mem_strdup(client_body(&c));
	expect_status(403, try_join("tokyo-1", "qj_wrong_wrong_wrong_wrong", TOKEN));
	assert_string_equal(client_body(&c), wrong_answer);
	expect_status(403, try_join("tokyo-1", old, TOKEN)); /* another probe's */
	assert_string_equal(client_body(&c), wrong_answer);
	free(wrong_answer);

	/* what is no request at all; a secret is never shown again */
	expect_status(422, try_join("tokyo-1", secret, "short"));
	expect_status(422, try_join("tokyo-1", secret, "a token with spaces in it"));
	assert_null(strstr(client_body(&c), "spaces in it"));
	expect_status(
		422, client_ask(&c, "POST", "/api/v1/join", "Content-Type: application/json\r\n",
			     "{\"probe\":\"tokyo-1\"}"));
	expect_status(422,
		client_ask(&c, "POST", "/api/v1/join", "Content-Type: application/json\r\n", "[]"));

	/* once; again with the same token; never with another */
	expect_status(200, try_join("tokyo-1", secret, TOKEN));
	probe = registry_probe(co.registry, "tokyo-1");
	assert_true(registry_token_fits(probe, TOKEN));
	expect_status(200, try_join("tokyo-1", secret, TOKEN));
	expect_status(409, try_join("tokyo-1", secret, TOKEN "x"));
	assert_true(registry_token_fits(registry_probe(co.registry, "tokyo-1"), TOKEN));
	expect_status(200, ask("GET", "/api/v1/probes/tokyo-1", NULL));
	assert_null(strstr(client_body(&c), "join_"));
	assert_null(strstr(client_body(&c), "hash"));

	/* a new token voids the string before it */
	get_secret("/api/v1/probes/tokyo-1/token?valid=1s", NULL, old, sizeof(old));
	expect_status(403, try_join("tokyo-1", secret, TOKEN));
	registry_probe(co.registry, "tokyo-1")->join_expires_wall_ms = clock_wall_ms();
	expect_status(410, try_join("tokyo-1", old, TOKEN));
	assert_non_null(strstr(client_body(&c), "has expired"));

	/* and strangers may not try for ever */
	int status = 0;
	for (int i = 0; i < 2 * JOIN_BURST && status != 429; i++)
		status = try_join("tokyo-1", "qj_wrong_wrong_wrong_wrong", TOKEN);
	assert_int_equal(status, 429);
	join_place_free(co.join);
	co.join = NULL;
}

static void test_drain(void **state UNUSED)
{
	add_region_and_probe();
	expect_status(403, ask_as(ROLE_EDITOR, "POST", "/api/v1/probes/tokyo-1/drain", "", NULL));
	expect_status(404, ask("POST", "/api/v1/probes/nobody/drain", NULL));
	expect_status(200, ask("POST", "/api/v1/probes/tokyo-1/drain", NULL));
	assert_non_null(strstr(client_body(&c), "\"drained\":true"));
	assert_true(registry_probe(co.registry, "tokyo-1")->drained);
	expect_status(200, ask("POST", "/api/v1/probes/tokyo-1/token", NULL));
	assert_true(registry_probe(co.registry, "tokyo-1")->drained); /* another matter */
	expect_status(200, ask("POST", "/api/v1/probes/tokyo-1/undrain", NULL));
	assert_non_null(strstr(client_body(&c), "\"drained\":false"));
}

static void test_keys(void **state UNUSED)
{
	char path[80];
	json_t *k;

	expect_status(201, ask("POST", "/api/v1/keys", "{\"name\":\"ci\",\"role\":\"editor\"}"));
	k = answer();
	assert_int_equal(strncmp(text_of(k, "secret"), "qk_", 3), 0);
	assert_null(json_object_get(k, "hash"));
	char *header = mem_printf("Authorization: Bearer %s\r\n", text_of(k, "secret"));
	snprintf(path, sizeof(path), "/api/v1/keys/%s", text_of(k, "id"));
	json_decref(k);
	assert_int_equal(client_ask(&c, "GET", "/api/v1/monitors", header, NULL), 200);
	assert_int_equal(count_items("/api/v1/keys"), 5);
	assert_null(strstr(client_body(&c), "hash"));
	assert_null(strstr(client_body(&c), "secret"));
	expect_status(204, ask("DELETE", path, NULL));
	assert_int_equal(client_ask(&c, "GET", "/api/v1/monitors", header, NULL), 401);
	expect_status(404, ask("DELETE", path, NULL));
	expect_status(404, ask("DELETE", "/api/v1/keys/x", NULL));
	expect_status(422, ask("POST", "/api/v1/keys", "{\"name\":\"ci\",\"role\":\"king\"}"));
	const struct api_key *admin = registry_key(co.registry, key_text[ROLE_ADMIN]);
	char id[ID_TEXT_SIZE];
	snprintf(path, sizeof(path), "/api/v1/keys/%s", id_format(&admin->id, id));
	expect_status(422, ask("DELETE", path, NULL)); /* the last admin */
	free(header);
}

static void send_removal(struct client *client, const char *key)
{
	char id[ID_TEXT_SIZE], *request;

	request = mem_printf("DELETE /api/v1/keys/%s HTTP/1.1\r\nHost: t\r\n%s\r\n",
		id_format(&registry_key(co.registry, key)->id, id), key_header[ROLE_ADMIN]);
	client_say(client, request);
	free(request);
}

/* Two requests remove the last two admin keys at the same time: one of them stays. */
static void test_the_last_two_admin_keys(void **state UNUSED)
{
	struct client client[2];
	json_t *made;

	expect_status(201, ask("POST", "/api/v1/keys", "{\"name\":\"b\",\"role\":\"admin\"}"));
	made = answer();
	for (int i = 0; i < 2; i++)
		client_open(&client[i], co.loop, api_port(co.api));
	send_removal(&client[0], text_of(made, "secret"));
	send_removal(&client[1], key_text[ROLE_ADMIN]);
	int first = client_answer(&client[0]), second = client_answer(&client[1]);
	if (!((first == 204 && second == 422) || (first == 422 && second == 204)))
		fail_msg("%d and %d", first, second);
	json_decref(made);
	for (int i = 0; i < 2; i++)
		client_close(&client[i]);
}

/* Every route of the table: no key 401, a lower role 403, and nobody else is refused for his role.
 */
/* ---- secrets */

static void test_secrets(void **state UNUSED)
{
	json_t *s;

	expect_status(404, ask("GET", "/api/v1/secrets/acme%2Ftoken", NULL));
	expect_status(
		201, ask("PUT", "/api/v1/secrets/acme%2Ftoken", "{\"value\":\"open sesame\"}"));
	s = answer();
	assert_string_equal(text_of(s, "name"), "acme/token");
	assert_null(json_object_get(s, "value"));
	assert_int_equal(json_integer_value(json_object_get(s, "revision")), 1);
	assert_int_equal(json_integer_value(json_object_get(s, "monitors")), 0);
	assert_null(strstr(client_body(&c), "sesame"));
	json_decref(s);
	expect_status(
		200, ask("PUT", "/api/v1/secrets/acme%2Ftoken", "{\"value\":\"close sesame\"}"));
	assert_null(strstr(client_body(&c), "sesame"));
	expect_status(201, ask("PUT", "/api/v1/secrets/default%2Fplain", "{\"value\":\"1234\"}"));
	expect_status(200, ask("GET", "/api/v1/secrets/plain", NULL));
	assert_int_equal(count_items("/api/v1/secrets"), 2);
	assert_null(strstr(client_body(&c), "sesame"));
	expect_status(422, ask("PUT", "/api/v1/secrets/a%20b", "{\"value\":\"1234\"}"));
	expect_status(422, ask("PUT", "/api/v1/secrets/a", "{\"value\":\"sss\"}"));
	assert_null(strstr(client_body(&c), "sss"));
	expect_status(422, ask("PUT", "/api/v1/secrets/a", "{\"values\":\"s1234\"}"));
	expect_status(
		403, ask_as(ROLE_VIEWER, "PUT", "/api/v1/secrets/a", "", "{\"value\":\"1234\"}"));
	expect_status(200, ask_as(ROLE_VIEWER, "GET", "/api/v1/secrets", "", NULL));
	expect_status(403, ask_as(ROLE_VIEWER, "DELETE", "/api/v1/secrets/plain", "", NULL));
	expect_status(204, ask_as(ROLE_EDITOR, "DELETE", "/api/v1/secrets/plain", "", NULL));
	expect_status(404, ask("DELETE", "/api/v1/secrets/plain", NULL));
}

static void expect_dry_run(const char *body, const char *kind)
{
	json_t *s;

	expect_status(200, ask("PUT", "/api/v1/secrets/token?dry_run=true", body));
	assert_null(strstr(client_body(&c), "sesame"));
	s = answer();
	assert_string_equal(text_of(s, "kind"), kind);
	json_decref(s);
}

static void test_secret_dry_run(void **state UNUSED)
{
	const char *value = "{\"value\":\"open sesame\"}";

	expect_dry_run(value, "create");
	expect_status(404, ask("GET", "/api/v1/secrets/token", NULL));
	expect_status(201, ask("PUT", "/api/v1/secrets/token", value));
	expect_dry_run("{\"value\":\"shut sesame\"}", "update");
	expect_dry_run("{\"value\":\"open\"}", "update");
	expect_dry_run("{\"value\":\"open sesame!\"}", "update");
	expect_dry_run(value, "unchanged");
	expect_status(422, ask("PUT", "/api/v1/secrets/token?dry_run=true", "{\"value\":\"s\"}"));
	expect_status(
		403, ask_as(ROLE_VIEWER, "PUT", "/api/v1/secrets/token?dry_run=true", "", value));
}

#define NAMED(secret)                                                                              \
	"{\"name\":\"named\",\"organization\":\"acme\",\"http\":\"https://a.example/\","           \
	"\"request\":{\"headers\":{"                                                               \
	"\"Authorization\":" secret "}}}"

static void test_a_secret_that_is_used(void **state UNUSED)
{
	json_t *s;

	expect_status(
		201, ask("PUT", "/api/v1/secrets/acme%2Ftoken", "{\"value\":\"open sesame\"}"));
	expect_status(422, ask("POST", "/api/v1/monitors", NAMED("{\"secret\":\"acme/tken\"}")));
	assert_non_null(strstr(client_body(&c), "did you mean 'acme/token'?"));
	expect_status(201, ask("POST", "/api/v1/monitors", NAMED("{\"secret\":\"acme/token\"}")));
	assert_non_null(strstr(client_body(&c), "\"Authorization\":{\"secret\":\"acme/token\"}"));
	assert_null(strstr(client_body(&c), "\"path\":\"request."));
	expect_status(200, ask("GET", "/api/v1/secrets/acme%2Ftoken", NULL));
	s = answer();
	assert_int_equal(json_integer_value(json_object_get(s, "monitors")), 1);
	assert_string_equal(
		json_string_value(json_array_get(json_object_get(s, "used_by"), 0)), "named");
	json_decref(s);
	assert_int_equal(count_items("/api/v1/secrets"), 1);
	assert_non_null(strstr(client_body(&c), "\"monitors\":1"));
	expect_status(422, ask("DELETE", "/api/v1/secrets/acme%2Ftoken", NULL));
	assert_non_null(strstr(client_body(&c), "monitor 'named' uses the secret 'acme/token'"));
	/* from a name to a literal: the one is shown, the other is not */
	expect_status(200, ask("POST", "/api/v1/apply",
				   "{\"dry_run\":true,\"monitors\":[" NAMED("\"lite ral\"") "]}"));
	assert_non_null(strstr(
		client_body(&c), "\"from\":{\"secret\":\"acme/token\"},\"to\":\"[redacted]\""));
	assert_null(strstr(client_body(&c), "lite ral"));
	/* a marker where a name is stored stands for nothing */
	expect_status(422, ask("PUT", "/api/v1/monitors/named", NAMED("\"[redacted]\"")));
	expect_status(204, ask("DELETE", "/api/v1/monitors/named", NULL));
	expect_status(204, ask("DELETE", "/api/v1/secrets/acme%2Ftoken", NULL));
}

static void test_the_doors_keys(void **state UNUSED)
{
	static int door;
	struct probe *probe;
	json_t *shown;

	expect_status(404, ask("GET", "/api/v1/door", NULL));
	expect_status(404, ask("POST", "/api/v1/door/rotate", NULL));
	co.door = (struct door *)&door;
	co.conf.url = (char[]){"https://c.example.net"};
	add_region_and_probe();
	/* who never came needs nothing; who did has to know the next key */
	expect_status(200, ask("GET", "/api/v1/door", NULL));
	assert_non_null(strstr(client_body(&c), "\"unaware\":[]"));
	probe = registry_probe(co.registry, "tokyo-1");
	registry_probe_joined(co.registry, probe, 1000);
	registry_probe_pinned(co.registry, probe, "sha256//key-0=");
	expect_status(409, ask("POST", "/api/v1/door/rotate", NULL));
	assert_non_null(strstr(client_body(&c), "join again: tokyo-1"));
	assert_non_null(strstr(client_body(&c), "quorate door rotate --force"));
	assert_int_equal(rotations, 0);
	expect_status(400, ask("POST", "/api/v1/door/rotate?force=maybe", NULL));
	expect_status(403, ask_as(ROLE_EDITOR, "POST", "/api/v1/door/rotate", "", NULL));
	registry_probe_pinned(co.registry, probe, "sha256//key-1=");
	expect_status(200, ask("POST", "/api/v1/door/rotate", NULL));
	assert_int_equal(rotations, 1);
	shown = answer();
	assert_string_equal(json_string_value(json_object_get(shown, "pin")), "sha256//key-1=");
	assert_string_equal(
		json_string_value(json_array_get(json_object_get(shown, "unaware"), 0)), "tokyo-1");
	json_decref(shown);
	expect_status(200, ask("POST", "/api/v1/door/rotate?force=true", NULL));
	assert_int_equal(rotations, 2);
	/* a probe that was shut out is nobody to wait for */
	expect_status(200, ask("POST", "/api/v1/probes/tokyo-1/revoke", NULL));
	expect_status(200, ask("POST", "/api/v1/door/rotate", NULL));
	join_place_free(co.join);
	co.join = NULL;
	co.door = NULL;
	co.conf.url = NULL;
	rotations = 0;
}

static void test_warning_about_a_schedule_in_utc(void **state UNUSED)
{
	static const struct {
		const char *host, *members;
		bool warns;
	} table[] = {{"Europe/Berlin", "\"heartbeat\":\"30 3 * * *\"", true},
		{"Europe/London", "\"heartbeat\":\"daily\"", true},
		{"Europe/Berlin", "\"heartbeat\":\"1d\"", false},
		{"Europe/Berlin", "\"heartbeat\":\"daily Asia/Tokyo\"", false},
		{"Europe/Berlin", "\"heartbeat\":\"daily\",\"expect\":{\"time_zone\":\"UTC\"}",
			false},
		{"UTC", "\"heartbeat\":\"30 3 * * *\"", false}};

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		char *body = mem_printf("{\"name\":\"job%zu\",%s}", i, table[i].members);

		setenv("TZ", table[i].host, 1);
		expect_status(201, ask("POST", "/api/v1/monitors", body));
		assert_int_equal(
			strstr(client_body(&c), "schedule is in UTC") != NULL, table[i].warns);
		free(body);
	}
}

/* A new monitor also gets a warning about the missing probe, and one about the missing channel. */
#define WARNINGS_OF_NEW 2

static void test_warnings_about_literals(void **state UNUSED)
{
	json_t *m, *warning, *applied;
	char *text;

	expect_status(201, ask("POST", "/api/v1/monitors", SHOP));
	m = answer();
	warning = json_array_get(json_object_get(m, "warnings"), 0);
	/* not about Accept */
	assert_int_equal(json_array_size(json_object_get(m, "warnings")), 1 + WARNINGS_OF_NEW);
	assert_string_equal(text_of(warning, "path"), "request.headers.Authorization");
	assert_non_null(strstr(text_of(warning, "message"), "{secret: NAME}"));
	/* what was answered can be sent back, and keeps the literal */
	text = json_dumps(m, 0);
	expect_status(200, ask("PUT", "/api/v1/monitors/acme%2F1", text));
	assert_string_equal(registry_monitor_find(co.registry, NULL, "acme/1")
				    ->m.request->headers.item[0]
				    .value,
		"s3cret");
	free(text);
	json_decref(m);
	expect_status(
		200, ask("POST", "/api/v1/apply", "{\"dry_run\":true,\"monitors\":[" SHOP "]}"));
	applied = answer();
	m = json_array_get(json_object_get(applied, "items"), 0);
	assert_string_equal(text_of(m, "kind"), "unchanged");
	assert_int_equal(json_array_size(json_object_get(m, "warnings")), 1);
	assert_null(strstr(client_body(&c), "s3cret"));
	json_decref(applied);
}

static void test_questions_about_percentages(void **state UNUSED)
{
	static const char edge[] = "{\"name\": \"edge\", \"ping\": \"192.0.2.1\", \"expect\": "
				   "{\"loss\": {\"warning\": 0.2, \"critical\": \"0.5%\"}}}";
	char body[256];
	json_t *m, *warnings;

	snprintf(body, sizeof(body), "{\"dry_run\":true,\"monitors\":[%s]}", edge);
	expect_status(200, ask("POST", "/api/v1/apply", body));
	m = answer();
	warnings = json_object_get(json_array_get(json_object_get(m, "items"), 0), "warnings");
	assert_int_equal(json_array_size(warnings), 1 + WARNINGS_OF_NEW);
	assert_string_equal(text_of(json_array_get(warnings, 0), "path"), "expect.loss.warning");
	assert_string_equal(text_of(json_array_get(warnings, 0), "message"),
		"0.2 is taken as 0.2 %; was 20 % meant? write 20%, or 0.2% if not");
	json_decref(m);
	expect_status(201, ask("POST", "/api/v1/monitors", edge));
	m = answer();
	assert_int_equal(json_array_size(json_object_get(m, "warnings")), 1 + WARNINGS_OF_NEW);
	json_decref(m);
}

static void test_roles(void **state UNUSED)
{
	for (const struct route *route = api_routes(); route->method; route++) {
		if (route->gives && strcmp(route->gives, "event-stream") == 0)
			continue;
		for (int role = -1; role <= ROLE_ADMIN; role++) {
			const char *headers = role < 0 ? "" : key_header[role];
			int status = client_ask(&c, route->method, route->pattern, headers, NULL);
			int may = role == ROLE_ADMIN ? ROLE_OPERATOR : role; /* see api_kit.h */
			int want = route->role < 0 || may >= route->role ? 0 : role < 0 ? 401 : 403;

			if (want ? status != want : status == 401 || status == 403)
				fail_msg("%s %s as %d: %d", route->method, route->pattern, role,
					status);
		}
	}
}

/* ---- alerts and their stream */

static void raise_alert(const char *name, enum alert_kind kind)
{
	struct alert_facts facts = {.kind = kind,
		.severity = SEVERITY_CRITICAL,
		.reason_code = "tcp.refused",
		.reason_text = "refused",
		.started_wall_ms = clock_wall_ms()};
	char id[ID_TEXT_SIZE];
	const struct monitor *m = &registry_monitor_by_name(co.registry, NULL, name)->m;

	facts.subject = m->id;
	facts.monitor = json_pack("{s:s, s:s}", "id", id_format(&m->id, id), "name", m->name);
	assert_non_null(alerts_raise(co.alerts, &facts));
	json_decref(facts.monitor);
}

static void resolve_alert(const char *name, enum alert_kind kind)
{
	struct alert_facts facts = {.kind = kind,
		.started_wall_ms = UNSET,
		.subject = registry_monitor_by_name(co.registry, NULL, name)->m.id};

	alerts_resolve(co.alerts, &facts);
}

static void test_alerts(void **state UNUSED)
{
	char path[128], id[ID_TEXT_SIZE], case_id[32];
	json_t *list;

	expect_status(201, ask("POST", "/api/v1/monitors", SHOP));
	expect_status(201, ask("POST", "/api/v1/monitors",
				   "{\"name\":\"b\",\"type\":\"tcp\",\"target\":\"b.example:1\"}"));
	raise_alert("shop front", ALERT_DOWN);
	raise_alert("shop front", ALERT_SLOW);
	raise_alert("b", ALERT_DOWN);
	resolve_alert("b", ALERT_DOWN);
	assert_true(client_wait(
		&c, count_items("/api/v1/alerts?state=closed") == 1)); /* all are committed */
	assert_int_equal(count_items("/api/v1/alerts?state=open"), 2);
	assert_int_equal(count_items("/api/v1/alerts?state=closed"), 1);
	assert_int_equal(count_items("/api/v1/alerts"), 3);
	assert_int_equal(count_items("/api/v1/alerts?kind=down"), 2);
	assert_int_equal(count_items("/api/v1/alerts?state=open&kind=slow"), 1);
	assert_int_equal(count_items("/api/v1/alerts?monitor=b"), 1);
	assert_int_equal(count_items("/api/v1/alerts?state=open&monitor=b"), 0);
	assert_int_equal(count_items("/api/v1/alerts?monitor=acme%2F1&state=any"), 2);
	expect_status(400, ask("GET", "/api/v1/alerts?monitor=nobody", NULL));
	expect_status(400, ask("GET", "/api/v1/alerts?state=ajar", NULL));
	expect_status(400, ask("GET", "/api/v1/alerts?kind=odd", NULL));

	static const char *const states[] = {"any", "open"};
	for (size_t i = 0; i < 2; i++) {
		snprintf(path, sizeof(path), "/api/v1/alerts?limit=1&state=%s", states[i]);
		expect_status(200, ask("GET", path, NULL));
		list = answer();
		snprintf(path, sizeof(path), "/api/v1/alerts?limit=2&state=%s&cursor=%s", states[i],
			text_of(list, "next_cursor"));
		json_decref(list);
		assert_int_equal(count_items(path), i == 0 ? 2 : 1);
		assert_non_null(strstr(client_body(&c), "\"next_cursor\":null"));
	}
	expect_status(200, ask("GET", "/api/v1/alerts?state=closed", NULL));
	list = answer();
	const json_t *closed = json_array_get(json_object_get(list, "items"), 0);
	snprintf(id, sizeof(id), "%s", text_of(closed, "id"));
	snprintf(case_id, sizeof(case_id), "%s", text_of(closed, "case"));
	json_decref(list);
	snprintf(path, sizeof(path), "/api/v1/alerts/%s", id);
	expect_status(200, ask("GET", path, NULL));
	for (char *p = case_id; *p; p++)
		*p = (char)(*p >= 'A' && *p <= 'Z' ? *p | 0x20 : *p);
	snprintf(path, sizeof(path), "/api/v1/alerts/%s", case_id); /* as people type it */
	expect_status(200, ask("GET", path, NULL));
	assert_non_null(strstr(client_body(&c), id));
	snprintf(
		path, sizeof(path), "/api/v1/alerts/%s/explain?audience=customer&lang=ja", case_id);
	expect_status(200, ask("GET", path, NULL)); /* of a closed one, from the store */
	assert_non_null(strstr(client_body(&c), "\"sentence\":\"It opened because it is DOWN"));
	assert_non_null(strstr(client_body(&c), "closed, because its cause ended"));
	assert_null(strstr(client_body(&c), "\"url\""));
	expect_status(400, ask("GET", "/api/v1/alerts/K7F-2QX?audience=press", NULL));
	assert_non_null(strstr(client_body(&c), "accepted: operator, customer"));
	expect_status(400, ask("GET", "/api/v1/alerts/K7F-2QX/explain?lang=fr", NULL));
	expect_status(400, ask("GET", "/api/v1/monitors/b/explain?lang=fr", NULL));
	expect_status(200, ask("GET", "/api/v1/monitors/b/explain?audience=customer", NULL));
	assert_non_null(strstr(client_body(&c), "because"));
	assert_null(strstr(client_body(&c), "\"id\"")); /* not listed, so not shown */
	expect_status(404, ask("GET", "/api/v1/alerts/K7F-2QX/explain", NULL));
	expect_status(404, ask("GET", "/api/v1/alerts/K7F-2QX", NULL));
}

static void committed_cb(void *arg, enum store_error error)
{
	assert_int_equal(error, STORE_OK);
	*(bool *)arg = true;
}

/* Version 0.1.0 stored null where openapi.json promises a list. */
static void test_alert_without_votes(void **state UNUSED)
{
	static const char *const paths[] = {
		"/api/v1/alerts", "/api/v1/alerts/OLD-001", "/api/v1/alerts/OLD-001/explain"};
	struct id id = id_new();
	struct store_batch *b = store_batch_new(co.store);
	json_t *old = json_pack("{s:s, s:s, s:s, s:n, s:s}", "case", "OLD-001", "kind", "probe",
		"severity", "warning", "votes", "opened_at", "2026-11-21T18:30:00.000Z");
	bool committed = false;

	kit_put_alert(b, &id, "OLD-001", false, 1000, "probe", NULL, old);
	store_submit(co.store, b, STORE_EVENTUALLY, committed_cb, &committed);
	json_decref(old);
	assert_true(client_wait(&c, committed));
	for (size_t i = 0; i < ARRAY_LEN(paths); i++) {
		expect_status(200, ask("GET", paths[i], NULL));
		assert_non_null(strstr(client_body(&c), "\"votes\":[]"));
	}
}

static void add_dead_letters(int n)
{
	bool committed = false;
	struct store_batch *b = store_batch_new(co.store);

	for (int i = 1; i <= n; i++) {
		char key[16];
		snprintf(key, sizeof(key), "k%d", i);
		struct store_message m = {.sequence = i,
			.channel = i % 2 ? "ops" : "chat",
			.key = key,
			.body = "{}",
			.created_wall_ms = 1000};
		store_add_message(b, &m);
		store_mark_message(b, key, OUTBOX_DEAD, 7, "HTTP status 500");
	}
	store_submit(co.store, b, STORE_EVENTUALLY, committed_cb, &committed);
	assert_true(client_wait(&c, committed));
}

static void test_dead_letters(void **state UNUSED)
{
	static const struct {
		const char *method, *path;
		int status;
		const char *treated, *answer;
	} table[] = {
		{"POST", "/api/v1/deadletters/send?channel=ops", 200, "send ops -",
			"{\"messages\":3}"},
		{"POST", "/api/v1/deadletters/send?key=k", 200, "send - k", "{\"messages\":1}"},
		{"POST", "/api/v1/deadletters/send?key=none", 404, "send - none",
			"has a dead letter"},
		{"POST", "/api/v1/deadletters/send?key=busy", 409, "send - busy", "try again"},
		{"POST", "/api/v1/deadletters/send?channel=old", 404, "", "formerly"},
		{"POST", "/api/v1/deadletters/send?channel=ops&key=k", 400, "", "one of"},
		{"POST", "/api/v1/deadletters/send", 400, "", "one of"},
		{"DELETE", "/api/v1/deadletters?channel=old", 200, "remove old -",
			"{\"messages\":3}"},
		{"DELETE", "/api/v1/deadletters", 400, "", "one of"},
	};

	assert_int_equal(count_items("/api/v1/deadletters"), 0);
	add_dead_letters(5);
	assert_int_equal(count_items("/api/v1/deadletters?channel=ops"), 3);
	expect_status(200, ask("GET", "/api/v1/deadletters?limit=2", NULL));
	assert_non_null(strstr(client_body(&c), "\"next_cursor\":\"4~k4\""));
	assert_non_null(strstr(client_body(&c), "\"created_at\":\"1970-01-01T00:00:01.000Z\""));
	expect_status(200, ask("GET", "/api/v1/deadletters?limit=3&cursor=k4", NULL));
	assert_non_null(strstr(client_body(&c), "\"key\":\"k1\""));
	assert_non_null(strstr(client_body(&c), "\"next_cursor\":null"));
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		treated[0] = '\0';
		expect_status(table[i].status, ask(table[i].method, table[i].path, NULL));
		assert_string_equal(treated, table[i].treated);
		assert_non_null(strstr(client_body(&c), table[i].answer));
	}
	expect_status(403, ask_as(ROLE_VIEWER, "POST", "/api/v1/deadletters/send?key=k", "", NULL));
}

static void test_pausing(void **state UNUSED)
{
	static const struct {
		const char *body, *says;
	} refused[] = {
		{"{\"for\":\"2\"}", "needs a unit"},
		{"{\"for\":\"400d\"}", "for: "},
		{"{\"fro\":\"2h\"}", "did you mean 'for'?"},
		{"{\"until\":\"2001-01-01T00:00:00Z\"}", "until: is in the past"},
		{"{\"until\":\"9001-01-01T00:00:00Z\"}", "at most 366 days"},
		{"{\"for\":\"2h\",\"until\":\"2101-01-01T00:00:00Z\"}", "one of them"},
		{"{\"reason\":\"\"}", "reason: "},
	};
	const char *path = "/api/v1/monitors/acme%2F1/pause";
	int64_t until_wall_ms;
	json_t *m;
	char *text;

	expect_status(201, ask("POST", "/api/v1/monitors", SHOP));
	expect_status(403, ask_as(ROLE_VIEWER, "POST", path, "", NULL));
	for (size_t i = 0; i < ARRAY_LEN(refused); i++) {
		expect_status(422, ask("POST", path, refused[i].body));
		if (!strstr(client_body(&c), refused[i].says))
			fail_msg("%s: %s", refused[i].body, client_body(&c));
	}
	int64_t before_wall_ms = clock_wall_ms();
	expect_status(200, ask_as(ROLE_EDITOR, "POST", path, "Content-Type: application/json\r\n",
				   "{\"for\":\"2h\",\"reason\":\"rack 7\"}"));
	m = answer();
	assert_string_equal(text_of(json_object_get(m, "pause"), "by"), "editor");
	assert_string_equal(text_of(json_object_get(m, "pause"), "reason"), "rack 7");
	assert_int_equal(
		time_parse(text_of(json_object_get(m, "pause"), "until"), &until_wall_ms), 0);
	assert_in_range(until_wall_ms - 7200000, before_wall_ms - 1000, clock_wall_ms());
	/* what was answered can be sent back, and ends nothing */
	text = json_dumps(m, 0);
	expect_status(200, ask("PUT", "/api/v1/monitors/acme%2F1", text));
	assert_non_null(strstr(client_body(&c), "\"pause\""));
	free(text);
	json_decref(m);
	/* the same key and reason without an end, instead */
	expect_status(200, ask_as(ROLE_EDITOR, "POST", path, "", "{\"reason\":\"rack 7\"}"));
	assert_null(strstr(client_body(&c), "\"until\""));
	expect_status(200, ask("POST", "/api/v1/monitors/acme%2F1/resume", NULL));
	assert_null(strstr(client_body(&c), "\"pause\""));
	expect_status(200, ask("POST", "/api/v1/monitors/acme%2F1/resume", NULL));
	expect_status(404, ask("POST", "/api/v1/monitors/nobody/pause", NULL));
	expect_status(201, ask("POST", "/api/v1/monitors",
				   "{\"name\":\"off\",\"type\":\"tcp\",\"target\":\"b.example:"
				   "1\",\"enabled\":false}"));
	expect_status(409, ask("POST", "/api/v1/monitors/off/resume", NULL));
	assert_non_null(strstr(client_body(&c), "disabled in its definition"));
}

/* The alert that is the last answer: its member NAME is TEXT. */
static void expect_member(const char *name, const char *text)
{
	json_t *alert = answer();

	assert_string_equal(text_of(alert, name), text);
	json_decref(alert);
}

static void test_people_and_alerts(void **state UNUSED)
{
	static const char *const verbs[] = {"ack", "comment", "close", "reopen"};
	char path[4][96], case_id[16], long_comment[COMMENT_MAX_BYTES + 32];
	json_t *list;

	expect_status(201, ask("POST", "/api/v1/monitors", SHOP));
	raise_alert("shop front", ALERT_DOWN);
	expect_status(200, ask("GET", "/api/v1/alerts?state=open", NULL));
	list = answer();
	snprintf(case_id, sizeof(case_id), "%s",
		text_of(json_array_get(json_object_get(list, "items"), 0), "case"));
	json_decref(list);
	for (size_t i = 0; i < ARRAY_LEN(verbs); i++) {
		snprintf(path[i], sizeof(path[i]), "/api/v1/alerts/%s/%s", case_id, verbs[i]);
		expect_status(403, ask_as(ROLE_VIEWER, "POST", path[i], "", NULL));
	}

	expect_status(200, ask_as(ROLE_EDITOR, "POST", path[0], "", NULL)); /* no body needed */
	expect_member("acknowledged_by", "editor");
	expect_status(200, ask_as(ROLE_ADMIN, "POST", path[0], "", NULL));
	expect_member("acknowledged_by", "editor");
	expect_status(422, ask("POST", path[1], NULL));
	assert_non_null(strstr(client_body(&c), "comment: required"));
	expect_status(422, ask("POST", path[1], "{}"));
	expect_status(422, ask("POST", path[1], "{\"coment\":\"x\"}"));
	assert_non_null(strstr(client_body(&c), "did you mean 'comment'?"));
	expect_status(422, ask("POST", path[1], "{\"comment\":\"\"}"));
	expect_status(422, ask("POST", path[1], "{\"comment\":\"a\\u0007\"}"));
	expect_status(400, ask("POST", path[1], "{\"comment\":"));
	memset(long_comment, 'x', sizeof(long_comment));
	memcpy(long_comment, "{\"comment\":\"", 12);
	snprintf(long_comment + 12 + COMMENT_MAX_BYTES, 4, "\"}");
	expect_status(200, ask("POST", path[1], long_comment));
	memset(long_comment + 12, 'x', COMMENT_MAX_BYTES + 1);
	snprintf(long_comment + 13 + COMMENT_MAX_BYTES, 4, "\"}");
	expect_status(422, ask("POST", path[1], long_comment));

	expect_status(200, ask("POST", path[2], "{\"comment\":\"on\\ntwo lines\"}"));
	expect_member("closed_by", "admin");
	assert_int_equal(count_items("/api/v1/alerts?state=open"), 0);
	assert_int_equal(count_items("/api/v1/alerts?state=closed"), 1);
	expect_status(409, ask("POST", path[0], NULL));
	assert_non_null(strstr(client_body(&c), "closed manually by admin; reopen it first"));
	expect_status(200, ask("POST", path[3], NULL));
	expect_member("state", "open");

	resolve_alert("shop front", ALERT_DOWN);
	assert_true(client_wait(&c, count_items("/api/v1/alerts?state=closed") == 1));
	expect_status(200, ask("POST", path[2], NULL)); /* it is so */
	for (size_t i = 0; i < ARRAY_LEN(verbs); i++) {
		if (i != 2)
			expect_status(409, ask("POST", path[i], "{\"comment\":\"late\"}"));
		assert_non_null(strstr(client_body(&c), case_id));
	}
	assert_non_null(strstr(client_body(&c), "(by the quorum); a new alert"));
	expect_status(404, ask("POST", "/api/v1/alerts/K7F-2QX/ack", NULL));
}

static size_t count_text(const char *in, const char *text)
{
	size_t n = 0;

	for (; (in = strstr(in, text)); in++)
		n++;
	return n;
}

static void follow(struct client *f, const char *headers, const char *query)
{
	char *text = mem_printf("GET /api/v1/alerts/stream%s HTTP/1.1\r\nHost: t\r\n%s%s\r\n",
		query, key_header[ROLE_VIEWER], headers);

	client_open(f, co.loop, api_port(co.api));
	client_say(f, text);
	free(text);
	assert_true(client_wait(f, strstr(f->in, "retry: 1000")));
}

static void test_stream_replays_and_goes_live(void **state UNUSED)
{
	struct client live, late, by_query;
	char header[64], query[64];

	expect_status(201, ask("POST", "/api/v1/monitors", SHOP));
	follow(&live, "", "");
	for (int i = 0; i < 130; i++) { /* more than two pages of events */
		raise_alert("shop front", ALERT_DOWN);
		resolve_alert("shop front", ALERT_DOWN);
	}
	assert_true(client_wait(&live, count_text(live.in, "\nevent: alert.") >= 260));
	assert_int_equal(count_text(live.in, "\nevent: alert.opened\n"), 130);
	assert_int_equal(count_text(live.in, "\nevent: alert.closed\n"), 130);

	/* From after the third event on: no gap, no repeat, and while it replays two more come in.
	 */
	const char *at = live.in;
	for (int i = 0; i < 1 + 3; i++) /* the first id is the position */
		at = strstr(at + 1, "id: ");
	int64_t third = strtoll(at + 4, NULL, 10);
	snprintf(header, sizeof(header), "Last-Event-ID: %" PRId64 "\r\n", third);
	follow(&late, header, "");
	raise_alert("shop front", ALERT_DOWN);
	snprintf(query, sizeof(query), "?last_event_id=%" PRId64, third);
	follow(&by_query, "", query);
	resolve_alert("shop front", ALERT_DOWN);
	struct client *both[] = {&late, &by_query};
	for (size_t i = 0; i < 2; i++) {
		struct client *f = both[i];
		int64_t before = third;

		assert_true(client_wait(f, count_text(f->in, "\nevent: alert.") >= 259));
		raise_alert(
			"shop front", i == 0 ? ALERT_SLOW : ALERT_LOSS); /* the last one is live */
		assert_true(client_wait(
			f, strstr(f->in, i == 0 ? "\"kind\":\"slow\"" : "\"kind\":\"loss\"")));
		assert_int_equal(count_text(f->in, "\nevent: alert."), 260 + i);
		for (at = strstr(f->in, "retry: "); (at = strstr(at, "\nid: ")); at++) {
			int64_t sequence = strtoll(at + 5, NULL, 10);

			assert_true(sequence > before);
			before = sequence;
		}
		client_close(f);
	}
	client_close(&live);
	expect_status(400, ask("GET", "/api/v1/alerts/stream?last_event_id=x", NULL));
	expect_status(400,
		ask_as(ROLE_VIEWER, "GET", "/api/v1/alerts/stream", "Last-Event-ID: -1\r\n", NULL));
}

/* A client that knew another store: it is not deaf for ever. */
static void test_stream_from_the_future(void **state UNUSED)
{
	struct client f;

	expect_status(201, ask("POST", "/api/v1/monitors", SHOP));
	follow(&f, "Last-Event-ID: 900000000000000\r\n", "");
	client_turn(&f);
	raise_alert("shop front", ALERT_DOWN);
	assert_true(client_wait(&f, strstr(f.in, "event: alert.opened")));
	client_close(&f);
}

/* ---- status, health, metrics, results */

static void test_status(void **state UNUSED)
{
	json_t *s;

	add_region_and_probe();
	expect_status(200, ask("GET", "/api/v1/status", NULL));
	s = answer();
	assert_string_equal(text_of(s, "status"), "ok");
	assert_string_equal(text_of(s, "version"), version_of_build);
	assert_int_equal(
		json_integer_value(json_object_get(json_object_get(s, "monitors"), "up")), 3);
	assert_int_equal(
		json_integer_value(json_object_get(json_object_get(s, "probes"), "voting")), 1);
	assert_true(json_is_true(json_object_get(json_object_get(s, "store"), "ok")));
	assert_true(json_is_null(json_object_get(s, "door")));
	json_decref(s);
	co.door = (struct door *)&co; /* only the fakes look at it */
	expect_status(200, ask("GET", "/api/v1/status", NULL));
	s = answer();
	assert_string_equal(text_of(json_object_get(s, "door"), "pin"), "sha256//pin=");
	assert_int_equal(
		json_integer_value(json_object_get(json_object_get(s, "door"), "links")), 6);
	json_decref(s);
	co.door = NULL;
	assert_int_equal(client_ask(&c, "GET", "/healthz", "", NULL), 200);
	assert_string_equal(client_body(&c), "{\"status\":\"ok\"}\n");
	assert_int_equal(client_ask(&c, "GET", "/readyz", "", NULL), 200);
	co.store_problem[STORE_PART_STATE] = mem_strdup("disk full");
	assert_int_equal(client_ask(&c, "GET", "/readyz", "", NULL), 200);
	assert_string_equal(client_body(&c), "{\"status\":\"degraded: store\"}\n");
	free(co.store_problem[STORE_PART_STATE]);
	co.store_problem[STORE_PART_STATE] = NULL;
	held = true;
	assert_int_equal(client_ask(&c, "GET", "/readyz", "", NULL), 503);
	assert_string_equal(client_body(&c), "{\"status\":\"starting\"}\n");
}

/* The links in alerts are opened by people, in browsers that have no key. */
static void test_links_of_alerts(void **state UNUSED)
{
	static const struct {
		const char *path;
		int status;
		const char *says;
	} table[] = {{"/alerts/K7F-2QX", 200, "quorate explain K7F-2QX"},
		{"/alerts", 200, "quorate alert list"}, {"/alerts/%3Cscript%3E", 404, "no alert"}};

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		assert_int_equal(client_ask(&c, "GET", table[i].path, "", NULL), table[i].status);
		assert_non_null(strstr(client_body(&c), table[i].says));
	}
}

static void test_channel_test(void **state UNUSED)
{
	static const struct {
		const char *path;
		int status;
		const char *says;
	} table[] = {{"/api/v1/channels/ops/test", 200, "\"delivered\":true"},
		{"/api/v1/channels/chat/test", 200, "the receiver is gone"},
		{"/api/v1/channels/nobody/test", 404, "no channel"}};

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		expect_status(table[i].status, ask("POST", table[i].path, ""));
		assert_non_null(strstr(client_body(&c), table[i].says));
	}
	expect_status(403, ask_as(ROLE_VIEWER, "POST", table[0].path, "", NULL));
}

static bool has_line(const char *line)
{
	const char *at = strstr(client_body(&c), line);

	return at && at[-1] == '\n' && at[strlen(line)] == '\n';
}

static void test_metrics_numbers(void **state UNUSED)
{
	static const double values[] = {0, -0.0, 1, 10, 1.1, 0.25, 0.000099, 0.0001, 0.000101,
		100.000001, 1.0 / 3, 0.1 + 0.2, -2.5, 999999999.999999, 1e9, 1861920000, 1e300};
	char expected[32], text[32];

	for (size_t i = 0; i < ARRAY_LEN(values); i++)
		assert_string_equal(
			metrics_number(text, values[i]), text_double(expected, values[i]));
	for (int us = 0; us < 3000000; us += 997)
		assert_string_equal(
			metrics_number(text, us / 1e6), text_double(expected, us / 1e6));
}

/* Chosen labels are at all metrics of the monitor. As much as a monitor may have fits, and harms no other. */
static void test_metrics_labels(void **state UNUSED)
{
	static char team[] = "team", absent[] = "absent", *chosen[] = {team, absent};
	char value[1001] = "", *line;
	json_t *monitor = json_pack(
		"{s:s, s:s, s:{s:s}}", "name", "x", "tcp", "a.example:1", "labels", "team", "web");

	memset(value, '\\', 1000);
	for (int i = 1; i < LABELS_MAX; i++) {
		char name[16];
		snprintf(name, sizeof(name), "n%d", i);
		json_object_set_new(json_object_get(monitor, "labels"), name, json_string(value));
	}
	char *text = json_dumps(monitor, 0);
	expect_status(201, ask("POST", "/api/v1/monitors", text));
	free(text);
	json_decref(monitor);
	co.conf.metrics.labels = (struct strings){chosen, ARRAY_LEN(chosen)};
	expect_status(200, ask_as(ROLE_VIEWER, "GET", "/metrics", "", NULL));
	memset(&co.conf.metrics.labels, 0, sizeof(co.conf.metrics.labels));
	assert_true(has_line("quorate_monitor_state{monitor=\"x\",label_team=\"web\",type=\"tcp\","
			     "state=\"up\"} 1"));
	line = strstr(client_body(&c),
		"quorate_monitor_info{monitor=\"x\",label_team=\"web\",service=\"\",label_n1=");
	assert_non_null(line);
	assert_true(strcspn(line, "\n") > (size_t)(LABELS_MAX - 1) * 2000);
}

/* Above the limit the state of each monitor is still told, and how many have no more than that. */
static void test_metrics_limit(void **state UNUSED)
{
	add_region_and_probe();
	expect_status(
		201, ask("POST", "/api/v1/monitors", "{\"name\":\"a\",\"tcp\":\"a.example:1\"}"));
	results = json_loads(
		"[{\"probe\":\"tokyo-1\",\"region\":\"tokyo\",\"verdict\":\"up\"}]", 0, NULL);
	assert_non_null(results);
	for (int series = 1; series <= 1000; series += 999) {
		bool reduced = series == 1;
		co.conf.metrics.series = series;
		expect_status(200, ask_as(ROLE_VIEWER, "GET", "/metrics", "", NULL));
		assert_int_equal(strstr(client_body(&c), "\nprobe_success{") == NULL, reduced);
		assert_non_null(strstr(client_body(&c), "\nquorate_monitor_state{monitor=\"a\""));
		assert_true(has_line(reduced ? "quorate_metrics_reduced_monitors 1"
					     : "quorate_metrics_reduced_monitors 0"));
	}
}

/* The names of the labels of SAMPLE are those of its row in the catalog, which the manual shows. */
static void expect_documented_labels(const char *sample, size_t name_bytes)
{
	char *name = mem_strndup(sample, name_bytes), labels[256] = "";
	const struct metric *metric = NULL;
	const char *p = sample + name_bytes;

	for (int f = 0; f < FAMILY_COUNT; f++)
		if (strcmp(metric_families[f].name, name) == 0)
			metric = &metric_families[f];
	while (*p == '{' || *p == ',') {
		size_t used = strlen(labels), n = strcspn(++p, "=");
		snprintf(
			labels + used, sizeof(labels) - used, "%s%.*s", used ? " " : "", (int)n, p);
		for (p += n + 2; *p != '"'; p++)
			p += *p == '\\';
		p++;
	}
	assert_string_equal(labels, (metric ? metric : coordinator_metric(name))->labels);
	free(name);
}

static void test_metric_of_the_body_size(void **state UNUSED)
{
	add_region_and_probe();
	co.conf.metrics.series = 1000;
	expect_status(201, ask("POST", "/api/v1/monitors",
				   "{\"name\":\"plain\",\"http\":\"https://a.example/\","
				   "\"request\":{\"compression\":false}}"));
	expect_status(201, ask("POST", "/api/v1/monitors",
				   "{\"name\":\"packed\",\"http\":\"https://a.example/\","
				   "\"request\":{\"compression\":true}}"));
	results =
		json_loads("[{\"probe\":\"old\",\"region\":\"r\",\"verdict\":\"up\",\"bytes\":50},"
			   "{\"probe\":\"new\",\"region\":\"r\",\"verdict\":\"up\",\"bytes\":50,"
			   "\"decoded_bytes\":4000}]",
			0, NULL);
	expect_status(200, ask_as(ROLE_VIEWER, "GET", "/metrics", "", NULL));
#define SIZE_OF(monitor, probe)                                                                    \
	"probe_http_uncompressed_body_length{monitor=\"" monitor "\",probe=\"" probe               \
	"\",region=\"r\"}"
	assert_true(has_line(SIZE_OF("plain", "old") " 50"));
	assert_true(has_line(SIZE_OF("plain", "new") " 4000"));
	assert_true(has_line(SIZE_OF("packed", "new") " 4000"));
	assert_null(strstr(client_body(&c), SIZE_OF("packed", "old")));
}

static void test_metrics(void **state UNUSED)
{
	const char *body;

	add_region_and_probe();
	co.conf.metrics.series = 1000;
	expect_status(
		201, ask("POST", "/api/v1/monitors",
			     "{\"name\":\"a "
			     "\\\"b\\\\c\",\"type\":\"http\",\"target\":\"https://a.example/\"}"));
	expect_status(
		201, ask("POST", "/api/v1/monitors",
			     "{\"name\":\"x\",\"organization\":\"acme\",\"tcp\":\"a.example:1\","
			     "\"service\":\"shop\",\"labels\":{\"a-b\":\"1\",\"a.b\":\"2\"}}"));
	results = json_loads("[{\"probe\":\"tokyo-1\",\"region\":\"tokyo\",\"verdict\":\"up\","
			     "\"status\":200,\"value\":12345678901,\"phases\":{\"resolve_us\":1000,"
			     "\"total_us\":250000},\"certificate\":{\"not_after\":\"2030-01-01T00:"
			     "00:00.000Z\",\"chain_ends\":\"2029-01-01T00:00:00.000Z\"}}]",
		0, NULL);
	assert_non_null(results);
	co.door = (struct door *)&co;
	expect_status(200, ask_as(ROLE_VIEWER, "GET", "/metrics", "", NULL));
	co.door = NULL;
	assert_true(has_line("quorate_door_connections{kind=\"link\"} 6"));
	assert_true(has_line("quorate_door_ended_total{why=\"late\"} 2"));
	assert_true(client_header_is(&c, "Content-Type: text/plain; version=0.0.4; charset=utf-8"));
#define LABELS "monitor=\"a \\\"b\\\\c\",probe=\"tokyo-1\",region=\"tokyo\""
	assert_true(has_line("probe_success{" LABELS "} 1"));
	assert_true(has_line("probe_duration_seconds{" LABELS "} 0.25"));
	assert_true(has_line("quorate_check_reason{" LABELS ",reason=\"ok\",class=\"ok\"} 1"));
	assert_true(has_line("probe_dns_lookup_time_seconds{" LABELS "} 0.001"));
	assert_true(has_line("probe_http_duration_seconds{" LABELS ",phase=\"resolve\"} 0.001"));
	assert_true(has_line("probe_http_status_code{" LABELS "} 200"));
	assert_true(has_line("quorate_value{" LABELS "} 12345678901"));
	assert_true(has_line("probe_ssl_earliest_cert_expiry{" LABELS "} 1861920000"));
	assert_true(has_line(
		"quorate_monitor_state{monitor=\"a \\\"b\\\\c\",type=\"http\",state=\"up\"} 1"));
	assert_true(has_line(
		"quorate_monitor_state{monitor=\"a \\\"b\\\\c\",type=\"http\",state=\"down\"} 0"));
	assert_true(has_line("quorate_monitor_info{monitor=\"a \\\"b\\\\c\","
			     "service=\"\"} 1"));
	assert_true(has_line("quorate_monitor_info{monitor=\"x\",organization=\"acme\",service="
			     "\"shop\",label_a_b=\"1\"} 1"));
	assert_true(
		has_line("quorate_monitor_state{monitor=\"x\",organization=\"acme\",type=\"tcp\","
			 "state=\"up\"} 1"));
	assert_true(has_line("quorate_monitors{state=\"up\"} 3"));
	assert_true(has_line("quorate_votes_total 42"));
	assert_true(has_line("quorate_link_sessions 3"));
	assert_true(has_line("quorate_outbox_dead 1"));
	assert_true(has_line("quorate_channel_working{channel=\"ops\"} 1"));
	assert_true(has_line("quorate_channel_working{channel=\"chat\"} 0"));
	assert_true(has_line("quorate_store_ok{what=\"state\"} 1"));
	assert_true(has_line("quorate_api_connections 1"));
	/* The format: each family once, with its type, and its samples right behind. */
	for (const char *line = client_body(&c); *line; line = strchr(line, '\n') + 1) {
		if (strncmp(line, "# TYPE ", 7) != 0)
			continue;
		size_t n = strcspn(line + 7, " ");
		char *type_line = mem_printf("# TYPE %.*s ", (int)n, line + 7);
		assert_int_equal(count_text(client_body(&c), type_line), 1);
		body = strchr(line, '\n') + 1;
		assert_memory_equal(body, line + 7, n);
		expect_documented_labels(body, n);
		free(type_line);
	}
}

static void test_many_monitors_are_scraped_in_turns(void **state UNUSED)
{
	char body[128];

	for (int i = 0; i < 205; i++) {
		snprintf(body, sizeof(body),
			"{\"name\":\"m%03d\",\"type\":\"tcp\",\"target\":\"a%d.example:1\"}", i, i);
		expect_status(201, ask("POST", "/api/v1/monitors", body));
	}
	expect_status(200, ask("GET", "/metrics", NULL));
	assert_int_equal(count_text(client_body(&c), ",state=\"up\"} 1\n"), 205);
}

/* A long text is sent while it is written. */
static void test_long_scrapes_come_in_parts(void **state UNUSED)
{
	char value[1001] = "", name[16];

	memset(value, '\\', 1000);
	for (int i = 0; i < 20; i++) {
		json_t *labels = json_object(), *monitor;
		for (int k = 0; k < LABELS_MAX; k++) {
			snprintf(name, sizeof(name), "n%d", k);
			json_object_set_new(labels, name, json_string(value));
		}
		snprintf(name, sizeof(name), "m%d", i);
		monitor = json_pack(
			"{s:s, s:s, s:o}", "name", name, "tcp", "a.example:1", "labels", labels);
		char *text = json_dumps(monitor, 0);
		expect_status(201, ask("POST", "/api/v1/monitors", text));
		free(text);
		json_decref(monitor);
	}
	expect_status(200, ask("GET", "/metrics", NULL));
	assert_true(client_header_is(&c, "Transfer-Encoding: chunked"));
	assert_true(client_wait(&c, strstr(client_body(&c), "\r\n0\r\n\r\n")));
	assert_int_equal(count_text(client_body(&c), "\nquorate_monitor_info{"), 20);
	assert_int_equal(count_text(client_body(&c), "# TYPE quorate_monitor_info "), 1);
	expect_status(200, ask("GET", "/api/v1/regions", NULL)); /* the connection goes on */
}

static void test_results(void **state UNUSED)
{
	struct store_batch *b = store_batch_new(co.store);
	struct store_result row = {.started_wall_ms = 1000,
		.verdict = VERDICT_UP,
		.document = "{\"verdict\":\"up\",\"status\":204}"};
	json_t *list;

	add_region_and_probe();
	expect_status(201, ask("POST", "/api/v1/monitors", SHOP));
	row.probe = registry_probe(co.registry, "tokyo-1")->id;
	row.monitor = registry_monitor_by_name(co.registry, NULL, "shop front")->m.id;
	for (row.sequence = 1; row.sequence <= 3; row.sequence++, row.started_wall_ms += 1000)
		store_add_result(b, &row);
	store_submit(co.store, b, STORE_EVENTUALLY, NULL, NULL);
	assert_true(client_wait(&c, store_results_queued(co.store) == 0));
	expect_status(200, ask("GET", "/api/v1/monitors/shop%20front/results?limit=2", NULL));
	list = answer();
	const json_t *item = json_array_get(json_object_get(list, "items"), 0);
	assert_int_equal(json_array_size(json_object_get(list, "items")), 2);
	assert_string_equal(text_of(item, "probe"), "tokyo-1");
	assert_string_equal(text_of(item, "region"), "tokyo");
	assert_string_equal(text_of(item, "started_at"), "1970-01-01T00:00:03.000Z");
	assert_int_equal(json_integer_value(json_object_get(item, "status")), 204);
	assert_true(json_is_false(json_object_get(item, "late")));
	json_decref(list);
	expect_status(404, ask("GET", "/api/v1/monitors/nobody/results", NULL));
}

#define TEST(t) cmocka_unit_test_setup_teardown(t, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_monitor_life),
		TEST(test_monitor_refusals),
		TEST(test_monitor_body_ceilings),
		TEST(test_put),
		TEST(test_pages_and_filters),
		TEST(test_apply),
		TEST(test_prune),
		TEST(test_own_only),
		TEST(test_redacted_items),
		TEST(test_apply_refusals),
		TEST(test_regions),
		TEST(test_probes),
		TEST(test_join),
		TEST(test_drain),
		TEST(test_keys),
		TEST(test_the_last_two_admin_keys),
		TEST(test_secrets),
		TEST(test_secret_dry_run),
		TEST(test_a_secret_that_is_used),
		TEST(test_the_doors_keys),
		TEST(test_warning_about_a_schedule_in_utc),
		TEST(test_warnings_about_literals),
		TEST(test_questions_about_percentages),
		TEST(test_roles),
		TEST(test_alerts),
		TEST(test_alert_without_votes),
		TEST(test_people_and_alerts),
		TEST(test_links_of_alerts),
		TEST(test_dead_letters),
		TEST(test_pausing),
		TEST(test_stream_replays_and_goes_live),
		TEST(test_stream_from_the_future),
		TEST(test_status),
		TEST(test_channel_test),
		TEST(test_metrics),
		TEST(test_metric_of_the_body_size),
		cmocka_unit_test(test_metrics_numbers),
		TEST(test_metrics_labels),
		TEST(test_metrics_limit),
		TEST(test_many_monitors_are_scraped_in_turns),
		TEST(test_long_scrapes_come_in_parts),
		TEST(test_results),
	};

	log_set_level(LOG_LEVEL_ERROR);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
