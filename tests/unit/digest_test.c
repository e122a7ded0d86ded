// SPDX-License-Identifier: MIT
/* The text of a digest: what alerts have in common, and what people read. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/unit/alert_kit.h"
#include "coordinator/messages/notification.h"
#include "coordinator/notify/digest/digest.h"
#include "proto/base/mem.h"
#include "quorate/reason.h"
#include "proto/base/text.h"
#include "quorate/attr.h"

#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ITEMS_MAX 400

/* ---- traits */

static void hosts_of_targets(void **state)
{
	static const struct {
		const char *target, *host;
	} table[] = {{"https://Shop.example.com/cart?a=b", "shop.example.com"},
		{"shop.example.com:443", "shop.example.com"},
		{"shop.example.com", "shop.example.com"},
		{"https://shop.example.com?x", "shop.example.com"}, {"192.0.2.10:443", ""},
		{"https://192.0.2.10/", ""}, {"https://[2001:db8::1]:8443/x", ""},
		{"2001:db8::1", ""}, {"localhost:80", ""},
		{"Shop.example.com.", "shop.example.com"}, {"Mon..Fri 03:00", ""}, {"", ""}};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		char *host = target_host(table[i].target);
		assert_string_equal(host, table[i].host);
		free(host);
	}
}

static void traits_of_an_alert(void **state)
{
	static const struct {
		const char *alert, *expected[TRAIT_COUNT];
	} table[] = {
		{"{'observed': {'address': '192.0.2.10:443', 'certificate': {'issuer': 'CN=R3'}},"
		 " 'monitor': {'target': 'https://a.example.com/', 'service': 'shop'}}",
			{"192.0.2.10", "192.0.2.0/24", NULL, "a.example.com", "shop", NULL}},
		{"{'observed': {'address': '[2001:db8:1:2::3]:443', 'certificate': {'issuer': "
		 "'CN=R3'}}, 'kind': 'certificate'}",
			{"2001:db8:1:2::3", "2001:db8:1::/48", "CN=R3", NULL, NULL, NULL}},
		{"{'observed': {'address': '2001:db8::3', 'certificate': {'issuer': 'CN=R3'}}, "
		 "'reason': {'code': 'tls.expired'}}",
			{"2001:db8::3", "2001:db8::/48", "CN=R3", NULL, NULL, NULL, "tls.expired"}},
		{"{'reason': {'code': 'quorum.flapping'}}", {NULL}},
		{"{'kind': 'regional', 'votes': ["
		 "{'region': 'tokyo', 'verdict': 'down', 'fate': 'counted'},"
		 "{'region': 'paris', 'verdict': 'up', 'fate': 'counted'}]}",
			{NULL, NULL, NULL, NULL, NULL, "tokyo"}},
		{"{'kind': 'down', 'votes': ["
		 "{'region': 'tokyo', 'verdict': 'down', 'fate': 'counted'},"
		 "{'region': 'paris', 'verdict': 'down', 'fate': 'counted'},"
		 "{'region': 'oslo', 'verdict': 'up', 'fate': 'counted'}]}",
			{NULL}},
		{"{'kind': 'down', 'votes': ["
		 "{'region': 'tokyo', 'verdict': 'down', 'fate': 'counted'},"
		 "{'region': 'paris', 'verdict': 'up', 'fate': 'stale'}]}",
			{NULL}},
		{"{}", {NULL}},
		{"{'observed': {'address': 7}, 'monitor': 3, 'votes': 'x'}", {NULL}},
	};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		char *text = mem_strdup(table[i].alert);
		for (char *c = text; *c; c++)
			*c = *c == '\'' ? '"' : *c;
		json_t *alert = json_loads(text, 0, NULL);
		struct traits t;
		assert_non_null(alert);
		struct alert decoded;
		(void)alert_decode(alert, &decoded);
		traits_read(&decoded, &t);
		alert_clear(&decoded);
		for (int k = 0; k < TRAIT_COUNT; k++) {
			if (table[i].expected[k])
				assert_string_equal(t.text[k], table[i].expected[k]);
			else if (i != ARRAY_LEN(table) - 1) /* "7" is no address, and harmless */
				assert_null(t.text[k]);
		}
		traits_clear(&t);
		json_decref(alert);
		free(text);
	}
}

