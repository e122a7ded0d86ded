// SPDX-License-Identifier: MIT
/* What differs between a voter's last working result and its first failing one, in words. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/explain/change_lists.h"
#include "coordinator/explain/change_words.h"
#include "coordinator/explain/changes.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/monitor/monitor.h"
#include "quorate/attr.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

#define START_MS (1000 * HOUR_MS)

/* In TEXT, ' stands for a double quote. */
static json_t *parse(const char *before, const char *text, const char *after)
{
	char *whole = mem_printf("%s%s%s", before, text, after);

	for (char *c = whole; (c = strchr(c, '\''));)
		*c = '"';
	json_t *out = json_loads(whole, 0, NULL);

	if (!out)
		fail_msg("not JSON: %s", whole);
	free(whole);
	return out;
}

static struct result result_of(const char *members)
{
	json_t *in = parse("{'monitor':'01936d3e-0000-7000-8000-000000000001','monitor_revision':1,"
			   "'sequence':1,'started_at':'2026-12-29T10:00:00Z','duration_ms':1,"
			   "'age_ms':0,'verdict':'up',",
		members, "}");
	struct problems problems = {0};
	struct result r;

	if (schema_decode(&result_schema, SCHEMA_STRICT, in, &r, &problems) < 0)
		fail_msg("%s: %s %s", members, problems.item[0].path, problems.item[0].message);
	json_decref(in);
	return r;
}

static void add_results(struct steadiness *s, const char *members, int n, int64_t now_ms)
{
	struct result r = result_of(members);

	while (n-- > 0)
		steadiness_add(s, &r, true, now_ms);
	result_clear(&r);
}

static char *list_words(json_t *changes, enum notification_language language)
{
	char *list = mem_strdup("");
	json_t *change;
	size_t i;

	json_array_foreach (changes, i, change) {
		char *words = change_words(change, language);
		mem_append(&list, "%s%s", i > 0 ? "; " : "", words);
		free(words);
	}
	json_decref(changes);
	return list;
}

/* ---- one voter */

// clang-format off
#define SHOP  "https://shop.example/"
#define LOGIN "https://login.example/sso"
#define A     "203.0.113.12"
#define B     "203.0.113.99"
#define C     "198.51.100.7"
#define V6    "2001:db8::1"

#define DOWN(reason)           "'verdict':'down','reason':'" reason "',"
#define SLOW                   "'verdict':'warning','reason':'slow.response',"
#define AT(address)            "'address':'" address ":443'"
#define HAS(host, addresses)   ",'resolved':[{'host':'" host "','addresses':[" addresses "]}]"
#define ONLY(address)          HAS("shop.example", "'" address "'")
#define CERT(name, ca, day)    ",'certificate':{'subject':'CN=" name "','issuer':'C=US, O=" ca ", CN=R3','not_after':'2027-" day "T00:00:00Z'}"
#define USUAL                  CERT("*.shop.example", "Lab CA", "03-01")
#define HOP(url, status, more) "{'url':'" url "','status':" #status "," more "}"
#define LEADS(to)              HOP(SHOP, 302, AT(A) ",'location':'" to "'")
#define HOPS(hops)             AT(A) ",'hops':[" hops "]"
#define VIA_LOGIN(address)     HOPS(LEADS(LOGIN) "," HOP(LOGIN, 200, AT(address)))
#define TIMES(connect, first)  AT(A) ",'phases':{'connect_us':" #connect "000,'first_byte_us':" #first "000}"
#define FAMILIES               ",'families':[{'family':'ipv4','verdict':'up'},{'family':'ipv6','verdict':'up'}]"

