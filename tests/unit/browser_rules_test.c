// SPDX-License-Identifier: MIT
/* Monitors of the type browser as people write them: errors, defaults, and the hosts that a page may load from. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/mem.h"
#include "proto/monitor/browser.h"
#include "proto/monitor/files.h"
#include "proto/monitor/monitor.h"
#include "proto/schema/yaml.h"

#include <stdlib.h>
#include <string.h>

static json_t *parse(const char *format, const char *members)
{
	char *text = mem_printf("{%s%s}", format, members);
	struct yaml_error error;
	struct yaml_doc *doc;

	if (yaml_load_text("", text, strlen(text), &doc, &error) == -1)
		fail_msg("%s: %s", text, error.message);
	json_t *out = json_deep_copy(yaml_root(doc));
	yaml_doc_free(doc);
	free(text);
	return out;
}

static int decode(const char *defaults, const char *members, struct monitor *m, struct problems *p)
{
	json_t *general = parse("", defaults),
	       *own = parse("name: a, browser: 'https://h.test/', ", members);
	json_t *whole = files_complete(general, own);
	int result = monitor_decode(whole, SCHEMA_STRICT, "", m, p);

	json_decref(whole);
	json_decref(own);
	json_decref(general);
	return result;
}

static void errors_name_the_key(void **state UNUSED)
{
	static const char *const rows[][3] = {
		{"interval: 59s, timeout: 9s", "interval", "accepted: 1m or more"},
		{"request: {family: both}", "request.family", "two browsers"},
		{"request: {hosts: 'https://cdn.test'}", "request.hosts", "without scheme"},
		{"request: {hosts: 'cdn.test:443'}", "request.hosts", "without scheme"},
		{"request: {hosts: '*cdn.test'}", "request.hosts", "without scheme"},
		{"request: {hosts: ''}", "request.hosts", "without scheme"},
		{"request: {headers: {host: b}}", "request.headers", "sets Host itself"},
		{"steps: [{name: a, optional: true, url: /}]", "steps[0].optional",
			"fill or click"},
		{"expect: {visible: ''}", "expect.visible", "CSS selectors"},
		{"expect: {largest_paint: {warning: 1m}}", "expect.largest_paint",
			"time out first"},
		{"expect: {largest_paint: {counts_as: down}}", "expect.largest_paint.counts_as",
			"needs a critical"},
		{"steps: [{name: a, form: {a: b}}]", "steps[0].form", "only of: journey"},
		{"steps: [{name: a, expect: {status: 200}}]", "steps[0].expect.status",
			"only of: journey"},
		{"steps: [{name: a, click: {txt: b}}]", "steps[0].click", "{text: TEXT}"},
		{"steps: [{name: a, click: {text: b, more: c}}]", "steps[0].click", "{text: TEXT}"},
		{"steps: [{name: a, fill: {'#q': \"b\\n\"}}]", "steps[0].fill", "one line"},
		{"steps: [{name: a, url: 'https://o.test/'}]", "steps[0].url",
			"o.test is not the target's host"},
		{"steps: [{name: a, url: '/{{today}}'}]", "steps[0].url", "is not replaced"},
		{"steps: [{name: a}, {name: a}]", "steps[1].name", "another step"},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct problems p = {0};
		struct monitor m;
		if (decode("", rows[i][0], &m, &p) == 0 ||
			strcmp(p.item[0].path, rows[i][1]) != 0 ||
			!strstr(p.item[0].message, rows[i][2]))
			fail_msg("%s: %s: %s", rows[i][0], p.item[0].path, p.item[0].message);
		monitor_clear(&m);
	}
}

static void assert_round_trip(const struct monitor *m, unsigned flags)
{
	json_t *encoded = monitor_encode(m, flags);
	struct problems p = {0};
	struct monitor again;

	assert_int_equal(monitor_decode(encoded, flags, "", &again, &p), 0);
	assert_true(monitor_same_check(m, &again));
	monitor_clear(&again);
	json_decref(encoded);
}

/* The defaults of other types, when stated, survive an export too. */
static void defaults_suit_a_browser(void **state UNUSED)
{
	static const struct {
		const char *defaults, *members;
		int64_t interval_ms, timeout_ms, rounds;
	} rows[] = {
		{"", "", 300000, 60000, 1},
		{"interval: 30s, timeout: 5s", "", 300000, 60000, 1},
		{"type: browser, interval: 10m, timeout: 20s", "", 600000, 20000, 1},
		{"", "interval: 60s, timeout: 10s, quorum: {rounds: 2}", 60000, 10000, 2},
		{"", "steps: [{name: a, fill: {'#p': {secret: pass}}}]", 300000, 60000, 1},
		{"", "steps: [{name: a}, {name: b, click: '#buy'}]", 300000, 60000, 0},
		{"", "steps: [{name: a, click: {text: Buy}}], quorum: {rounds: 2}", 300000, 60000,
			2},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct problems p = {0};
		struct monitor m;
		if (decode(rows[i].defaults, rows[i].members, &m, &p) != 0)
			fail_msg("%s: %s", rows[i].members, p.item[0].message);
		assert_int_equal(m.interval_ms, rows[i].interval_ms);
		assert_int_equal(m.timeout_ms, rows[i].timeout_ms);
		assert_int_equal(m.quorum.rounds, rows[i].rounds);
		assert_round_trip(&m, SCHEMA_STRICT);
		assert_round_trip(&m, SCHEMA_WIRE);
		monitor_clear(&m);
	}
}

