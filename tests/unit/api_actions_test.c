// SPDX-License-Identifier: MIT
/* The actions that the API offers to each kind of key in each state, and the names of recipients. */
#include "tests/unit/api_kit.h"

#include "proto/base/member.h"

enum caller { OPERATOR, EDITOR, RESPONDER, VIEWER, CALLERS };
static const char *const key_bodies[CALLERS] = {
	[EDITOR] = "{'name': 'e', 'role': 'editor', 'organizations': ['acme', 'globex']}",
	[RESPONDER] = "{'name': 'r', 'role': 'responder', 'organization': 'acme'}",
	[VIEWER] = "{'name': 'v', 'role': 'viewer', 'organization': 'acme'}"};
static char keys[CALLERS][KEY_TEXT_SIZE], case_id[16];

/* In BODY, ' stands for ". A * in PATH stands for the case of the alert. */
static void must(enum caller who, const char *method, const char *path, const char *body)
{
	const char *star = strchr(path, '*');
	char *whole =
		star ? mem_printf("/api/v1/%.*s%s%s", (int)(star - path), path, case_id, star + 1)
		     : mem_printf("/api/v1/%s", path);
	char *text = mem_strdup(body),
	     *headers = mem_printf("Authorization: Bearer %s\r\n%s", keys[who],
		     body ? "Content-Type: application/json\r\n" : "");

	for (char *at = text; at && *at; at++)
		*at = *at == '\'' ? '"' : *at;
	int status = client_ask(&c, method, whole, headers, text);
	if (status / 100 != 2)
		fail_msg("%s %s: %s", method, whole, client_body(&c));
	expect_described(method, whole, status);
	free(headers);
	free(text);
	free(whole);
}

static void begin(void)
{
	assert_int_equal(set_up(NULL), 0);
	memcpy(keys[OPERATOR], key_text[ROLE_ADMIN], KEY_TEXT_SIZE);
	must(OPERATOR, "POST", "apply",
		"{'source': 'git', 'organizations': [{'name': 'acme'}, {'name': 'globex'}], 'monitors': ["
		"{'name': 'shop', 'organization': 'acme', 'service': 'web', 'tcp': 'a.example:1'}, "
		"{'name': 'blog', 'organization': 'acme', 'service': 'web', 'tcp': 'b.example:1'}]}");
	for (enum caller who = EDITOR; who < CALLERS; who++) {
		must(OPERATOR, "POST", "keys", key_bodies[who]);
		json_t *key = answer();
		snprintf(keys[who], KEY_TEXT_SIZE, "%s", text_of(key, "secret"));
		json_decref(key);
	}
}

static void raise_alert(enum alert_kind kind)
{
	const struct monitor *m = &registry_monitor_by_name(co.registry, "acme", "shop")->m;
	char id[ID_TEXT_SIZE];
	struct alert_facts facts = {.kind = kind,
		.severity = SEVERITY_CRITICAL,
		.subject = m->id,
		.organization = m->organization,
		.reason_code = "tcp.refused",
		.reason_text = "refused",
		.started_wall_ms = clock_wall_ms(),
		.votes = json_array(),
		.monitor = json_pack("{s:s, s:s, s:s, s:s, s:n, s:n}", "id", id_format(&m->id, id),
			"name", m->name, "type", "tcp", "target", m->target, "service",
			"external_id")};

	snprintf(case_id, sizeof(case_id), "%s", alerts_raise(co.alerts, &facts));
	json_decref(facts.monitor);
	json_decref(facts.votes);
}

#define NO_ALERT ALERT_KIND_COUNT
#define EDITS    "edit duplicate remove "
#define STARTS   "check start_maintenance mute "
#define OPEN     "acknowledge acknowledge_cause comment "
#define SHOP     "{'monitors': ['shop'], 'for': '1h'"