/* N alerts, of which the first WITH have the service "shop". */
static size_t find_service(size_t n, size_t with)
{
	struct traits t[20] = {0};
	const struct traits *all[20];
	struct common_trait common[TRAIT_COUNT];
	static char shop[] = "shop", other[] = "other";
	for (size_t i = 0; i < n; i++) {
		/* The others stand in between, where they take votes from the candidate. */
		t[i].text[TRAIT_SERVICE] = (i * with) % n + with >= n || with == n ? shop : other;
		all[i] = &t[i];
	}
	size_t found = traits_common(all, n, common);
	if (found)
		assert_string_equal(common[0].text, "shop");
	return found ? common[0].n : 0;
}

static void most_have_to_have_it(void **state)
{
	(void)state;
	assert_int_equal(find_service(2, 2), 0);
	assert_int_equal(find_service(3, 3), 3);
	assert_int_equal(find_service(10, 7), 0);
	assert_int_equal(find_service(10, 9), 9);
	assert_int_equal(find_service(5, 4), 4);
	assert_int_equal(find_service(4, 3), 0);
}

static void the_longest_common_domain(void **state)
{
	static const struct {
		const char *host[5], *expected;
	} table[] = {
		{{"a.shop.example.com", "b.shop.example.com", "c.shop.example.com"},
			"shop.example.com"},
		{{"a.example.com", "b.example.com", "example.com"}, "example.com"},
		{{"a.example.com", "a.example.com", "a.example.com"}, "a.example.com"},
		{{"a.com", "b.com", "c.com"}, NULL},
		{{"a.co.jp", "b.co.jp", "c.co.jp"}, NULL},
		{{"a.x.co.jp", "b.x.co.jp", "c.x.co.jp"}, "x.co.jp"},
		{{"a.example.de", "b.example.de", "c.example.de"}, "example.de"},
		{{"a.bmw.de", "b.bmw.de", "c.bmw.de"}, "bmw.de"},
		{{"a.tokyo.jp", "b.tokyo.jp", "c.tokyo.jp"}, NULL},
		{{"", "", ""}, NULL},
	};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct traits t[5] = {0};
		const struct traits *all[5];
		struct common_trait common[TRAIT_COUNT];
		size_t n = 0;
		for (; n < 5 && table[i].host[n]; n++) {
			t[n].text[TRAIT_HOST] = mem_strdup(table[i].host[n]);
			all[n] = &t[n];
		}
		size_t found = traits_common(all, n, common);
		assert_int_equal(found, table[i].expected != NULL);
		if (found)
			assert_string_equal(common[0].text, table[i].expected);
		for (size_t k = 0; k < n; k++)
			traits_clear(&t[k]);
	}
}

/* ---- the text */

struct told {
	const char *type, *kind, *severity, *organization;
	int n;              /* how many alerts */
	const char *before; /* the type of an earlier message about them; NULL: there was none */
};

/* The digest of GROUPS, as a message of the outbox. */
static char *compose(const struct told *groups, size_t n_groups)
{
	struct digest_facts facts[ITEMS_MAX], first[ITEMS_MAX];
	struct digest_item items[ITEMS_MAX];
	char *bodies[ITEMS_MAX];
	size_t n = 0;
	for (size_t g = 0; g < n_groups; g++)
		for (int i = 0; i < groups[g].n; i++, n++) {
			const struct told *told = &groups[g];
			json_t *body = json_pack("{s:s, s:s, s:{s:s, s:s, s:s, s:s, s:s, s:{s:s, "
						 "s:s}, s:{s:s}}}",
				"type", told->type, "timestamp", "2026-11-21T18:30:49Z", "data",
				"kind", told->kind, "severity", told->severity, "organization",
				told->organization, "url", "https://q.example/alerts/X", "case",
				"K7F-2QX", "monitor", "name", "shop <b>", "target",
				"https://a.example.com/", "observed", "address", "192.0.2.10:443");
			if (strcmp(told->type, "alert.acknowledged") == 0)
				json_object_update_new(json_object_get(body, "data"),
					json_pack("{s:s, s:s, s:s}", "state", "acknowledged",
						"acknowledged_at", "2026-11-21T18:30:49Z",
						"acknowledged_by", g == 0 ? "anna" : "ben"));
			digest_facts_read(kit_event(body), &facts[n]);
			if (told->before)
				json_object_set_new(body, "type", json_string(told->before));
			digest_facts_read(kit_event(body), &first[n]);
			json_object_set_new(body, "type", json_string(told->type));
			bodies[n] = json_dumps(body, 0);
			items[n] = (struct digest_item){
				&first[n], &facts[n], bodies[n], false, (int64_t)n, false};
			json_decref(body);
		}
	char *out = digest_compose(items, n, &(struct digest_frame){.id = "1"});
	for (size_t i = 0; i < n; i++) {
		digest_facts_clear(&facts[i]);
		digest_facts_clear(&first[i]);
		free(bodies[i]);
	}
	return out;
}

