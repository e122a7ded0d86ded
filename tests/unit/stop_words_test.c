// SPDX-License-Identifier: MIT
/* The words about traces by TCP, and the member "paths" that they give. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/explain/alert_paths.h"
#include "coordinator/explain/audience.h"
#include "coordinator/explain/paths.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>

// clang-format off
#define HOP(address) "{'address':'" address "'},"
#define QUIET        "{'address':null},"
#define TO_EDGE      "'hops':[" HOP("10.0.0.1") QUIET "{'address':'198.18.9.2'}]"
#define TO_HOST      "'reached':true,'hops':[" HOP("198.18.9.2") "{'address':'192.0.2.1'}]"
#define SIX          HOP("10.0.0.1") HOP("10.0.0.2") HOP("10.0.0.1") HOP("10.0.0.2") HOP("10.0.0.1") HOP("10.0.0.2")
#define LOOP         "'hops':[" SIX SIX SIX SIX QUIET QUIET QUIET QUIET QUIET "{'address':'10.0.0.2'}]"
#define END(address) "{'address':'" address "'}]"
#define NINE         QUIET QUIET QUIET QUIET QUIET QUIET QUIET QUIET QUIET
#define SHORT_LOOP   "'hops':[" SIX QUIET END("10.0.0.2")
#define LOOP_EN      "the packets go in a loop through 10.0.0.1 and 10.0.0.2"
#define BRIDGE       "'hops':[" END("172.17.0.1")
#define UNKNOWN_EN   "the place is unknown, because the trace sees nothing beyond the probe's own network; "
#define PINGS        ",'responds_to_ping':true"
#define NO_PINGS     ",'responds_to_ping':false"
#define BY_ICMP      ",'port':0"
#define EDGE_EN      "the last router that responds is 198.18.9.2 (hop 3); "
#define EDGE_JA      "最後に応答するルーターは 198.18.9.2（ホップ 3）です。"
#define NO_PORT_EN   "the host does not respond on port 443"
#define NO_PORT_JA   "ホストはポート 443 では応答しません"

static const struct {
	const char *tokyo, *paris, *english, *japanese;
} rows[] = {
	{TO_EDGE PINGS, TO_EDGE PINGS,
		"from paris and tokyo, " EDGE_EN "the host responds to ping, but not on port 443",
		"paris と tokyo からは、" EDGE_JA "ホストは ping に応答しますが、ポート 443 では応答しません"},
	{TO_EDGE NO_PINGS, NULL,
		"from tokyo, " EDGE_EN "the host responds neither to ping nor on port 443",
		"tokyo からは、" EDGE_JA "ホストは ping に応答せず、ポート 443 では応答しません"},
	{"'hops':[]", "'hops':[" QUIET "{}]",
		"from paris and tokyo, the place is unknown, because no router responds; " NO_PORT_EN,
		"paris と tokyo からは、応答するルーターがないため、場所は不明です。" NO_PORT_JA},
	{TO_EDGE, "'hops':[" QUIET "{'address':'198.18.9.2'}]",
		"from paris and tokyo, the last router that responds is 198.18.9.2 (hops 2 and 3); " NO_PORT_EN,
		"paris と tokyo からは、最後に応答するルーターは 198.18.9.2（ホップ 2 と 3）です。" NO_PORT_JA},
	{"'hops':[" NINE NINE NINE QUIET QUIET END("198.18.9.2"), NULL, "from tokyo, the trace ends after 30 hops, at the router 198.18.9.2; " NO_PORT_EN,
		"tokyo からは、30 ホップ先でもルーター（198.18.9.2）が応答します。" NO_PORT_JA},

	/* Loops, with the gaps that a limit on ICMP errors leaves. */
	{LOOP, NULL, "from tokyo, " LOOP_EN, "tokyo からは、パケットが 10.0.0.1 と 10.0.0.2 を通ってループしています"},
	{SHORT_LOOP NO_PINGS, "'hops':[" HOP("10.0.0.2") HOP("10.0.0.1") QUIET QUIET HOP("10.0.0.2") QUIET QUIET END("10.0.0.1"), "from paris and tokyo, " LOOP_EN, NULL},
	{"'hops':[" HOP("10.0.0.1") QUIET HOP("10.0.0.1") QUIET END("10.0.0.1"), NULL, "from tokyo, the packets go in a loop through 10.0.0.1", NULL},
	{"'hops':[" HOP("10.0.0.1") QUIET HOP("198.18.9.2") QUIET END("198.18.9.2"), NULL, "from tokyo, " EDGE_EN NO_PORT_EN, NULL},
	{"'hops':[" HOP("10.0.0.1") QUIET HOP("198.18.9.2") HOP("198.18.9.2") END("198.18.9.2"), NULL, "from tokyo, " EDGE_EN NO_PORT_EN, NULL},

	/* The probe's own network may drop all ICMP. */
	{BRIDGE NO_PINGS, "'hops':[" HOP("172.17.0.1") END("100.64.0.1") NO_PINGS, "from paris and tokyo, " UNKNOWN_EN NO_PORT_EN,
		"paris と tokyo からは、プローブ側のネットワークより先が見えないため、場所は不明です。" NO_PORT_JA},
	{BRIDGE PINGS, NULL, "from tokyo, " UNKNOWN_EN "the host responds to ping, but not on port 443", NULL},
	{BRIDGE ",'address':'10.1.0.1'", NULL, "from tokyo, " UNKNOWN_EN NO_PORT_EN, NULL},
	{"'hops':[" HOP("fd00::1") END("fd00:1::1") ",'address':'2001:db8::1'", NULL, "from tokyo, " UNKNOWN_EN NO_PORT_EN, NULL},
	{"'hops':[]" NO_PINGS, NULL, "from tokyo, the place is unknown, because no router responds; " NO_PORT_EN, NULL},
	{"'hops':[" HOP("172.17.0.1") END("10.0.0.1") ",'address':'10.1.0.1'", NULL, "from tokyo, the last router that responds is 10.0.0.1 (hop 2); " NO_PORT_EN, NULL},
	{"'hops':[" HOP("198.18.9.2") END("10.0.0.1"), NULL, "from tokyo, the last router that responds is 10.0.0.1 (hop 2); " NO_PORT_EN, NULL},

	/* The probes see different things. */
	{TO_EDGE, "'hops':[]", "from tokyo, " EDGE_EN NO_PORT_EN ". From paris, the place is unknown, because no router responds; " NO_PORT_EN,
		"tokyo からは、" EDGE_JA NO_PORT_JA "。paris からは、応答するルーターがないため、場所は不明です。" NO_PORT_JA},
	{TO_EDGE PINGS, TO_EDGE, "from tokyo, " EDGE_EN "the host responds to ping, but not on port 443. From paris, " EDGE_EN NO_PORT_EN, NULL},
	{TO_EDGE, TO_EDGE ",'port':80", "from tokyo, " EDGE_EN NO_PORT_EN ". From paris, " EDGE_EN "the host does not respond on port 80", NULL},
	{TO_EDGE, TO_EDGE ",'address':'192.0.2.2'",
		"from tokyo to 192.0.2.1, " EDGE_EN NO_PORT_EN ". From paris to 192.0.2.2, " EDGE_EN NO_PORT_EN,
		"tokyo から 192.0.2.1 へは、" EDGE_JA NO_PORT_JA "。paris から 192.0.2.2 へは、" EDGE_JA NO_PORT_JA},
	{TO_EDGE, TO_EDGE ",'region':'tokyo'", "from tokyo, " EDGE_EN NO_PORT_EN, NULL},
	{TO_EDGE, "'hops':[],'region':'tokyo'", "from tokyo-1, " EDGE_EN NO_PORT_EN ". From paris-1, the place is unknown, because no router responds; " NO_PORT_EN, NULL},

	/* Somebody responds. */
	{"'outcome':'prohibited','hops':[" HOP("198.18.9.2") "{'address':'198.18.9.2'}]" PINGS, NULL,
		"from tokyo, 198.18.9.2 (hop 1) rejects connections to port 443 as \"administratively prohibited\"; the host responds to ping",
		"tokyo からは、198.18.9.2（ホップ 1）がポート 443 への接続に「管理上の禁止」を返します。ホストは ping に応答します"},
	{"'outcome':'unreachable'," TO_EDGE NO_PINGS, NULL,
		"from tokyo, 198.18.9.2 (hop 3) rejects connections to port 443 as \"unreachable\"; the host does not respond to ping",
		"tokyo からは、198.18.9.2（ホップ 3）がポート 443 への接続に「到達不能」を返します。ホストは ping に応答しません"},
	{"'outcome':'prohibited'," TO_HOST, NULL, "from tokyo, the host rejects connections to port 443 as \"administratively prohibited\"", NULL},
	{"'outcome':'unreachable','hops':[]", NULL, "from tokyo, a hop rejects connections to port 443 as \"unreachable\"", NULL},
	{"'outcome':'open'," TO_HOST PINGS, "'outcome':'open'," TO_HOST, "from paris and tokyo, port 443 responded at the time of the trace",
		"paris と tokyo からは、トレースの時点でポート 443 が応答しました"},
	{"'outcome':'refused'," TO_HOST, NULL, "from tokyo, connections to port 443 were refused at the time of the trace",
		"tokyo からは、トレースの時点でポート 443 への接続が拒否されました"},

	/* A trace that is missing, was cut short or used ICMP says nothing. */
	{NULL, TO_EDGE, "from paris, " EDGE_EN NO_PORT_EN, NULL},
	{TO_EDGE ",'error':'no files'", TO_EDGE, "from paris, " EDGE_EN NO_PORT_EN, NULL},
	{TO_EDGE, TO_EDGE BY_ICMP, "from tokyo, " EDGE_EN NO_PORT_EN, NULL},
	{TO_EDGE ",'error':'no files'", NULL, NULL, NULL},
	{TO_HOST ",'address':null", NULL, NULL, NULL},
	{TO_EDGE BY_ICMP, NULL, NULL, NULL},
};
// clang-format on