// clang-format off
static const struct row {
	enum alert_kind alert;
	struct { const char *method, *path, *body; } steps[2]; /* of the operator */
	enum caller who;
	const char *path, *offered; /* + marks an action that affects other monitors */
} rows[] = {
	{NO_ALERT, {{0}}, EDITOR, "monitors/shop", "tell_customers " STARTS "pause " EDITS},
	{NO_ALERT, {{"PUT", "monitors/blog", "{'name': 'blog', 'organization': 'acme', 'tcp': 'b.example:1', 'parents': ['shop']}"}},
		EDITOR, "monitors/shop", "tell_customers " STARTS "pause edit duplicate "},
	{NO_ALERT, {{0}}, RESPONDER, "monitors/shop", STARTS},
	{NO_ALERT, {{"PUT", "status-pages/acme", "{'organization': 'acme', 'title': 'Acme', 'components': [{'name': 'Web', 'services': ['web']}]}"}},
		RESPONDER, "monitors/shop", "tell_customers " STARTS},
	{ALERT_DOWN, {{0}}, VIEWER, "monitors/shop", ""},
	{ALERT_DOWN, {{0}}, RESPONDER, "monitors/shop", OPEN "close " STARTS},
	{ALERT_CHANGED, {{0}}, RESPONDER, "alerts/*", OPEN "accept " STARTS},
	{ALERT_DOWN, {{"POST", "alerts/*/ack", NULL}}, RESPONDER, "alerts/*", "comment close " STARTS},
	{ALERT_DOWN, {{"POST", "alerts/*/ack", NULL}}, OPERATOR, "alerts/*", "comment close unacknowledge tell_customers " STARTS "pause " EDITS},
	{ALERT_DOWN, {{"POST", "alerts/*/close", NULL}}, RESPONDER, "monitors/shop", "comment reopen " STARTS},
	{NO_ALERT, {{"POST", "monitors/shop/pause", NULL}}, EDITOR, "monitors/shop", "tell_customers check resume " EDITS},
	{NO_ALERT, {{"POST", "monitors/shop/pause", NULL}}, RESPONDER, "monitors/shop", "check "},
	{NO_ALERT, {{"POST", "monitors/shop/pause", NULL}, {"PUT", "monitors/shop", "{'name': 'shop', 'tcp': 'a.example:1', 'enabled': false}"}},
		EDITOR, "monitors/shop", "tell_customers check " EDITS},
	{NO_ALERT, {{"POST", "mutes", SHOP ", 'organization': 'acme'}"}}, RESPONDER, "monitors/shop", "check start_maintenance unmute "},
	{NO_ALERT, {{"POST", "mutes", SHOP ", 'organization': 'acme'}"}, {"POST", "mutes", SHOP "}"}}, RESPONDER, "monitors/shop", "check start_maintenance "},
	{NO_ALERT, {{"POST", "maintenances", "{'organization': 'acme', 'services': ['web'], 'for': '1h'}"}}, RESPONDER, "monitors/shop", "check end_maintenance+ mute "},
	{NO_ALERT, {{"POST", "maintenances", SHOP "}"}}, RESPONDER, "monitors/shop", "check mute "},
	{NO_ALERT, {{"POST", "maintenances", SHOP ", 'from': '2199-01-01T00:00:00Z'}"}}, RESPONDER, "monitors/shop", STARTS},
	{NO_ALERT, {{"PUT", "organizations/acme", "{'quotas': {'mutes': 1}}"}, {"POST", "mutes", "{'organization': 'acme', 'monitors': ['blog'], 'for': '1h'}"}},
		RESPONDER, "monitors/shop", "check start_maintenance "},
};
// clang-format on

