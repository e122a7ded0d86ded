// SPDX-License-Identifier: MIT
/* Imports from recorded responses of Zabbix's API. tests/e2e/test_import_zabbix*.py have a real
 * Zabbix. */
#include "tests/unit/import_kit.h"

#include "proto/base/mem.h"

/* ---- access */

#define RESULT(value) ANSWER("200", "{\"result\": " value "}")
#define REFUSAL       ANSWER("200", "{\"error\": {\"data\": \"Not authorized.\"}}")

/* Before 7.2, the token is in the body. */
static void a_refusal_names_the_header_that_has_the_token(void **state UNUSED)
{
	static const char *const rows[][3] = {
		{RESULT("\"7.0.9\""), REFUSAL}, {RESULT("\"7.4.1\""), REFUSAL}};
	static struct recorded server;

	setenv("ZABBIX_TOKEN", "0123", 1);
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		recorded_start(&server, rows[i]);
		struct ran r = run("import", "zabbix", getenv("QUORATE_URL"));

		recorded_stop(&server);
		assert_int_equal(r.status, CLI_FAILED);
		assert_contains(r.err, "must be that of a Super admin");
		assert_int_equal(
			strstr(server.request[1], "Authorization: Bearer") != NULL, i == 1);
		assert_int_equal(
			strstr(r.err, "may drop the header Authorization") != NULL, i == 1);
		ran_free(&r);
	}
}

/* ---- actions: the cases that a running Zabbix cannot judge, because they must notify in doubt */

/* The host 1 in the group 5 has a ping, with a trigger of the severity Warning. */
#define PRINTER(tags)                                                                                         \
	"all_hosts: [{hostid: '1', host: h}], all_groups: [{groupid: '5', name: G}], "                        \
	"hosts: [{hostid: '1', host: h, groups: [{name: G}], tags: [" tags "]}], "                            \
	"items: [&item {itemid: '2', hostid: '1', name: P, type: '3', key_: 'icmpping[192.0.2.1]'}], "        \
	"triggers: [{triggerid: '3', description: Down, priority: '2', expression: '{4}=0', items: [*item], " \
	"functions: [{functionid: '4', itemid: '2', function: last, parameter: $}]}], "
#define KNOWN(tags) PRINTER(tags) "tagged_items: [*item], "
#define CONDITION(id, type, comparison, value)                                                     \
	"{formulaid: " id ", conditiontype: '" type "', operator: '" comparison                    \
	"', value: '" value "'},"
#define SEVERE   CONDITION("A", "4", "5", "4")
#define AT_NIGHT CONDITION("B", "6", "4", "1-7,00:00-06:00")
#define ACTION(type, formula, conditions)                                                          \
	"{filter: {evaltype: '" type "', formula: '" formula "', conditions: [" conditions "]}}"
#define ACTIONS(conditions) "actions: [" ACTION("0", "", conditions) "]"
#define SILENT              NULL
#define DOUBT               "an action cannot be evaluated"
#define NONE                "No enabled action reaches anybody"

static void no_guess_silences_a_check(void **state UNUSED)
{
	// clang-format off
	static const struct {
		const char *responses, *why; /* the first screen says why the monitor notifies */
	} rows[] = {
		{KNOWN("") ACTIONS(SEVERE), SILENT},
		{KNOWN("") ACTIONS(SEVERE AT_NIGHT), SILENT},
		{KNOWN("") ACTIONS(AT_NIGHT), DOUBT},
		{KNOWN("") "actions: [" ACTION("2", "", SEVERE AT_NIGHT) "]", DOUBT},
		{KNOWN("") "actions: [" ACTION("3", "A and not B", SEVERE AT_NIGHT) "]", SILENT},
		{KNOWN("") "actions: [" ACTION("3", "A or not B", SEVERE AT_NIGHT) "]", DOUBT},
		{KNOWN("") "actions: [" ACTION("3", "A and (B", SEVERE AT_NIGHT) "]", DOUBT},
		{KNOWN("") "actions: [" ACTION("3", "A xor B", SEVERE AT_NIGHT) "]", DOUBT},
		{KNOWN("") "actions: [" ACTION("3", "A and C", SEVERE) "]", DOUBT},
		{KNOWN("") "actions: [" ACTION("9", "", SEVERE) "]", DOUBT},
		{KNOWN("") "actions: [" ACTION("0", "", SEVERE) ", {}]", DOUBT},
		{KNOWN("") "actions: [" ACTION("0", "", SEVERE) ", {eventsource: '4', filter: {conditions: [" SEVERE "]}}]", DOUBT},
		{KNOWN("") ACTIONS(CONDITION("A", "4", "99", "4")), DOUBT},
		{KNOWN("") ACTIONS(CONDITION("A", "0", "1", "5")), SILENT},
		{KNOWN("") ACTIONS(CONDITION("A", "0", "0", "6")), DOUBT},
		{KNOWN("{tag: a}") ACTIONS(CONDITION("A", "25", "0", "page")), SILENT},
		{KNOWN("{tag: '{$A}'}") ACTIONS(CONDITION("A", "25", "0", "page")), DOUBT},
		{KNOWN("{tag: 'page '}") ACTIONS(CONDITION("A", "25", "0", "page")), DOUBT},
		{PRINTER("") ACTIONS(CONDITION("A", "25", "0", "page")), DOUBT},
		{PRINTER("") "tagged_items: [{itemid: '2', templateid: '8'}], " ACTIONS(CONDITION("A", "25", "0", "page")), DOUBT},
		{PRINTER("") "tagged_items: [{itemid: '2', flags: '4'}], templates: [{templateid: '9', tags: [{tag: page}]}], "
			ACTIONS(CONDITION("A", "25", "0", "page")), DOUBT},
		{KNOWN("") "actions: []", NONE},
		{KNOWN("") "actions: [{status: '1', filter: {conditions: [" SEVERE "]}}]", NONE},
		{KNOWN("") "users: [{userid: '1', medias: []}], actions: [{operations: [{opmessage_usr: [{userid: '1'}]}]}]", NONE},
	};
	// clang-format on
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		char *text = mem_printf("zabbix_api: {%s}", rows[i].responses);
		struct ran r = import_text("zabbix", text);

		assert_int_equal(r.status, CLI_OK);
		*strstr(r.err, "---- Details") = '\0';
		if ((strstr(r.out, "notify: nobody") && strstr(r.out, "silent: true")) !=
			!rows[i].why)
			fail_msg("row %zu:\n%s", i, r.out);
		assert_contains(r.err, rows[i].why ? rows[i].why : "Silent:  1 monitor: h: P");
		ran_free(&r);
		free(text);
	}
}