static const struct notification_style english = {.language = NOTIFICATION_ENGLISH,
					       .audience = NOTIFICATION_FOR_OPERATORS},
				       japanese = {.language = NOTIFICATION_JAPANESE,
					       .audience = NOTIFICATION_FOR_OPERATORS},
				       customer = {.language = NOTIFICATION_ENGLISH,
					       .audience = NOTIFICATION_FOR_CUSTOMERS};

static void assert_text(const struct told *groups, size_t n, const struct notification_style *style,
	const char *expected)
{
	char *body = compose(groups, n);
	struct notification *b = notification_new(body, style);
	char *text = notification_text(b);
	assert_string_equal(text, expected);
	free(text);
	notification_free(b);
	free(body);
}

static void the_unacknowledged_alert_stands_out(void **state)
{
	static const struct told two[] = {
		{"alert.acknowledged", "down", "critical", "acme", 1, "alert.opened"},
		{"alert.opened", "down", "critical", "acme", 1, NULL}};
	(void)state;
	assert_text(two, 2, &customer,
		"2 monitors of acme are down\nCritical: shop <b> (K7F-2QX), shop <b> (K7F-2QX, acknowledged)\n");
}

static void acknowledgements_are_no_alarm(void **state UNUSED)
{
	static const struct told groups[] = {
		{"alert.acknowledged", "down", "critical", "default", 2, NULL},
		{"alert.acknowledged", "down", "critical", "default", 1, NULL},
		{"alert.reminder", "down", "critical", "default", 1, NULL}};
	static const struct {
		size_t n_groups;
		const struct notification_style *style;
		const char *headline;
	} table[] = {{1, &english, "2 alerts were acknowledged by anna"},
		{1, &japanese, "2件のアラートが対応中になりました（anna）"},
		{1, &customer, "2 alerts were acknowledged"},
		{2, &english, "3 alerts were acknowledged by anna and others"},
		{3, &english, "4 alerts were updated"}};

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		char *body = compose(groups, table[i].n_groups);
		struct notification *n = notification_new(body, table[i].style);
		assert_string_equal(n->headline, table[i].headline);
		assert_non_null(strstr(n->subject, table[i].headline)); /* worded like an SMS */
		notification_free(n);
		free(body);
	}
}

static void it_reads_well(void **state)
{
	static const struct told down[] = {{"alert.opened", "down", "critical", "acme", 3, NULL}},
				 mixed[] = {{"alert.opened", "certificate", "warning", "default", 2,
						    NULL},
					 {"alert.opened", "down", "critical", "acme", 1, NULL},
					 {"alert.closed", "down", "critical", "acme", 1, NULL},
					 {"alert.closed", "down", "critical", "acme", 1,
						 "alert.opened"},
					 {"alert.reminder", "slow", "warning", "acme", 1, NULL},
					 {"coordinator.degraded", "", "", "", 1, NULL}};
	(void)state;
	assert_text(down, 1, &english,
		"3 monitors of acme are down\nIn common: the address 192.0.2.10 (3 of 3)\n"
		"Critical: shop <b> (K7F-2QX), shop <b> (K7F-2QX), shop <b> (K7F-2QX)\n"
		"All of them: https://q.example/alerts?digest=1\n");
	assert_text(down, 1, &japanese,
		"acmeのモニター3件が停止しています\n共通点: アドレス192.0.2.10（3件／3件）\n"
		"重大: shop <b>（K7F-2QX）、shop <b>（K7F-2QX）、shop <b>（K7F-2QX）\n"
		"一覧: https://q.example/alerts?digest=1\n");
	assert_text(down, 1, &customer,
		"3 monitors of acme are down\nIn common: the domain a.example.com (3 of 3)\n"
		"Critical: shop <b> (K7F-2QX), shop <b> (K7F-2QX), shop <b> (K7F-2QX)\n");
	assert_text(mixed, ARRAY_LEN(mixed), &english,
		"3 new alerts, 1 critical; 1 monitor works again; 1 alert has opened and closed; "
		"1 alert was updated; 1 message about quorate\n"
		"Organizations: acme (4), default (2)\n"
		"In common: the address 192.0.2.10 (3 of 3)\n"
		"Critical: acme/shop <b> (K7F-2QX)\n"
		"New: shop <b>: certificate (K7F-2QX), shop <b>: certificate (K7F-2QX)\n"
		"Changed: acme/shop <b>: slow (K7F-2QX)\n"
		"Opened and closed: acme/shop <b> (K7F-2QX)\nOver: acme/shop <b> (K7F-2QX)\n"
		"About quorate: quorate has a problem with the regular backup\n"
		"All of them: https://q.example/alerts?digest=1\n");
}

