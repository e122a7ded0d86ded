// SPDX-License-Identifier: MIT
/* Routes of `default` that select other organizations: each way of changing and of reading, with each kind of key. */
#include "tests/unit/api_kit.h"

#include "coordinator/registry/receivers/customer_guard.h"
#include "proto/base/member.h"

enum caller { OPERATOR, BOTH, PROVIDER, CUSTOMER, CALLERS };
static const char *const scopes[CALLERS] = {
	"[]", "['default', 'acme']", "['default', 'globex']", "['acme']"};
static char keys[CALLERS][KEY_TEXT_SIZE];

static char *quoted(const char *text)
{
	char *out = mem_strdup(text);

	for (char *at = out; at && *at; at++)
		*at = *at == '\'' ? '"' : *at;
	return out;
}

static int send_as(enum caller who, const char *method, const char *path, const char *body)
{
	char *whole = mem_printf("/api/v1/%s", path), *text = quoted(body),
	     *headers = mem_printf("Authorization: Bearer %s\r\n%s", keys[who],
		     body ? "Content-Type: application/json\r\n" : "");
	int status = client_ask(&c, method, whole, headers, text);

	expect_described(method, whole, status);
	free(headers);
	free(text);
	free(whole);
	return status;
}

static void must(const char *method, const char *path, const char *body)
{
	if (send_as(OPERATOR, method, path, body) / 100 != 2)
		fail_msg("%s %s: %s", method, path, client_body(&c));
}

// clang-format off
#define HOOK(name, secret, more) "{'name': '" name "', 'webhook': {'secret': '" secret "'}" more "}"
#define ROUTE(name, to, more)    "{'name': '" name "', 'to': '" to "'" more "}"
#define ROTA(name, members)      "{'name': '" name "', 'from': '2026-01-05', 'members': [" members "]}"
#define FOR_ACME                 ", 'organizations': ['acme']"
#define OVERRIDE                 "01930000-0000-7000-8000-000000000001"

/* The route `customers` leads to aiko, to the channel pager through a group, and to ken by an override. */
static const char configuration[] = "{'source': 'git', "
	"'organizations': [{'name': 'acme'}, {'name': 'globex'}], "
	"'monitors': [{'name': 'shop', 'organization': 'acme', 'tcp': 'a.example:1'}, {'name': 'own', 'tcp': 'b.example:1'}, "
		"{'name': 'blog', 'organization': 'globex', 'tcp': 'c.example:1'}], "
	"'senders': [{'name': 'twilio', 'account': 'AC1', 'token': {'secret': 'twilio'}}, {'name': 'email', 'server': 'a'}], "
	"'channels': [" HOOK("pager", "pager", ", 'formerly': 'beeper'") ", " HOOK("office", "office", "") ", {'name': 'chat', 'organization': 'acme'}], "
	"'people': [{'name': 'aiko', 'sms': '+1'}, {'name': 'ken', 'sms': '+2'}, {'name': 'ben', 'sms': '+3', 'email': 'b'}], "
	"'groups': [{'name': 'team', 'members': ['pager']}, {'name': 'others', 'members': ['office']}], "
	"'rotas': [" ROTA("days", "'ben'") ", {'name': 'oncall', 'from': '2026-01-05', 'members': ['aiko'], 'exceptions': "
		"[{'who': 'ken', 'from': '2199-01-01T00:00:00Z', 'to': '2199-01-02T00:00:00Z', 'id': '" OVERRIDE "'}]}], "
	"'routes': [" ROUTE("own", "office", "") ", " ROUTE("customers", "oncall.sms", FOR_ACME ", 'then': [{'after': '5m', 'to': 'team'}]") "]}";
// clang-format on

static void begin(void)
{
	assert_int_equal(set_up(NULL), 0);
	memcpy(keys[OPERATOR], key_text[ROLE_ADMIN], KEY_TEXT_SIZE);
	must("PUT", "secrets/twilio", "{'value': 'the token of the sender'}");
	must("PUT", "secrets/pager", "{'value': 'https://pager.example/'}");
	must("PUT", "secrets/office", "{'value': 'https://office.example/'}");
	must("POST", "apply", configuration);
	for (enum caller who = BOTH; who < CALLERS; who++) {
		char *body = mem_printf("{'name': 'key-%d', 'role': 'admin', 'organizations': %s}",
			who, scopes[who]);
		must("POST", "keys", body);
		json_t *key = answer();
		snprintf(keys[who], KEY_TEXT_SIZE, "%s", member_text(key, "secret"));
		json_decref(key);
		free(body);
	}
}

/* ---- changing */