/* ---- timeouts */

#define AGENT "type: '19', key_: a, url: 'http://h.example/'"
#define PORT  "type: '3', key_: 'net.tcp.service[tcp,h.example,1]'"

static void an_item_inherits_its_timeout(void **state UNUSED)
{
	static const char *const rows[][3] = {{"proxyid: '0'", AGENT, "  timeout: 30s\n"},
		{"proxyid: '0'", PORT, "  timeout: 3s\n"},
		{"proxyid: '0'", AGENT ", timeout: 3s", "  timeout: 3s\n"},
		{"proxyid: '7'", AGENT, "  timeout: 40s\n"},
		{"proxyid: '7'", PORT ", timeout: 9s", "  timeout: 9s\n"},
		{"proxyid: '7', macros: [{macro: '{$WAIT}', value: '8'}]", PORT, "  timeout: 8s\n"},
		{"proxyid: '7'", PORT, "a macro whose value is known"},
		{"proxyid: '8'", AGENT, "  timeout: 30s\n"},
		{"proxyid: '0', assigned_proxyid: '7'", AGENT, "  timeout: 40s\n"}};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		char *text = mem_printf(
			"zabbix_api: {timeouts: {timeout_simple_check: 3s, timeout_http_agent: 30s}, proxies: ["
			"{proxyid: '7', custom_timeouts: '1', timeout_simple_check: '{$WAIT}', timeout_http_agent: 40s},"
			"{proxyid: '8', custom_timeouts: '0', timeout_http_agent: 50s}],"
			"hosts: [{hostid: '1', host: h, %s}], items: [{hostid: '1', name: I, %s}]}",
			rows[i][0], rows[i][1]);
		struct ran r = import_text("zabbix", text);

		assert_contains(*rows[i][2] == ' ' ? r.out : r.err, rows[i][2]);
		ran_free(&r);
		free(text);
	}
}

/* ---- maintenance */

static size_t n_lookups;

/* Counts the work of an import, which consists of such calls. */
json_t *json_object_get(const json_t *object, const char *key)
{
	n_lookups++;
	return key ? json_object_getn(object, key, strlen(key)) : NULL;
}

/* Each of N hosts has a maintenance of its own, and one of its group. */
static size_t lookups_for(int n)
{
	static const char times[] =
		"active_till: '9000000000', timeperiods: [{timeperiod_type: '2', every: '1', period: '600'}]";
	char *hosts = NULL, *items = NULL, *windows = NULL;

	for (int i = 0; i < n; i++) {
		mem_append(&hosts, "{hostid: '%d', host: h%d, groups: [{name: g%d/a}]},", i, i, i);
		mem_append(&items,
			"{hostid: '%d', name: P, type: '3', key_: 'icmpping[192.0.2.1]'},", i);
		mem_append(&windows, "{hosts: [{host: h%d}], %s}, {groups: [{name: g%d}], %s},", i,
			times, i, times);
	}
	char *text = mem_printf("zabbix_api: {hosts: [%s], items: [%s], maintenances: [%s]}", hosts,
		items, windows);

	n_lookups = 0;
	struct ran r = import_text("zabbix", text);
	const char *first = strstr(r.err, "maintenance add 'h1: P' --");

	assert_non_null(first);
	assert_contains(first + 1, "maintenance add 'h1: P' --");
	ran_free(&r);
	free(text);
	free(hosts);
	free(items);
	free(windows);
	return n_lookups;
}

static void maintenance_takes_linear_work(void **state UNUSED)
{
	size_t few = lookups_for(30), many = lookups_for(300);

	assert_in_range(many, 5 * few, 11 * few);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_refusal_names_the_header_that_has_the_token),
		cmocka_unit_test(no_guess_silences_a_check),
		cmocka_unit_test(an_item_inherits_its_timeout),
		cmocka_unit_test(maintenance_takes_linear_work),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
