// SPDX-License-Identifier: MIT
/* What Zabbix's triggers, macros and dependencies become. tests/e2e/kit/zabbix_hosts.py compares the
 * common ones with a running Zabbix. */
#include "tests/unit/import_kit.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

/* Imports an export with HOSTS and MORE of its members. Returns the file, a new reference, and the
 * report on one line, which the caller frees. */
static json_t *convert(const char *hosts, const char *more, char **report)
{
	char *text = mem_printf("zabbix_export:\n  hosts:\n%s\n%s\n", hosts, more),
	     *path = file_with(text), *to;
	struct ran r = run("import", "zabbix", path, "-o", "json");

	if (r.status != CLI_OK)
		fail_msg("%s\n%s", text, r.err);
	assert_applies(r.out);
	json_t *file = json_loads(r.out, 0, NULL);

	to = *report = mem_strdup(r.err);
	for (const char *c = r.err; *c; c++)
		if (!strchr(" \n", *c) || !strchr(" \n", c[1]))
			*to++ = *c == '\n' ? ' ' : *c;
	*to = '\0';
	ran_free(&r);
	file_remove(path);
	free(text);
	return file;
}

/* WANTED is the value of the first monitor's option PATH, as value_words() writes it. */
static void assert_option(const json_t *file, const char *path, const char *wanted, const char *row)
{
	char *found = value_words(value_at(json_array_get(value_at(file, "monitors"), 0), path));

	if (strcmp(found, wanted) != 0)
		fail_msg("%s: %s is %s, and not %s", row, path, found, wanted);
	free(found);
}

#define PING                                                                                       \
	"items: [{name: P, type: SIMPLE, key: icmpping}, {name: L, type: SIMPLE, key: icmppingloss}]"
#define PORT                                                                                       \
	"items: [{name: T, type: SIMPLE, key: 'net.tcp.service.perf[ssh]'}, {name: P, type: SIMPLE, key: 'net.tcp.service[ssh]'}]"
#define WEB                                                                                        \
	"httptests: [{name: 'A, b', steps: [{name: S, url: 'http://h.example/', status_codes: '200-399'}]}]"
#define STEPS                                                                                      \
	"httptests: [{name: W, steps: [{name: A, url: 'http://h.example/'}, {name: B, url: 'http://h.example/'}]}]"
#define AGENT(more) "items: [{name: A, type: HTTP_AGENT, key: a, url: 'http://h.example/'" more "}]"
#define JSON        AGENT(", preprocessing: [{type: JSONPATH, parameters: [$.s]}]")
#define CODE        "last(/h/web.test.rspcode[\"A, b\",S])"