static void test_actions(void **state UNUSED)
{
	for (const struct row *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		char *path = mem_printf("%s/actions", row->path), offered[256] = "";
		json_t *item;
		size_t i;

		begin();
		if (row->alert != NO_ALERT)
			raise_alert(row->alert);
		for (i = 0; i < ARRAY_LEN(row->steps) && row->steps[i].method; i++)
			must(OPERATOR, row->steps[i].method, row->steps[i].path,
				row->steps[i].body);
		must(row->who, "GET", path, NULL);
		json_t *list = answer();
		json_array_foreach (json_object_get(list, "items"), i, item)
			snprintf(offered + strlen(offered), sizeof(offered) - strlen(offered),
				"%s%s ", text_of(item, "action"),
				member_is_true(item, "shared") ? "+" : "");
		if (strcmp(offered, row->offered) != 0)
			fail_msg("row %d offers '%s', not '%s'", (int)(row - rows), offered,
				row->offered);
		json_decref(list);
		free(path);
		assert_int_equal(tear_down(NULL), 0);
	}
}

static void expect_in(enum caller who, const char *path, const char *text, bool present)
{
	must(who, "GET", path, NULL);
	if ((strstr(client_body(&c), text) != NULL) != present)
		fail_msg("%s %s %s: %s", path, present ? "lacks" : "has", text, client_body(&c));
}

/* The provider's Anna is on call for acme, which has its own Ken. */
static void test_names(void **state UNUSED)
{
	const struct alert_act act = {.verb = VERB_ACKNOWLEDGE, .by = "anna.sms (link)"};
	char why[ALERT_WHY_SIZE];

	begin();
	must(OPERATOR, "PUT", "secrets/twilio", "{'value': 'the token of the sender'}");
	must(OPERATOR, "POST", "apply",
		"{'senders': [{'name': 'twilio', 'account': 'AC1', 'token': {'secret': 'twilio'}}], "
		"'channels': [{'name': 'chat', 'organization': 'acme'}], "
		"'people': [{'name': 'anna', 'title': 'Anna Weber', 'sms': '+1'}, "
		"{'name': 'ken', 'title': 'Ken Mori', 'organization': 'acme', 'channels': ['chat']}], "
		"'routes': [{'name': 'customers', 'to': 'anna', 'organizations': ['acme']}]}");
	expect_in(OPERATOR, "monitors/shop/receivers", "\"title\":\"Anna Weber\",\"way\":\"sms\"",
		true);
	expect_in(VIEWER, "monitors/shop/receivers", "Ken Mori", true);
	expect_in(VIEWER, "monitors/shop/receivers", "Anna", false);
	raise_alert(ALERT_DOWN);
	assert_int_equal(
		alerts_apply_action(co.alerts, case_id, &act, NULL, why, NULL, NULL), ALERT_ACTED);
	for (int listed = 0; listed < 2; listed++) {
		const char *path = listed ? "alerts?state=open" : "alerts/*";
		expect_in(OPERATOR, path, "\"anna.sms (link)\":\"Anna Weber\"", true);
		expect_in(EDITOR, path, "Anna", false);
	}
	must(OPERATOR, "PUT", "receivers/default", "{'people': [], 'routes': []}");
	expect_in(OPERATOR, "alerts/*", "Anna", false);
	assert_int_equal(tear_down(NULL), 0);
}

static void test_each_selector_acknowledges_alone(void **state UNUSED)
{
	static const char *const selections[] = {"{'organization': 'acme'}",
		"{'monitors': ['shop']}", "{'services': ['web']}", "{'labels': {'team': 'sales'}}"};

	for (size_t i = 0; i < ARRAY_LEN(selections); i++) {
		begin();
		must(OPERATOR, "PUT", "monitors/shop",
			"{'name': 'shop', 'service': 'web', 'labels': {'team': 'sales'}, 'tcp': 'a.example:1'}");
		raise_alert(ALERT_DOWN);
		must(OPERATOR, "POST", "alerts/ack", selections[i]);
		json_t *result = answer();
		if (member_int(result, "acknowledged") != 1)
			fail_msg("%s: %s", selections[i], client_body(&c));
		json_decref(result);
		assert_int_equal(tear_down(NULL), 0);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_actions),
		cmocka_unit_test(test_names),
		cmocka_unit_test(test_each_selector_acknowledges_alone),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