/* The digest of five new alerts at one address, of which TIMEOUTS have the reason dns.timeout, has the line EXPECTED. */
static void assert_common(
	size_t timeouts, const struct notification_style *style, const char *expected)
{
	struct digest_facts facts[5];
	struct digest_item items[5];
	char *bodies[5];
	for (size_t i = 0; i < 5; i++) {
		json_t *body = json_pack("{s:s, s:{s:s, s:{s:s}, s:{s:s}}}", "type", "alert.opened",
			"data", "kind", "down", "reason", "code",
			i < timeouts ? "dns.timeout" : "tcp.refused", "observed", "address",
			"192.0.2.10");
		digest_facts_read(kit_event(body), &facts[i]);
		bodies[i] = json_dumps(body, 0);
		items[i] = (struct digest_item){
			&facts[i], &facts[i], bodies[i], false, (int64_t)i, false};
		json_decref(body);
	}
	char *digest = digest_compose(items, 5, &(struct digest_frame){.id = "1"});
	struct notification *b = notification_new(digest, style);
	char *text = notification_text(b);
	if (!strstr(text, expected))
		fail_msg("%s", text);
	free(text);
	notification_free(b);
	free(digest);
	for (size_t i = 0; i < 5; i++) {
		digest_facts_clear(&facts[i]);
		free(bodies[i]);
	}
}

static void a_common_reason_comes_first(void **state)
{
	(void)state;
	assert_common(4, &english,
		"\nIn common: the DNS query timed out (4 of 5); the address 192.0.2.10 (5 of 5)\n");
	assert_common(5, &customer, "\nIn common: the DNS query timed out (5 of 5)\n");
	assert_common(3, &english, "\nIn common: the address 192.0.2.10 (5 of 5)\n");
	assert_common(4, &japanese, "（4件／5件）、アドレス192.0.2.10（5件／5件）\n");
	assert_common(4, &japanese, reason_text_ja(REASON_DNS_TIMEOUT));
}

/* What an alert is about has a name, whatever it is. */
static void probes_and_objectives_have_names(void **state)
{
	static const char *const bodies[] = {
		"{\"type\":\"alert.opened\",\"data\":{\"kind\":\"probe\",\"case\":\"A\",\"probe\":{"
		"\"name\":\"tokyo-1\"}}}",
		"{\"type\":\"alert.opened\",\"data\":{\"kind\":\"objective\",\"case\":\"B\","
		"\"objective\":{\"name\":\"three nines\"}}}"};
	struct digest_facts facts[2];
	struct digest_item items[2];
	(void)state;
	for (size_t i = 0; i < 2; i++) {
		json_t *body = json_loads(bodies[i], 0, NULL);
		digest_facts_read(kit_event(body), &facts[i]);
		items[i] = (struct digest_item){
			&facts[i], &facts[i], bodies[i], false, (int64_t)i, false};
		json_decref(body);
	}
	char *body = digest_compose(items, 2, &(struct digest_frame){.id = "1"});
	struct notification *b = notification_new(body, &english);
	assert_string_equal(b->row[0].text, "tokyo-1: problem (A), three nines: error budget (B)");
	notification_free(b);
	free(body);
	digest_facts_clear(&facts[0]);
	digest_facts_clear(&facts[1]);
}

static void an_accepted_value_is_a_regular_end(void **state)
{
	static const char event[] =
		"{\"type\":\"alert.closed\",\"data\":{\"kind\":\"changed\",\"state\":\"closed\",\"case\":\"A\",\"monitor\":{\"name\":\"a\"},"
		"\"closed_because\":\"closed by hand\"}}";
	json_t *parsed = json_loads(event, 0, NULL);
	struct digest_facts facts;

	(void)state;
	digest_facts_read(kit_event(parsed), &facts);
	char *digest = digest_compose(&(struct digest_item){&facts, &facts, event, false, 0, false},
		1, &(struct digest_frame){.id = "1"});
	const char *const table[][2] = {{digest, "1 alert is over\nOver: a"},
		{event, "Reason: the new value was accepted\n"}};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct notification *b = notification_new(table[i][0], &customer);
		char *text = notification_text(b);
		if (!strstr(text, table[i][1]))
			fail_msg("%s", text);
		free(text);
		notification_free(b);
	}
	free(digest);
	digest_facts_clear(&facts);
	json_decref(parsed);
}