/* The history is EARLIER once, if there is one, and then ten times WORKING. */
static const struct row {
	const char *title, *earlier, *working, *failing, *words;
} rows[] = {
	{"a new address", NULL, AT(A), DOWN("tcp.refused") AT(B) ONLY(B), "the address, from " A " to " B},
	{"new addresses, of which one was used", NULL, AT(A), DOWN("http.status") AT(B) HAS("shop.example", "'" C "','" B "'"), "the address, from " A " to " B},
	{"the same address", NULL, AT(A), DOWN("tcp.refused") AT(A) ONLY(A), ""},
	{"a pool that keeps the old address", NULL, AT(A), DOWN("tcp.refused") AT(B) HAS("shop.example", "'" B "','" A "'"), ""},
	{"a pool that has rotated today", AT(C), AT(A), DOWN("tcp.refused") AT(B) ONLY(B), ""},
	{"a probe that lists no addresses", NULL, AT(A), DOWN("tcp.refused") AT(B), ""},
	{"only the other family was resolved", NULL, AT(A), DOWN("tcp.refused") AT("[" V6 "]") ONLY(V6), ""},
	{"a new IPv6 address", NULL, AT("[" V6 "]"), DOWN("tcp.refused") AT(A) HAS("shop.example", "'" A "','2001:db8::2'"), "the address, from " V6 " to 2001:db8::2"},
	{"the name is gone", NULL, AT(A), DOWN("dns.nxdomain") "'detail':'x'", ""},
	{"the other family of both", NULL, AT(A) USUAL FAMILIES, DOWN("tls.wrong_name") AT("[" V6 "]") CERT("other", "Lab CA", "03-01") FAMILIES, ""},
	{"the address of a later hop", NULL, VIA_LOGIN(C), DOWN("content.missing") VIA_LOGIN(B) HAS("login.example", "'" B "'"),
		"the address of login.example, from " C " to " B},
	{"a later hop has a pool", VIA_LOGIN(A), VIA_LOGIN(C), DOWN("content.missing") VIA_LOGIN(B) HAS("login.example", "'" B "'"), ""},
	{"a chain fails at its first hop", NULL, AT(C) ",'hops':[" LEADS(LOGIN) "," HOP(LOGIN, 200, AT(C)) "]",
		DOWN("http.status") HOPS(HOP(SHOP, 503, AT(A))) ONLY(A), ""},

	{"another certificate", NULL, AT(A) USUAL, DOWN("tls.wrong_name") AT(A) CERT("default.hoster.example", "Lab CA", "03-01") ONLY(A),
		"the certificate, from *.shop.example (Lab CA) to default.hoster.example (Lab CA)"},
	{"it follows from the address", NULL, AT(A) USUAL, DOWN("tls.wrong_name") AT(B) CERT("other", "Lab CA", "03-01") ONLY(B), "the address, from " A " to " B},
	{"another server of a pool", NULL, AT(A) USUAL, DOWN("tls.wrong_name") AT(B) CERT("other", "Lab CA", "03-01") HAS("shop.example", "'" B "','" A "'"), ""},
	{"no handshake", NULL, AT(A) USUAL, DOWN("tcp.refused") AT(A) ONLY(A), ""},
	{"a routine renewal", NULL, AT(A) USUAL, DOWN("http.status") AT(A) CERT("*.shop.example", "Lab CA", "05-30"), ""},
	{"a renewal that is not trusted", NULL, AT(A) USUAL, DOWN("tls.untrusted") AT(A) CERT("*.shop.example", "Own CA", "05-30"),
		"the certificate, from *.shop.example (Lab CA, notAfter 2027-03-01) to *.shop.example (Own CA, notAfter 2027-05-30)"},
	{"the same one has expired", NULL, AT(A) USUAL, DOWN("tls.expired") AT(A) USUAL, ""},
	{"two certificates behind a balancer", AT(A) CERT("shop.example", "Lab CA", "04-01"), AT(A) USUAL,
		DOWN("http.status") AT(A) CERT("shop.example", "Lab CA", "04-01"), ""},

	{"a new redirect", NULL, HOPS(HOP(SHOP, 200, AT(A))), DOWN("content.missing") HOPS(LEADS(LOGIN "?next=secret")), "a new redirect to " LOGIN},
	{"another redirect", NULL, HOPS(LEADS(SHOP "en/")), DOWN("content.missing") HOPS(LEADS(LOGIN)), "the redirect, from " SHOP "en/ to " LOGIN},
	{"a redirect is gone", NULL, HOPS(LEADS(LOGIN)), DOWN("content.missing") "'status':200," HOPS(HOP(SHOP, 200, AT(A))), "the redirect to " LOGIN " is gone"},
	{"a token in the query", HOPS(LEADS(LOGIN "?t=1")), HOPS(LEADS(LOGIN "?t=2")), DOWN("http.status") HOPS(LEADS(LOGIN "?t=3#x")), ""},
	{"a token in the query hides no change", HOPS(LEADS(SHOP "a?t=1")), HOPS(LEADS(SHOP "a?t=2")), DOWN("http.status") HOPS(LEADS(LOGIN)),
		"the redirect, from " SHOP "a to " LOGIN},
	{"a token in the path", HOPS(LEADS(LOGIN "/1")), HOPS(LEADS(LOGIN "/2")), DOWN("http.status") HOPS(LEADS(LOGIN "/3")), ""},

	{"a slow application", NULL, TIMES(10, 40), SLOW TIMES(12, 1500), "the time to the first byte, from 40 ms to 1.5 s"},
	{"a slow network", NULL, TIMES(10, 40), SLOW TIMES(900, 60), "the time to connect, from 10 ms to 900 ms"},
	{"it was as slow before", TIMES(10, 800), TIMES(10, 40), SLOW TIMES(12, 1500), ""},
	{"all phases alike", NULL, TIMES(10, 10), SLOW TIMES(700, 700), ""},
	{"a timeout", NULL, TIMES(10, 40), DOWN("http.timeout") TIMES(10, 4990), "the time to the first byte, from 40 ms to more than 4.9 s"},
	{"a timeout whose reason names the phase", NULL, TIMES(10, 40), DOWN("tcp.timeout") TIMES(5000, 1), ""},
	{"a slow error", NULL, TIMES(10, 40), DOWN("http.status") TIMES(12, 1500), ""},
};
// clang-format on