static void triggers_become_options(void **state UNUSED)
{
	// clang-format off
	static const struct {
		const char *checks, *expression;
		const char *path, *wanted; /* no path: the report names the trigger, for this reason */
	} rows[] = {
		{PING, "max(/h/icmpping,#3)=0", "alert.after", "2m"},
		{PING, "min(/h/icmpping,#3)=0", "alert.after", "none"},
		{PING, "(max(/h/icmpping,{$WAIT})<1)", "alert.after", "9m"},
		{PING, "avg(/h/icmpping,10m)<0.5", "alert.after", "5m"},
		{PING, "sum(/h/icmpping,#5)<=1", "alert.after", "3m"},
		{PING, "count(/h/icmpping,10m,\"eq\",\"0\")>=9", "alert.after", "8m"},
		{PING, "max(/h/icmpping,#9)=0 or max(/h/icmpping,#4)=0", "alert.after", "3m"},
		{PING, "min(/h/icmppingloss,#2)=100", "alert.after", "1m"},
		{PING, "min(/h/icmppingloss,5m)>20 and min(/h/icmppingloss,5m)<100", "expect.loss.critical", "20%"},
		{PING, "max(/h/icmpping,#3)=0 and time()>080000", NULL, "more than simple comparisons"},
		{PING, "max(/h/icmpping,#3)=0 and last(/other/icmpping)=1", NULL, "joins several items"},
		{PING, "(last(/h/icmpping)=0 or last(/h/icmppingloss)>5) and last(/h/icmpping,#2)=0", NULL, "more than simple comparisons"},
		{PING, "max(/h/icmpping,5m:now-1h)=0", NULL, "its period is no known"},
		{PING, "max(/h/icmpping,{$UNKNOWN})=0", NULL, "its period is no known"},
		{PING, "change(/h/icmpping)<0", NULL, "change() is not converted"},
		{PING, "last(/h/icmpping)>1", NULL, "neither a failure of the check nor an upper limit"},
		{PING, "last(/h/icmpping)={$UNKNOWN}", NULL, "no known number"},
		{PING, "last(/h/icmpping)=0 or last(/h/agent.ping)=0", NULL, "a part of it needs the item agent.ping"},
		{PORT, "last(/h/net.tcp.service.perf[ssh])>2 or last(/h/net.tcp.service.perf[ssh])>3", NULL, "conflicts with"},
		{PORT, "last(/h/net.tcp.service.perf[ssh])>0.5", "expect.response_time.critical", "500ms"},
		{PORT, "max(/h/net.tcp.service.perf[ssh],#2)=0", "alert.after", "1m"},
		{PORT, "last(/h/net.tcp.service[ssh])=0", "name", "h: P"},
		{PORT, "last(/h/net.tcp.service[ssh])=1", "expect.port", "closed"},
		{WEB, "min(/h/web.test.fail[\"A, b\"],#10)>0", "alert.after", "9m"},
		{WEB, CODE "<>200", "expect.status", "[200]"},
		{WEB, CODE "<>200 and " CODE "<>301", "expect.status", "[200, 301]"},
		{WEB, CODE "=204 or " CODE ">=300", "expect.status", "[200-203, 205-299]"},
		{WEB, CODE ">0", NULL, "every accepted status code"},
		{WEB, "last(/h/web.test.time[\"A, b\",S,resp])>2s", "expect.response_time.critical", "2000ms"},
		{WEB, "last(/h/web.test.time[\"A, b\",S,resp])>20", NULL, "not between 1 ms and the timeout"},
		{WEB, "last(/h/web.test.in[\"A, b\",,bps])<10K", NULL, "only the failed step"},
		{STEPS, "last(/h/web.test.fail[W])=1", NULL, "only for some steps"},
		{AGENT(""), "nodata(/h/a,3m)=1", "alert.after", "2m"},
		{AGENT(""), "find(/h/a,,\"like\",\"UP\")=0", "expect.body_contains", "[UP]"},
		{AGENT(""), "find(/h/a,,\"like\",\"say \\\"no\\\")\")=1", "expect.body_not_contains", "[\"say \\\"no\\\")\"]"},
		{AGENT(""), "find(/h/a,,\"iregexp\",\"^ok\")<>1", "expect.body_regex", "[(?mi)^ok]"},
		{AGENT(""), "last(/h/a)=\"down\"", "expect.body_not_regex", "[\"\\\\A\\\\s*down\\\\s*\\\\z\"]"},
		{AGENT(""), "find(/h/a,,\"regexp\",\"@Errors\")=1", NULL, "a global regular expression"},
		{AGENT(", retrieve_mode: BOTH"), "find(/h/a,,\"like\",\"HTTP/1.1 200\")=0", NULL, "has the headers"},
		{AGENT(", preprocessing: [{type: JAVASCRIPT, parameters: [x]}]"), "last(/h/a)=0", NULL, "preprocessing step JAVASCRIPT"},
		{JSON, "last(/h/a)<>\"UP\"", "expect.json", "[{\"pointer\": \"/s\", \"equals\": \"UP\"}]"},
		{JSON, "min(/h/a,5m)>1", NULL, "it uses min() with a period"},
		{JSON, "last(/h/a)>1 and last(/h/a)<5", NULL, "joins comparisons of a response"},
		{AGENT(", preprocessing: [{type: JSONPATH, parameters: ['$.a.length()']}]"), "last(/h/a)=0", NULL, "more than names and indexes"},
		{AGENT("}, {name: C, type: CALCULATED, key: c, params: 'last(//a)'"), "last(/h/c)=0", NULL, "is calculated from the check"},
		{JSON, "last(/h/a)>1K", "expect.value.above.critical", "1024.0"},
		{JSON, "last(/h/a)<>\"{$UNKNOWN}\"", NULL, "has an unknown macro"},
	};
	// clang-format on
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		char *host = mem_printf(
			     "  - {host: h, interfaces: [{ip: 192.0.2.1}], macros: [{macro: '{$WAIT}', value: 10m}], %s}",
			     rows[i].checks),
		     *more = mem_printf(
			     "  triggers: [{name: Bad, priority: HIGH, expression: '%s'}]",
			     rows[i].expression),
		     *report;
		json_t *file = convert(host, more, &report);

		assert_int_equal(json_array_size(value_at(file, "monitors")), 1);
		if ((strstr(report, "the trigger 'Bad' is not converted") != NULL) != !rows[i].path)
			fail_msg("%s: %s", rows[i].expression, report);
		if (rows[i].path)
			assert_option(file, rows[i].path, rows[i].wanted, rows[i].expression);
		else
			assert_contains(strstr(report, "[high] 'Bad' (h: "), rows[i].wanted);
		json_decref(file);
		free(host);
		free(more);
		free(report);
	}
}