/* Sends the receivers of `default` with ITEM in LIST, in place of its namesake. */
static int put_item(enum caller who, const char *list, const char *item)
{
	char *text = quoted(item);
	json_t *one = json_loads(text, 0, NULL);

	must("GET", "receivers/default", NULL);
	json_t *document = answer(), *items = json_object_get(document, list),
	       *old = item_with(items, "name", member_text(one, "name"));
	if (old)
		json_object_update(old, one);
	else
		json_array_append(items, one);
	char *body = json_dumps(document, 0);
	int status = send_as(who, "PUT", "receivers/default", body);

	free(body);
	free(text);
	json_decref(document);
	json_decref(one);
	return status;
}

static int apply_item(enum caller who, const char *list, const char *item)
{
	char *body = mem_printf("{'%s': [%s]}", list, item);
	int status = send_as(who, "POST", "apply", body);

	free(body);
	return status;
}

/* Who may make a change: every key of `default`, one that also has acme, or only one without a scope. */
#define ANY     PROVIDER
#define GUARDED BOTH

static void expect_outcome(const char *what, enum caller who, enum caller last, int status)
{
	bool refused = status / 100 == 4 && strstr(client_body(&c), "this key may not read");

	if (who <= last ? status / 100 != 2 : !refused)
		fail_msg("%s, with %s: %d %s", what, scopes[who], status, client_body(&c));
}

static void test_items(void **state UNUSED)
{
	// clang-format off
	static const struct {
		const char *list, *item;
		enum caller last;
	} table[] = {
		{"routes", ROUTE("customers", "office", FOR_ACME), GUARDED},
		{"routes", ROUTE("customers", "office", ", 'organizations': []"), GUARDED},
		{"routes", ROUTE("more", "office", FOR_ACME), GUARDED},
		{"routes", ROUTE("more", "office", ", 'organizations': ['all']"), OPERATOR},
		{"routes", ROUTE("more", "oncall", ", 'organizations': ['default']"), ANY},
		{"routes", ROUTE("own", "team", ""), ANY},
		{"rotas", ROTA("oncall", "'aiko', 'ben'"), GUARDED},
		{"rotas", ROTA("days", "'aiko'"), ANY},
		{"groups", "{'name': 'team', 'members': ['pager', 'office']}", GUARDED},
		{"groups", "{'name': 'oncall.sms', 'members': ['office']}", GUARDED},
		{"groups", "{'name': 'others', 'members': ['pager']}", ANY},
		{"people", "{'name': 'aiko', 'sms': '+9'}", GUARDED},
		{"people", "{'name': 'aiko', 'sms': '+1', 'channels': ['office']}", GUARDED},
		{"people", "{'name': 'ken', 'sms': '+9'}", GUARDED},
		{"people", "{'name': 'ben', 'sms': '+9'}", ANY},
		{"people", "{'name': 'mai', 'sms': '+9'}", ANY},
		{"channels", HOOK("pager", "office", ""), GUARDED},
		{"channels", HOOK("office", "office", ", 'digest': '1m'"), ANY},
		{"channels", HOOK("office", "office", ", 'formerly': ['pager']"), GUARDED},
		{"channels", HOOK("office", "office", ", 'formerly': 'aiko.sms'"), GUARDED},
		{"channels", HOOK("beeper", "office", ""), GUARDED},
		{"channels", HOOK("copy", "default/pager", ""), GUARDED},
		{"channels", "{'name': 'text', 'sms': '+9', 'api_url': 'https://other.example/'}", GUARDED},
		{"channels", "{'name': 'mail', 'email': 'c'}", ANY},
		{"senders", "{'name': 'twilio', 'account': 'AC2', 'token': {'secret': 'twilio'}}", GUARDED},
		{"senders", "{'name': 'email', 'server': 'a', 'password': {'secret': 'twilio'}}", GUARDED},
		{"senders", "{'name': 'email', 'server': 'b'}", ANY},
	};
	// clang-format on

	for (size_t i = 0; i < 2 * ARRAY_LEN(table); i++) {
		const char *list = table[i / 2].list, *item = table[i / 2].item;
		enum caller last = table[i / 2].last;

		begin();
		for (int who = PROVIDER; who >= (int)last; who--)
			expect_outcome(
				item, who, last, (i % 2 ? apply_item : put_item)(who, list, item));
		assert_int_equal(tear_down(NULL), 0);
	}
}