static char *compare(const struct steadiness *s, const struct row *row, int64_t now_ms,
	enum notification_language language)
{
	json_t *in = parse("{'name':'shop','http':'", SHOP, "'}"), *changes = json_array();
	struct result working = result_of(row->working), failing = result_of(row->failing);
	struct problems problems = {0};
	struct monitor m;

	assert_int_equal(monitor_decode(in, SCHEMA_STRICT, "", &m, &problems), 0);
	changes_find(&(struct result_comparison){&m, &working, &failing, s,
			     failing.verdict == VERDICT_WARNING, now_ms},
		changes);
	for (size_t i = 0; i < json_array_size(changes); i++) {
		assert_true(changes_is_shown_by(json_array_get(changes, i), &m, &failing));
		assert_false(changes_is_shown_by(json_array_get(changes, i), &m, &working));
	}
	result_clear(&working);
	result_clear(&failing);
	monitor_clear(&m);
	json_decref(in);
	return list_words(changes, language);
}

/* Takes FOUND. */
static void assert_words(char *found, const char *expected, const char *title)
{
	if (strcmp(found, expected) != 0)
		fail_msg("%s: '%s', and not '%s'", title, found, expected);
	free(found);
}

static void only_steady_facts_are_reported(void **state UNUSED)
{
	for (const struct row *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		struct steadiness s = {0}, young = {0};
		if (row->earlier)
			add_results(&s, row->earlier, 1, START_MS);
		add_results(&s, row->working, STEADY_RESULTS, START_MS);
		assert_words(
			compare(&s, row, START_MS, NOTIFICATION_ENGLISH), row->words, row->title);
		char *japanese = compare(&s, row, START_MS, NOTIFICATION_JAPANESE);
		assert_true(!*japanese == !*row->words && !strstr(japanese, "the "));
		free(japanese);

		add_results(&young, row->working, STEADY_RESULTS - 1, START_MS);
		assert_words(compare(&young, row, START_MS, NOTIFICATION_ENGLISH), "", row->title);
		steadiness_restart(&s);
		add_results(&s, row->working, 1, START_MS);
		assert_words(compare(&s, row, START_MS, NOTIFICATION_ENGLISH), "", row->title);
	}
}

static void a_pool_moves_when_all_its_addresses_are_gone(void **state UNUSED)
{
	// clang-format off
#define NEW "192.0.2.50"
	/* Each letter is a working result at one address. */
	static const struct {
		const char *history, *failing, *words;
	} table[] = {
		{"abababababab", AT(NEW) ONLY(NEW), "the address, from " B " to " NEW},
		{"aabbbaaaabaaa", AT(NEW) HAS("shop.example", "'192.0.2.51','" NEW "'"), "the address, from " A " to " NEW},
		{"a6a6a6a6a6a6", AT("[2001:db8::2]") ONLY("2001:db8::2"), "the address, from " V6 " to 2001:db8::2"},
		{"a6a6a6a6a6a6a", AT(NEW) HAS("shop.example", "'" NEW "','" V6 "'"), ""},
		{"abababababab", AT(NEW) HAS("shop.example", "'" NEW "','" A "'"), ""},
		{"abababababab", AT(A) ONLY(A), ""},
		{"ababababab", AT(NEW) ONLY(NEW), ""},
		{"aaabbbbbbbbbbbb", AT(NEW) ONLY(NEW), ""},
		{"ababababababcabcabcabcabc", AT(NEW) ONLY(NEW), ""},
		{"abcdeabcdeabcdeabcde", AT(NEW) ONLY(NEW), ""},
	};
	static const char *const at[128] = {['a'] = AT(A), ['b'] = AT(B), ['c'] = AT(C), ['d'] = AT("192.0.2.4"), ['e'] = AT("192.0.2.5"), ['6'] = AT("[" V6 "]")};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		char *failing = mem_printf(DOWN("tcp.refused") "%s", table[i].failing);
		struct row row = {.failing = failing};
		struct steadiness s = {0};
		for (const char *letter = table[i].history; *letter; letter++)
			add_results(&s, row.working = at[(int)*letter], 1, START_MS);
		assert_words(compare(&s, &row, START_MS, NOTIFICATION_ENGLISH), table[i].words,
			table[i].history);
		free(failing);
	}
}