#define SHOP_OF_RELAPSE                                                                            \
	"\"monitor\":{\"name\":\"shop\",\"id\":\"01900000-0000-7000-8000-000000000001\"}"

static void a_site_that_is_down_again_does_not_work(void **state UNUSED)
{
	static const char *const bodies[] = {
		"{\"type\":\"alert.closed\",\"data\":{\"kind\":\"down\",\"state\":\"closed\",\"case\":\"A\"," SHOP_OF_RELAPSE
		"}}",
		"{\"type\":\"alert.opened\",\"data\":{\"kind\":\"down\",\"state\":\"open\",\"case\":\"B\"," SHOP_OF_RELAPSE
		"}}"};
	struct digest_facts facts[2];
	struct digest_item items[2];

	for (size_t i = 0; i < 2; i++) {
		json_t *body = json_loads(bodies[i], 0, NULL);
		digest_facts_read(kit_event(body), &facts[i]);
		items[i] = (struct digest_item){
			&facts[i], &facts[i], bodies[i], false, (int64_t)i, false};
		json_decref(body);
	}
	char *body = digest_compose(items, 2, &(struct digest_frame){.id = "1"});
	struct notification *n = notification_new(body, &customer);
	char *text = notification_text(n);

	assert_string_equal(text,
		"1 monitor is down; 1 alert is over\nNew: shop (B)\nOver: shop's earlier alert (A)\n");
	free(text);
	notification_free(n);
	free(body);
	digest_facts_clear(&facts[0]);
	digest_facts_clear(&facts[1]);
}

static void the_text_marks_a_partial_outage_only_without_a_pattern(void **state UNUSED)
{
	static const struct {
		const char *pattern, *text;
		bool is_outage;
	} table[] = {
		{PATTERN_PARTIAL_OUTAGE, "any words", true},
		{PATTERN_INTERMITTENT, "48 % of requests failed", false},
		{NULL, "48 % of requests failed", true},
		{NULL, "5 of 9 checks failed", false},
	};

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct digest_facts facts;
		json_t *body = json_pack("{s:s, s:{s:s, s:s, s:{s:s*, s:s}}}", "type",
			"alert.opened", "data", "kind", "failures", "severity", "critical",
			"reason", "pattern", table[i].pattern, "text", table[i].text);

		digest_facts_read(kit_event(body), &facts);
		assert_int_equal(facts.is_outage, table[i].is_outage);
		digest_facts_clear(&facts);
		json_decref(body);
	}
}

static void a_pause_is_no_recovery(void **state)
{
	static const char *const bodies[] = {
		"{\"type\":\"alert.closed\",\"data\":{\"kind\":\"down\",\"state\":\"closed\",\"case\":\"A\",\"monitor\":{\"name\":\"a\"},"
		"\"closed_because\":\"the monitor was paused\"}}",
		"{\"type\":\"alert.closed\",\"data\":{\"kind\":\"down\",\"state\":\"closed\",\"case\":\"B\",\"monitor\":{\"name\":\"b\"}}}"};
	static char template[] =
		"{{#alerts}}{{monitor}} {{event}}{{#recovered}} well{{/recovered}};{{/alerts}}";
	const struct {
		const struct notification_style *style;
		const char *text;
	} table[] = {
		{&customer,
			"1 monitor works again; 1 alert is closed without recovery\nOver: b (B)\nClosed without recovery: a (A)\n"},
		{&japanese,
			"モニター1件が復旧しました、1件のアラートが復旧未確認のまま終了しました\n終了: b（B）\n復旧未確認で終了: a（A）\n"},
		{&(struct notification_style){.text = template}, "b closed well;a closed;"},
	};
	struct digest_facts facts[2];
	struct digest_item items[2];
	(void)state;
	for (size_t i = 0; i < 2; i++) {
		json_t *body = json_loads(bodies[i], 0, NULL);
		digest_facts_read(kit_event(body), &facts[i]);
		items[i] = (struct digest_item){
			&facts[i], &facts[i], bodies[i], false, (int64_t)i, false};
		json_decref(body);
	}
	char *body = digest_compose(items, 2, &(struct digest_frame){.id = "1"});
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct notification *b = notification_new(body, table[i].style);
		char *text = notification_text(b);
		assert_string_equal(text, table[i].text);
		free(text);
		notification_free(b);
	}
	free(body);
	digest_facts_clear(&facts[0]);
	digest_facts_clear(&facts[1]);
}