/* MEMBERS has single quotes, and overrides the defaults. */
static json_t *path_of(const char *region, const char *members)
{
	if (!members)
		return NULL;
	char *text =
		mem_printf("{'probe':'%s-1','region':'%s','address':'192.0.2.1','port':443,%s}",
			region, region, members);

	for (char *at = text; (at = strchr(at, '\''));)
		*at = '"';
	json_t *path = json_loads(text, 0, NULL);

	assert_non_null(path);
	free(text);
	return path;
}

static json_t *paths_of(const char *tokyo, const char *paris, const char *passing)
{
	json_t *path[] = {
		path_of("tokyo", tokyo), path_of("paris", paris), path_of("ohio", passing)};
	json_t *paths = paths_compare(path[0], path[1], path[2]);

	for (size_t i = 0; i < ARRAY_LEN(path); i++)
		json_decref(path[i]);
	return paths;
}

static void the_words_state_what_was_seen(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		json_t *paths = paths_of(rows[i].tokyo, rows[i].paris, NULL),
		       *japanese = audience_japanese(paths);
		if (!text_same(member_text(paths, "stop"), rows[i].english))
			fail_msg("row %zu: %s", i, member_text_or_empty(paths, "stop"));
		if (rows[i].japanese)
			assert_string_equal(member_text(japanese, "stop"), rows[i].japanese);
		assert_non_null(member_text(paths, "words"));
		/* The dashboard of 0.8.0 would describe that finding as a result of pings. */
		assert_string_not_equal(member_text(paths, "finding"), "reached");
		json_decref(japanese);
		json_decref(paths);
	}
}