/* A file that was written before browsers had these options keeps its meaning. */
static void general_headers_are_not_for_a_browser(void **state UNUSED)
{
#define GENERAL "request: {headers: {A: b}}, expect: {allow_downgrade: true}"
	static const struct {
		const char *defaults, *members;
		size_t headers;
		bool allow_downgrade;
	} rows[] = {
		{GENERAL, "", 0, false},
		{GENERAL, "request: {headers: {C: d}}", 1, false},
		{"type: browser, " GENERAL, "", 1, true},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct problems p = {0};
		struct monitor m;
		assert_int_equal(decode(rows[i].defaults, rows[i].members, &m, &p), 0);
		assert_int_equal(m.request->headers.n, rows[i].headers);
		assert_int_equal(m.expect->allow_downgrade, rows[i].allow_downgrade);
		monitor_clear(&m);
	}
}

static void hosts_match_whole_labels(void **state UNUSED)
{
	static const struct {
		const char *hosts, *host;
		bool allowed;
	} rows[] = {
		{"[]", "H.test", true},
		{"[]", "www.h.test", true},
		{"[]", "www.www.h.test", false},
		{"[]", "app.h.test", false},
		{"cdn.test", "CDN.test", true},
		{"cdn.test", "a.cdn.test", false},
		{"'*.cdn.test'", "a.b.cdn.test", true},
		{"'*.cdn.test'", "cdn.test", false},
		{"'*.cdn.test'", "acdn.test", false},
		{"'*.cdn.test'", "a.cdn.test.other.test", false},
		{"['192.0.2.1', '2001:db8::1']", "2001:db8::1", true},
		{"'*'", "any.test", true},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		char *members = mem_printf("request: {hosts: %s}", rows[i].hosts);
		struct problems p = {0};
		struct monitor m;
		if (decode("", members, &m, &p) != 0 ||
			browser_allows_host(&m, rows[i].host) != rows[i].allowed)
			fail_msg("%s, %s", rows[i].hosts, rows[i].host);
		monitor_clear(&m);
		free(members);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(errors_name_the_key),
		cmocka_unit_test(defaults_suit_a_browser),
		cmocka_unit_test(general_headers_are_not_for_a_browser),
		cmocka_unit_test(hosts_match_whole_labels),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