static void a_trigger_that_is_left_is_not_delayed(void **state UNUSED)
{
	static const char *const rows[][2] = {
		{"last(/h/web.test.fail[W])>0 and dayofweek()<6", "none"},
		{"last(/h/web.test.in[W,,bps])<10K", "29m"}};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		char *report,
			*more = mem_printf(
				"  triggers: [{name: A, expression: 'min(/h/web.test.fail[W],30m)>0'}, {name: B, expression: '%s'}]",
				rows[i][0]);
		json_t *file = convert("  - {host: h, " STEPS "}", more, &report);

		assert_option(file, "alert.after", rows[i][1], rows[i][0]);
		json_decref(file);
		free(more);
		free(report);
	}
}

#define TRIGGER(name, severity, expression)                                                        \
	"{name: " name ", priority: " severity ", expression: '" expression "'},"

static void the_first_screen_names_what_stops(void **state UNUSED)
{
	// clang-format off
	static const char hosts[] =
		"  - {host: h, interfaces: [{ip: 192.0.2.1}], " PING "}\n"
		"  - {host: w, " STEPS "}\n"
		"  - {host: a, templates: [{name: T}]}\n"
		"  - {host: b, templates: [{name: T}]}\n"
		"  - {host: retired, status: DISABLED, templates: [{name: T}]}",
	more[] =
		"  templates: [{template: T, items: [{name: D, key: 'db.ping[me,open-sesame]', triggers: ["
			TRIGGER("Silence", "HIGH", "nodata(/T/db.ping[me,open-sesame],5m)=1") "]}]}]\n"
		"  triggers: ["
			TRIGGER("One", "INFO", "change(/w/web.test.fail[W])=1") TRIGGER("Two", "INFO", "change(/w/web.test.fail[W])=2")
			TRIGGER("Three", "INFO", "change(/w/web.test.fail[W])=3") TRIGGER("Four", "INFO", "change(/w/web.test.fail[W])=4")
			TRIGGER("Either", "DISASTER", "max(/h/icmpping,#4)=0 or last(/w/web.test.fail[W])>0")
			TRIGGER("Half", "DISASTER", "max(/h/icmpping,#5)=0 or last(/h/agent.ping)=0") "]";
	// clang-format on
	char *report;
	json_t *file = convert(hosts, more, &report);

	assert_option(file, "alert.after", "3m", "the alternatives of the ping");
	assert_contains(report, "2 unmonitored hosts: a, b ");
	assert_contains(report,
		"by severity (4 of 6; see the details): "
		"[disaster] 'Half' (h: P): a part of it needs the item agent.ping, which is not imported. "
		"[high] 'Silence' (a: D, b: D): it needs the item db.ping[...], which is not imported. "
		"[information] 'One' (w: W)");
	assert_contains(strstr(report, "---- Details"), "[information] 'Four' (w: W)");
	assert_lacks(report, "Either");
	assert_lacks(report, "open-sesame");
	json_decref(file);
	free(report);
}