static void a_passing_probe_adds_its_comparison(void **state UNUSED)
{
	static const char *const table[][2] = {
		{TO_HOST BY_ICMP,
			"; the last router on both paths is 198.18.9.2 (hop 3 of tokyo-1, hop 1 of ohio-1)"},
		{"'hops':[{'address':'198.18.5.1'}]" BY_ICMP,
			"; the paths of tokyo-1 and ohio-1 have no router in common"},
		{TO_EDGE BY_ICMP, "; the paths of tokyo-1 and ohio-1 end at the same router"},
		{"'address':null,'error':'SERVFAIL'" BY_ICMP, ""},
	};

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		json_t *paths = paths_of(TO_EDGE, NULL, table[i][0]);
		char *expected = mem_printf("from tokyo, " EDGE_EN NO_PORT_EN "%s", table[i][1]);
		assert_string_equal(member_text(paths, "words"), expected);
		free(expected);
		json_decref(paths);
	}
}

static void no_trace_contradicts_the_router_of_the_error(void **state UNUSED)
{
	// clang-format off
#define BEFORE_EDGE     "'hops':[" HOP("10.0.0.1") END("198.18.1.1")
#define REJECTS         "rejects connections to port 443 as \"unreachable\""
#define LACKS(router)   "the trace is inconclusive: it lacks the error that " router " reported"
	static const struct {
		const char *code, *by, *tokyo, *paris, *stop;
	} table[] = {
		{"l3.host_unreachable", "198.18.9.2", BEFORE_EDGE, BEFORE_EDGE, LACKS("198.18.9.2")},
		{"l3.host_unreachable", "198.18.9.2", BEFORE_EDGE, TO_EDGE, "from paris, " EDGE_EN NO_PORT_EN},
		{"l3.prohibited", "198.18.9.2", TO_EDGE, "'hops':[]", "from tokyo, " EDGE_EN NO_PORT_EN},
		{"l3.prohibited", "192.0.2.1", TO_EDGE, NULL, LACKS("192.0.2.1")},
		{"l3.prohibited", "198.18.9.2", "'outcome':'open'," TO_HOST, NULL, "from tokyo, port 443 responded at the time of the trace"},
		{"l3.ttl_exceeded", "198.18.9.2", TO_EDGE, NULL, LACKS("198.18.9.2")},
		{"l3.ttl_exceeded", "10.0.0.1", SHORT_LOOP, NULL, "from tokyo, " LOOP_EN},
		{"l3.host_unreachable", "198.18.1.1", "'outcome':'unreachable'," BEFORE_EDGE, "'outcome':'unreachable'," TO_EDGE,
			"from tokyo, 198.18.1.1 (hop 2) " REJECTS ". From paris, 198.18.9.2 (hop 3) " REJECTS},
		{"l3.no_route", "a system", TO_EDGE, NULL, "from tokyo, " EDGE_EN NO_PORT_EN},
	};
	// clang-format on

	for (size_t i = 0; i < 2 * ARRAY_LEN(table); i++) {
		size_t row = i / 2;
		char *detail = mem_printf("192.0.2.1:443: failed, reported by %s", table[row].by);
		struct alert alert;
		alert_init(&alert);
		json_block_take(&alert.paths, paths_of(table[row].tokyo, table[row].paris, NULL));
		alert.reason.code = mem_strdup(table[row].code);
		/* A regional alert has the error only in its votes. */
		if (i % 2 == 0)
			alert.reason.text = mem_strdup(detail);
		else
			json_block_take(&alert.votes, json_pack("[{s:s, s:s}]", "reason",
							      table[row].code, "detail", detail));
		json_t *paths = alert_paths_load(&alert), *japanese = audience_japanese(paths);
		assert_string_equal(member_text(paths, "stop"), table[row].stop);
		assert_string_equal(member_text(paths, "words"), table[row].stop);
		assert_null(strstr(member_text(japanese, "stop"), "the "));
		json_decref(japanese);
		json_decref(paths);
		alert_clear(&alert);
		free(detail);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_words_state_what_was_seen),
		cmocka_unit_test(a_passing_probe_adds_its_comparison),
		cmocka_unit_test(no_trace_contradicts_the_router_of_the_error),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
