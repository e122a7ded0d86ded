// SPDX-License-Identifier: MIT
/* The settings that have to agree between coordinators, and the warnings about a failover. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/cluster/failover_warnings.h"
#include "coordinator/cluster/settings.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/secret.h"
#include "proto/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define KEY_A       "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
#define KEY_B       "bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb"
#define PAGER(key)  "{'name':'pager','pagerduty':'" key "'}"
#define CHAT        "{'name':'chat','slack':'https://chat.example/x'}"
#define GROUP(name) "{'group':'" name "','role':'viewer'}"
#define SIGN_ON(a, b)                                                                                                    \
	"'single_sign_on':{'issuer':'https://a.example','client_id':'a','client_secret_file':'secret','groups':[" GROUP( \
		a) "," GROUP(b) "]}"
#define DOOR(addresses) "'door':{'addresses':[" addresses "]}"

/* MEMBERS are those of a JSON object, with ' for its quotes. */
static json_t *parse(const char *members)
{
	char *text = mem_printf("{%s}", members);

	for (char *at = text; (at = strchr(at, '\''));)
		*at = '"';
	json_t *json = json_loads(text, 0, NULL);
	if (!json)
		fail_msg("no JSON: %s", text);
	free(text);
	return json;
}

static void decode(const char *members, struct coordinator_conf *conf)
{
	struct problems p = {0};
	json_t *json = parse(members);

	if (schema_decode(&coordinator_conf_schema, SCHEMA_STRICT, json, conf, &p) == -1)
		fail_msg("%s: %s: %s", members, p.item[0].path, p.item[0].message);
	json_decref(json);
}

static json_t *digests_of(const char *members)
{
	struct coordinator_conf conf;

	decode(members, &conf);
	json_t *digests = settings_digests(&conf);
	coordinator_conf_clear(&conf);
	return digests;
}

/* Takes OURS and THEIRS. */
static void assert_differences(json_t *ours, json_t *theirs, const char *expected)
{
	for (int turn = 0; turn < 2; turn++) {
		json_t *keys = settings_differences(turn ? theirs : ours, turn ? ours : theirs);
		char *text = value_join(keys, " ");

		assert_string_equal(text ? text : "", expected);
		free(text);
		json_decref(keys);
	}
	json_decref(ours);
	json_decref(theirs);
}

static void files_differ_in_what_has_to_agree(void **state UNUSED)
{
	static const struct {
		const char *ours, *theirs, *keys;
	} rows[] = {
		{"", "", ""},
		{"'channels':[" CHAT "," PAGER(KEY_A) "]", "'channels':[" CHAT "]",
			"channels.pager"},
		{"'channels':[" PAGER(KEY_A) "]", "'channels':[" PAGER(KEY_B) "]",
			"channels.pager"},
		{"'channels':[" CHAT "," PAGER(KEY_A) "]", "'channels':[" PAGER(KEY_A) "," CHAT "]",
			""},
		{"'wake_after':'2m'", "", ""},
		{"'wake_after':'2m'", "'wake_after':'120s'", ""},
		{"'regional_delay':'15m'", "", ""},
		{"'regional_delay':'1m'", "", "regional_delay"},
		{"'url':'https://a.example','wake_after':'1m'", "", "url wake_after"},
		{"'heartbeats':[{'url':'https://a.example/1'}]",
			"'heartbeats':[{'url':'https://a.example/2'}]", "heartbeats"},
		{DOOR("'a:1','b:1'"), DOOR("'b:1','a:1'"), ""},
		{DOOR("'a:1','b:1'"), DOOR("'a:1'"), "door.addresses"},
		{"'without_database':'wait'", "", "without_database"},
		{"'receivers':{'allow':['10.0.0.0/8'],'ports':[8080]}", "",
			"receivers.allow receivers.ports"},
		{"'quotas':{'monitors':7}", "", "quotas"},
		{"'per_target':7,'retention_days':9,'results_gib':7", "",
			"per_target retention_days results_gib"},
		{SIGN_ON("a", "b"), "",
			"single_sign_on.issuer single_sign_on.client_id single_sign_on.groups"},
		{SIGN_ON("a", "b"), SIGN_ON("b", "a"), "single_sign_on.groups"},
		{"'cluster_address':'a:1','state_dir':'/a','log_level':'debug','store':'postgresql://q@a/q',"
		 "'door':{'listen':'[::]:1'}",
			"", ""},
	};
	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		assert_differences(
			digests_of(rows[i].ours), digests_of(rows[i].theirs), rows[i].keys);
}