/* The hour of a change wraps, which must neither hide a recent change nor revive an old one. */
static void a_change_is_remembered_for_a_day(void **state UNUSED)
{
	for (int64_t changed_ms = 4080 * HOUR_MS; changed_ms < 4100 * HOUR_MS;
		changed_ms += 59 * MINUTE_MS) {
		struct steadiness s = {0};
		add_results(&s, AT(C), 1, changed_ms);
		add_results(&s, AT(A), STEADY_RESULTS, changed_ms);
		steadiness_restart(&s);
		add_results(&s, AT(A), STEADY_RESULTS, changed_ms);
		assert_false(steadiness_holds(&s, STEADY_FIRST_ADDRESS, changed_ms + 24 * HOUR_MS));
		add_results(&s, AT(A), 1, changed_ms + 25 * HOUR_MS);
		assert_true(steadiness_holds(&s, STEADY_FIRST_ADDRESS, changed_ms + 25 * HOUR_MS));
		assert_true(
			steadiness_holds(&s, STEADY_FIRST_ADDRESS, changed_ms + 4095 * HOUR_MS));
	}
}

static void confirmation_rounds_make_nothing_steady(void **state UNUSED)
{
	struct steadiness s = {0};

	add_results(&s, "'round':1," TIMES(10, 40), 2 * STEADY_RESULTS, START_MS);
	assert_false(steadiness_holds(&s, STEADY_FIRST_ADDRESS, START_MS));
	assert_int_equal(steadiness_longest_ms(&s, TIMED_CONNECT), UNSET);
}

static void an_old_peak_is_forgotten(void **state UNUSED)
{
	struct steadiness s = {0};

	add_results(&s, TIMES(10, 3000), 1, START_MS);
	add_results(&s, TIMES(10, 40), 14, START_MS);
	assert_int_equal(steadiness_longest_ms(&s, TIMED_FIRST_BYTE), 3000);
	add_results(&s, TIMES(10, 40), 1000, START_MS);
	assert_int_equal(steadiness_longest_ms(&s, TIMED_FIRST_BYTE), 40);
}

/* ---- several voters */

// clang-format off
#define MOVED(from, to) "{'what':'address','from':'" from "','to':'" to "'}"
#define SLOWER(to)      "{'what':'phase','phase':'first_byte','from_us':40000,'to_us':" #to "000}"
#define EDITED(before)  "{'what':'edit','options':['target','a','b','c','d'],'before_ms':" #before "000}"

/* The voters are in frankfurt, tokyo and tokyo, of three regions. A leading ~ marks an old finding. */
static const struct {
	const char *found[3], *words;
} combinations[] = {
	{{MOVED(A, B), MOVED(A, B), MOVED(A, B)}, "the address, from " A " to " B " (at least 2 of 3 regions)"},
	{{"", MOVED(A, B), MOVED(A, B)}, "the address, from " A " to " B " (at least 1 of 3 regions)"},
	{{MOVED(A, B), MOVED(C, B), ""}, "the address, to " B " (at least 2 of 3 regions)"},
	{{MOVED(A, B), MOVED(A, C), ""}, "the address, from " A " to " B " (at least 1 of 3 regions); the address, from " A " to " C " (at least 1 of 3 regions)"},
	{{"~" MOVED(A, B), "", ""}, ""},
	{{"~" MOVED(A, B), MOVED(A, B), ""}, "the address, from " A " to " B " (at least 2 of 3 regions)"},
	{{SLOWER(2500), SLOWER(1500), SLOWER(3000)}, "the time to the first byte, from 40 ms to 1.5 s (at least 2 of 3 regions)"},
	{{SLOWER(2500), EDITED(9), EDITED(5)},
		"the monitor was edited 5 s earlier: target, a, b and 2 more; the time to the first byte, from 40 ms to 2.5 s (at least 1 of 3 regions)"},
};
// clang-format on

static void a_combined_change_is_true_of_all_its_regions(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(combinations); i++) {
		struct regional_changes voters[3];
		json_t *lists[3];
		for (size_t k = 0; k < 3; k++) {
			const char *found = combinations[i].found[k];
			lists[k] = parse("[", found + (*found == '~'), "]");
			voters[k] = (struct regional_changes){
				k == 0 ? "frankfurt" : "tokyo", lists[k], *found == '~'};
		}
		assert_words(list_words(change_lists_combine(voters, 3, 3), NOTIFICATION_ENGLISH),
			combinations[i].words, "combined");
		for (size_t k = 0; k < 3; k++)
			json_decref(lists[k]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_steady_facts_are_reported),
		cmocka_unit_test(a_pool_moves_when_all_its_addresses_are_gone),
		cmocka_unit_test(a_change_is_remembered_for_a_day),
		cmocka_unit_test(confirmation_rounds_make_nothing_steady),
		cmocka_unit_test(an_old_peak_is_forgotten),
		cmocka_unit_test(a_combined_change_is_true_of_all_its_regions),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