static void test_requests(void **state UNUSED)
{
	// clang-format off
#define MONITOR(secret) "{'name': 'new', 'organization': 'default', 'http': 'https://a.example/', 'request': {'headers': {'X-Key': {'secret': '" secret "'}}}}"
	static const struct {
		const char *method, *path, *body;
		enum caller last;
	} table[] = {
		{"PUT", "receivers/default", "{'rotas': [], 'people': []}", GUARDED},
		{"PUT", "receivers/default?dry_run=true", "{'rotas': [], 'people': []}", GUARDED},
		{"POST", "monitors/own/receivers", "{'rotas': [], 'people': []}", GUARDED},
		{"POST", "apply", "{'source': 'git', 'prune': true, 'routes': [" ROUTE("own", "office", "") "]}", GUARDED},
		{"POST", "apply", "{'source': 'git', 'prune': true, 'groups': [{'name': 'team', 'members': ['pager']}]}", ANY},
		{"POST", "rotas/oncall/exceptions", "{'who': 'aiko', 'for': '1h'}", GUARDED},
		{"DELETE", "rotas/oncall/exceptions/" OVERRIDE, NULL, GUARDED},
		{"POST", "rotas/days/exceptions", "{'who': 'aiko', 'for': '1h'}", ANY},
		{"PUT", "secrets/pager", "{'value': 'https://other.example/'}", GUARDED},
		{"PUT", "secrets/default%2Ftwilio", "{'value': 'another token of a sender'}", GUARDED},
		{"PUT", "secrets/pager?dry_run=true", "{'value': 'https://pager.example/'}", GUARDED},
		{"PUT", "secrets/office", "{'value': 'https://other.example/'}", ANY},
		{"POST", "monitors", MONITOR("pager"), GUARDED},
		{"POST", "apply", "{'monitors': [" MONITOR("twilio") "]}", GUARDED},
		{"POST", "monitors", MONITOR("office"), ANY},
		{"POST", "receivers/default/test", HOOK("pager", "pager", ", 'formerly': 'beeper'"), GUARDED},
		{"POST", "receivers/default/test", HOOK("draft", "pager", ""), GUARDED},
		{"POST", "receivers/default/test", "{'name': 'draft', 'sms': '+9'}", GUARDED},
		{"POST", "receivers/default/test", HOOK("draft", "office", ""), ANY},
	};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		begin();
		for (int who = PROVIDER; who >= (int)table[i].last; who--)
			expect_outcome(table[i].path, who, table[i].last,
				send_as(who, table[i].method, table[i].path, table[i].body));
		assert_int_equal(tear_down(NULL), 0);
	}
}

/* The fake outbox has none of these channels, so a permitted test ends with 404. */
static void test_channel_tests(void **state UNUSED)
{
	begin();
	expect_status(403, send_as(PROVIDER, "POST", "channels/pager/test", NULL));
	expect_status(403, send_as(PROVIDER, "POST", "channels/default%2Fken.sms/test", NULL));
	expect_status(404, send_as(PROVIDER, "POST", "channels/office/test", NULL));
	expect_status(404, send_as(BOTH, "POST", "channels/pager/test", NULL));
	expect_status(404, send_as(CUSTOMER, "POST", "channels/default%2Fpager/test", NULL));
	assert_int_equal(tear_down(NULL), 0);
}

static void test_names_of_organizations(void **state UNUSED)
{
	static const char *const table[][2] = {
		{ROUTE("r", "office", ", 'organizations': ['acne']"), "did you mean 'acme'"},
		{ROUTE("r", "office", ", 'organizations': ['A\\nb']"), "is not accepted"},
		{ROUTE("r", "office", ", 'organizations': ['all', 'acme']"),
			"either 'all' or names"},
		{ROUTE("r", "office", ", 'default': true" FOR_ACME), "has conditions"},
	};

	begin();
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		expect_status(422, apply_item(OPERATOR, "routes", table[i][0]));
		assert_non_null(strstr(client_body(&c), table[i][1]));
	}
	expect_status(422, apply_item(PROVIDER, "routes", table[0][0]));
	assert_null(strstr(client_body(&c), "acme"));
	expect_status(422, send_as(OPERATOR, "DELETE", "organizations/acme", NULL));
	assert_non_null(strstr(client_body(&c), "route 'default/customers' selects"));
	assert_int_equal(tear_down(NULL), 0);
}

/* ---- reading */

static void expect_recipients(enum caller who, const char *monitor, const char *expected)
{
	char *path = mem_printf("monitors/%s/receivers", monitor), names[256] = "";
	json_t *told, *one;
	size_t i;

	expect_status(200, send_as(who, "GET", path, NULL));
	told = answer();
	json_array_foreach (json_object_get(told, "receivers"), i, one)
		if (member_text(one, "route") || strchr(member_text(one, "channel"), '/'))
			snprintf(names + strlen(names), sizeof(names) - strlen(names), "%s:%s ",
				member_text(one, "channel"), member_text_or_empty(one, "route"));
	assert_string_equal(names, expected);
	json_decref(told);
	free(path);
}

#define PROVIDERS "default/aiko.sms:default/customers default/pager:default/customers "