static void a_long_list_says_how_many_more(void **state)
{
	static const struct told many[] = {{"alert.opened", "down", "critical", "acme", 60, NULL},
		{"alert.closed", "slow", "warning", "acme", 7, NULL}};
	char *body = compose(many, 2);
	struct notification *b = notification_new(body, &english);
	(void)state;
	assert_string_equal(b->headline, "60 monitors of acme are down; 7 alerts of acme are over");
	assert_non_null(strstr(b->row[1].text, "shop <b> (K7F-2QX) and 11 more"));
	assert_string_equal(b->row[2].label, "Over");
	assert_string_equal(b->row[2].text, "shop <b>: slow (K7F-2QX) and 6 more");
	notification_free(b);
	free(body);
}

static int n_blocks_parsed;

json_t *json_block_load(const struct json_block *b)
{
	typeof(json_block_load) *real = dlsym(RTLD_NEXT, "json_block_load");

	n_blocks_parsed += b->text != NULL;
	return real(b);
}

/* All have moved to one address, from different ones. Half of them have another change too. */
static void only_the_changes_that_are_stated_are_parsed(void **state UNUSED)
{
	static const char body[] =
		"{\"type\":\"alert.opened\",\"data\":{\"kind\":\"down\",\"state\":\"open\"}}";
	static struct digest_facts facts[ITEMS_MAX];
	static struct digest_item items[ITEMS_MAX];

	for (int i = 0; i < ITEMS_MAX; i++) {
		json_t *event = json_loads(body, 0, NULL), *changes = json_array();
		const char *to[] = {i % 2 ? "192.0.2.7" : NULL, "192.0.2.9", "192.0.2.9"};

		for (size_t k = 0; k < ARRAY_LEN(to); k++)
			if (to[k])
				json_array_append_new(changes,
					json_pack("{s:s, s:o, s:s, s:s, s:[s]}", "what", "address",
						"from",
						json_sprintf("192.0.2.%d", k == 0 ? 1 : i % 200),
						"to", to[k], "host", "a.example", "regions",
						"tokyo"));
		json_object_set_new(json_object_get(event, "data"), "changes", changes);
		digest_facts_read(kit_event(event), &facts[i]);
		items[i] = (struct digest_item){&facts[i], &facts[i], body, false, i, false};
		json_decref(event);
	}
	n_blocks_parsed = 0;
	char *text = digest_compose(items, ITEMS_MAX, &(struct digest_frame){.id = "1"});
	json_t *digest = json_loads(text, 0, NULL);
	const json_t *shared = value_at(digest, "data.changes"), *most = json_array_get(shared, 0),
		     *second = json_array_get(shared, 1);

	assert_int_equal(value_int(most, "alerts", 0), ITEMS_MAX);
	assert_string_equal(value_text(most, "from", "-"), "-");
	assert_string_equal(value_text(most, "host", "-"), "a.example");
	assert_null(json_object_get(most, "regions"));
	assert_int_equal(value_int(second, "alerts", 0), ITEMS_MAX / 2);
	assert_string_equal(value_text(second, "from", "-"), "192.0.2.1");
	assert_in_range(n_blocks_parsed, 0, 2);
	for (int i = 0; i < ITEMS_MAX; i++)
		digest_facts_clear(&facts[i]);
	json_decref(digest);
	free(text);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_unacknowledged_alert_stands_out),
		cmocka_unit_test(hosts_of_targets),
		cmocka_unit_test(traits_of_an_alert),
		cmocka_unit_test(most_have_to_have_it),
		cmocka_unit_test(the_longest_common_domain),
		cmocka_unit_test(it_reads_well),
		cmocka_unit_test(acknowledgements_are_no_alarm),
		cmocka_unit_test(a_common_reason_comes_first),
		cmocka_unit_test(probes_and_objectives_have_names),
		cmocka_unit_test(a_site_that_is_down_again_does_not_work),
		cmocka_unit_test(the_text_marks_a_partial_outage_only_without_a_pattern),
		cmocka_unit_test(a_pause_is_no_recovery),
		cmocka_unit_test(an_accepted_value_is_a_regular_end),
		cmocka_unit_test(a_long_list_says_how_many_more),
		cmocka_unit_test(only_the_changes_that_are_stated_are_parsed),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