#define URL(url)   "httptests: [{name: W, steps: [{name: S, url: '" url "'}]}]"
#define STEP(more) "httptests: [{name: W, steps: [{name: S, url: 'http://h.example/', " more "}]}]"

static void macros_are_replaced_or_pause(void **state UNUSED)
{
	// clang-format off
	static const struct {
		const char *checks, *path, *wanted, *report;
	} rows[] = {
		{URL("http://h.example/{$EMPTY}"), "http", "http://h.example/", ""},
		{URL("http://h.example/{$P:\"a\"}/{$P:b}"), "http", "http://h.example/for-a/plain", ""},
		{URL("http://h.example/{$TWICE}"), "http", "http://h.example/one", "its templates differ on {$TWICE}"},
		{URL("http://h.example/{$R:\"a\"}"), "enabled", "false", "the value of {$R} is unknown"},
		{URL("{$GLOBAL}/x"), "http", "https://replace-the-macro.invalid/x", "Paused: 1 monitor: h: W"},
		{URL("http://h.example:{$GLOBAL}/"), "enabled", "false", ""},
		{URL("http://me:{$SECRET}@h.example/"), "enabled", "none", "h-w-password # 'password of h: W; not in the input'"},
		{STEP("required: '{$GLOBAL}'"), "enabled", "false", ""},
		{STEP("status_codes: '{$GLOBAL}'"), "enabled", "false", ""},
		{STEP("query_fields: [{name: q, value: '{$GLOBAL}'}]"), "enabled", "false", ""},
		{STEP("posts: [{name: password, value: '{$SECRET}'}]"), "enabled", "none", "not in the input"},
		{STEP("posts: '{\"n\": {$gt: 1}}'"), "enabled", "none", ""},
		{"items: [{name: '{$EMPTY}{$P}', type: SIMPLE, key: 'icmpping[{$GLOBAL}]'}]", "name", "h: {$EMPTY}plain", "Paused: 1"},
		{"items: [{name: P, type: SIMPLE, key: 'net.tcp.service[tcp,h.example,{$GLOBAL}]'}]", "enabled", "false", ""},
		{"interfaces: [{type: SNMP, ip: 192.0.2.1}, {default: 'NO', ip: 192.0.2.2}, {ip: 192.0.2.3}], " PING, "ping", "192.0.2.3", ""},
	};
	// clang-format on
	static const char templates[] =
		"  templates:\n  - {template: A, macros: [{macro: '{$TWICE}', value: one}]}\n"
		"  - {template: B, macros: [{macro: '{$TWICE}', value: two}]}";

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		char *host = mem_printf(
			     "  - {host: h, templates: [{name: A}, {name: B}], macros: [{macro: '{$EMPTY}'}, {macro: '{$P}', value: plain},"
			     " {macro: '{$P:a}', value: for-a}, {macro: '{$R}', value: x}, {macro: '{$R:regex:\"^a\"}', value: y},"
			     " {macro: '{$SECRET}', type: SECRET_TEXT}], %s}",
			     rows[i].checks),
		     *report;
		json_t *file = convert(host, templates, &report);

		assert_option(file, rows[i].path, rows[i].wanted, rows[i].checks);
		assert_contains(report, rows[i].report);
		json_decref(file);
		free(host);
		free(report);
	}
}