static void test_recipients(void **state UNUSED)
{
	begin();
	expect_recipients(OPERATOR, "shop", "acme/chat: " PROVIDERS);
	expect_recipients(BOTH, "shop", "acme/chat: " PROVIDERS);
	expect_recipients(CUSTOMER, "shop", "acme/chat: ");
	expect_recipients(OPERATOR, "blog", "");
	expect_recipients(OPERATOR, "own", "default/office:own ");
	expect_status(404, send_as(PROVIDER, "GET", "monitors/shop/receivers", NULL));

	/* The customer's default route matches, although it has the name of the provider's. */
	must("POST", "apply",
		"{'routes': [" ROUTE(
			"customers", "chat", ", 'default': true, 'organization': 'acme'") "]}");
	expect_recipients(OPERATOR, "shop", "acme/chat:customers " PROVIDERS);

	must("POST", "apply",
		"{'routes': [" ROUTE("customers", "pager", ", 'organizations': ['all']") "]}");
	expect_recipients(OPERATOR, "blog", "default/pager:default/customers ");
	expect_recipients(OPERATOR, "own", "default/office:own default/pager:customers ");
	assert_int_equal(tear_down(NULL), 0);
}

static void test_reports(void **state UNUSED)
{
	// clang-format off
	static const struct {
		const char *channel, *about, *reader; /* the reader is a scope, or a channel */
		bool has_detail, has_alert;
	} table[] = {
		{"default/pager", "acme", "default", false, false},
		{"default/pager", "acme", "default\nglobex", false, false},
		{"default/pager", "acme", "default\nacme", true, true},
		{"default/pager", "acme", "default/office", false, false},
		{"default/pager", "acme", "default/aiko.sms", true, true},
		{"default/pager", NULL, "default", false, true},
		{"default/office", NULL, "default", true, true},
		{"default/office", "acme", "default", false, false}, /* its route was changed meanwhile */
	};
	// clang-format on

	begin();
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		json_t *data = json_pack("{s:s, s:s, s:{s:s, s:s*}}", "channel", table[i].channel,
			"detail", "quoted", "critical_alert", "name", "shop", "organization",
			table[i].about);
		char *scope = strchr(table[i].reader, '/')
				      ? guard_scope_of_channel(co.registry, table[i].reader)
				      : mem_strdup(table[i].reader);

		guard_reduce_report(co.registry, scope, data);
		if ((strcmp(member_text(data, "detail"), "quoted") == 0) != table[i].has_detail ||
			(json_object_size(json_object_get(data, "critical_alert")) > 0) !=
				table[i].has_alert)
			fail_msg("row %zu", i);
		free(scope);
		json_decref(data);
	}
	assert_int_equal(tear_down(NULL), 0);
}

static int act_as(enum caller who, const char *case_id, const char *verb)
{
	char path[64];

	snprintf(path, sizeof(path), "alerts/%s/%s", case_id, verb);
	return send_as(who, "POST", path, "{}");
}

static void test_who_acts_for_the_provider(void **state UNUSED)
{
	begin();
	const struct monitor *m = &registry_monitor_find(co.registry, NULL, "shop")->m;
	char id[ID_TEXT_SIZE];
	const struct alert_facts facts = {.kind = ALERT_DOWN,
		.subject = m->id,
		.severity = SEVERITY_CRITICAL,
		.reason_code = "tcp.refused",
		.reason_text = "refused",
		.votes = json_array(),
		.monitor = json_pack("{s:s, s:s, s:s, s:s}", "id", id_format(&m->id, id), "name",
			m->name, "type", "tcp", "target", m->target),
		.organization = m->organization};
	const char *case_id = alerts_raise(co.alerts, &facts);
	json_decref(facts.monitor);
	json_decref(facts.votes);

	for (enum caller who = 0; who < CALLERS; who++) {
		assert_int_equal(act_as(who, case_id, "ack"), who == PROVIDER ? 404 : 200);
		assert_int_equal(
			alert_awaits_provider(alerts_get(co.alerts, case_id)), who == CUSTOMER);
		assert_int_equal(act_as(CUSTOMER, case_id, "reopen"),
			who == CUSTOMER || who == PROVIDER ? 200 : 409);
		if (who == OPERATOR)
			assert_non_null(strstr(client_body(&c), "shared_ack"));
		assert_int_equal(act_as(OPERATOR, case_id, "reopen"), 200);
	}
	assert_int_equal(act_as(CUSTOMER, case_id, "close"), 200);
	assert_int_equal(act_as(PROVIDER, case_id, "reopen"), 404);
	assert_int_equal(alerts_get(co.alerts, case_id)->state, ALERT_CLOSED);
	assert_int_equal(put_item(OPERATOR, "routes", "{'name': 'own', 'shared_ack': true}"), 422);
	assert_int_equal(tear_down(NULL), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_items),
		cmocka_unit_test(test_requests),
		cmocka_unit_test(test_channel_tests),
		cmocka_unit_test(test_names_of_organizations),
		cmocka_unit_test(test_recipients),
		cmocka_unit_test(test_reports),
		cmocka_unit_test(test_who_acts_for_the_provider),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