static void a_key_of_a_newer_version_is_skipped(void **state UNUSED)
{
	json_t *newer = digests_of("");

	json_object_set_new(newer, "future", json_string("0123"));
	assert_differences(digests_of(""), newer, "");
}

static void warnings_name_their_coordinator(void **state UNUSED)
{
#define URL(url)             "'url':'" url "'"
#define PUBLIC               URL("https://q.example")
#define CLOCKS(ours, theirs) "'a:1':{'clock_ms':" #ours "},'b:1':{'clock_ms':" #theirs "}"
	static const struct {
		const char *conf, *standby, *profiles, *expected;
	} rows[] = {
		{PUBLIC, "b:1", CLOCKS(0, 60000), ""},
		{PUBLIC, "b:1", CLOCKS(0, 60001), "clock b:1 60;"},
		{PUBLIC, "b:1", CLOCKS(31000, -31000), "clock b:1 -62;"},
		{PUBLIC, "b:1", CLOCKS(900000, 900000), ""},
		{PUBLIC, "b:1", "'a:1':{'settings':{'url':'1'}},'b:1':{'settings':{'url':'2'}}",
			"settings b:1 0;"},
		/* The standby is of a version without profiles. */
		{PUBLIC, "b:1", "'a:1':{'clock_ms':900000,'settings':{'channels.pager':'1'}}", ""},
		{PUBLIC, NULL, CLOCKS(0, 900000), ""},
		{URL("https://a:1"), "b:1", "", "url a:1 0;"},
		{URL("https://B/quorate"), "b:1", "", "url b:1 0;"},
		{URL("https://a:1"), NULL, "", ""},
		{URL("https://a.example"), "b:1", "", ""},
		{URL("https://a:2"), "a:2", "", "url a:2 0;"},
		{URL("https://a:3"), "a:2", "", ""},
		{URL("https://[::1]:1"), "[::1]:1", "", "url [::1]:1 0;"},
		/* Two names of a load balancer. */
		{URL("https://one") "," DOOR("'one:443','two:443'"), "b:1", "", ""},
		{URL("https://a") "," DOOR("'a:443','b:443'"), "b:1", "", "url a:1 0;"},
		{PUBLIC "," DOOR("'q.example:443'"), "b:1", "", ""},
	};
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct members members = {.n = rows[i].standby ? 2 : 1,
			.one = {{.run = {.address = "a:1"}, .works = true}}};
		struct coordinator_conf conf;
		json_t *profiles = parse(rows[i].profiles), *one;
		char *found = mem_strdup("");
		size_t k;

		decode(rows[i].conf, &conf);
		mem_set(&conf.cluster_address, "a:1");
		snprintf(members.one[1].run.address, RUNS_ADDRESS_SIZE, "%s",
			rows[i].standby ? rows[i].standby : "");
		json_t *list = failover_warnings_find(&conf, &members, profiles);
		json_array_foreach (list, k, one)
			mem_append(&found, "%s %s %d;", member_text(one, "kind"),
				member_text(one, "address"), (int)member_int(one, "ahead_s"));
		if (strcmp(found, rows[i].expected) != 0)
			fail_msg("row %zu: \"%s\" instead of \"%s\"", i, found, rows[i].expected);
		free(found);
		json_decref(list);
		json_decref(profiles);
		coordinator_conf_clear(&conf);
	}
}

/* The configuration of an OpenID provider reads this file. */
int secret_load(const char *path UNUSED, char *secret, size_t size_bytes, char *why UNUSED,
	size_t why_size_bytes UNUSED)
{
	snprintf(secret, size_bytes, "secret");
	return 0;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(files_differ_in_what_has_to_agree),
		cmocka_unit_test(a_key_of_a_newer_version_is_skipped),
		cmocka_unit_test(warnings_name_their_coordinator),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