/* Adds the host hN, whose trigger depends on those of the hosts from FIRST to LAST. */
static void add_host(char **hosts, int n, int first, int last)
{
	mem_append(hosts,
		"  - host: h%d\n    items:\n    - name: P\n      type: SIMPLE\n      key: 'icmpping[192.0.2.%d]'\n      triggers:\n"
		"      - name: Down\n        expression: 'last(/h%d/icmpping[192.0.2.%d])=0'\n        dependencies: [",
		n, n, n, n);
	for (int i = first; i <= last; i++)
		mem_append(hosts, "{name: Down, expression: 'last(/h%d/icmpping[192.0.2.%d])=0'},",
			i, i);
	mem_append(hosts, "]\n");
}

/* Returns the number of parents of all monitors, each of which must come before its child. */
static size_t count_parents(char *hosts, const char *words)
{
	char *report;
	json_t *file = convert(hosts, "", &report), *seen = json_object(), *monitor, *parent;
	size_t n = 0, i, k;

	assert_contains(report, words);
	json_array_foreach (value_at(file, "monitors"), i, monitor) {
		json_array_foreach (value_at(monitor, "parents"), k, parent)
			assert_non_null(json_object_get(seen, json_string_value(parent)));
		n += json_array_size(value_at(monitor, "parents"));
		json_object_set(seen, value_text(monitor, "name", ""), monitor);
	}
	json_decref(seen);
	json_decref(file);
	free(report);
	free(hosts);
	return n;
}

static void dependencies_stay_within_the_limits(void **state UNUSED)
{
	char *circle = NULL, *wide = NULL, *deep = NULL, *outside = NULL;

	for (int i = 1; i <= 3; i++)
		add_host(&circle, i, i % 3 + 1, i % 3 + 1);
	assert_int_equal(count_parents(circle, "would form a circle in: h3: P"), 2);
	for (int i = 1; i <= 18; i++)
		add_host(&wide, i, 2, i == 1 ? 18 : 0);
	assert_int_equal(
		count_parents(wide, "'Down' of h18 is left out, because a monitor has at most 16"),
		16);
	for (int i = 1; i <= 34; i++)
		add_host(&deep, i, i + 1, i < 34 ? i + 1 : 0);
	assert_int_equal(count_parents(deep, "32 ancestors"), 32);
	add_host(&outside, 1, 2, 2);
	assert_int_equal(
		count_parents(outside, "no outage trigger of an imported monitor in: h1: P"), 0);
}

static void labels_stay_within_the_limits(void **state UNUSED)
{
	char *host = mem_strdup("  - {host: h, " URL(
		     "http://h.example/") ", groups: [{name: A/B}], tags: [{tag: t, value: a}, {tag: t, value: b}"),
	     *report;

	for (int i = 0; i < 30; i++)
		mem_append(&host, ", {tag: n%d}", i);
	mem_append(&host, "]}");
	json_t *file = convert(host, "", &report);

	assert_option(file, "labels.zabbix-group-A/B", "member", "a group");
	assert_option(file, "labels.zabbix-tag-t", "a", "a tag");
	assert_option(file, "labels.zabbix-tag-t-b", "b", "its second value");
	assert_contains(report, "the label 'zabbix-tag-n29' does not fit");
	json_decref(file);
	free(host);
	free(report);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(triggers_become_options),
		cmocka_unit_test(a_trigger_that_is_left_is_not_delayed),
		cmocka_unit_test(the_first_screen_names_what_stops),
		cmocka_unit_test(macros_are_replaced_or_pause),
		cmocka_unit_test(dependencies_stay_within_the_limits),
		cmocka_unit_test(labels_stay_within_the_limits),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
