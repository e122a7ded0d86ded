// SPDX-License-Identifier: MIT
/* Which channels of an organization are notified when others of them fail. */
#include "tests/unit/registry_kit.h"

#include "coordinator/alerts/fallback.h"
#include "coordinator/alerts/routing.h"
#include "proto/base/mem.h"

#define NOW_WALL_MS INT64_C(1767700800000) /* 2026-01-06T12:00Z */

#define WARNINGS "{\"name\": \"w\", \"severities\": \"warning\", \"to\": \"chat\"}"
#define OUTAGES(to, more)                                                                          \
	"{\"name\": \"o\", \"severities\": \"critical\", \"to\": \"" to "\"" more "}"
#define THEN_BOSS ", \"then\": [{\"after\": \"1h\", \"to\": \"boss\"}]"

static bool is_usable(void *failing, const char *channel)
{
	return !strstr(failing, strchr(channel, '/') + 1);
}

static void the_nearest_recipients_are_notified(void **state UNUSED)
{
	static const struct {
		const char *routes;
		char failing[32];
		bool critical;
		const char *expected;
	} table[] = {
		{"", "chat", false, "[\"o/boss\",\"o/ken\",\"o/yuki\"]"},
		{WARNINGS "," OUTAGES("oncall", THEN_BOSS), "chat", false, "[]"},
		{WARNINGS "," OUTAGES("oncall", THEN_BOSS), "boss", false, "[\"o/chat\"]"},
		{"{\"name\": \"d\", \"default\": true, \"after\": \"5m\", \"to\": \"oncall\"" THEN_BOSS
		 "}",
			"chat", false, "[\"o/yuki\"]"},
		{"{\"name\": \"n\", \"every\": \"day\", \"at\": \"22:00\", \"for\": \"8h\", \"to\": \"ken\"}",
			"chat", false, "[]"},
		{"{\"name\": \"k\", \"kinds\": \"down\", \"to\": \"ken\"}", "chat", false, "[]"},
		{"{\"name\": \"a\", \"to\": \"chat\"}," OUTAGES("oncall", THEN_BOSS), "chat", true,
			"[\"o/yuki\"]"},
		{WARNINGS "," OUTAGES("oncall", THEN_BOSS), "yuki", true, "[\"o/boss\"]"},
		{OUTAGES("chat", ""), "chat", true, "[\"o/yuki\"]"},
		{OUTAGES("oncall", ""), "yuki chat", true, "[\"o/boss\",\"o/ken\"]"},
		{OUTAGES("oncall", ""), "yuki chat boss ken", true, "[]"},
	};
	static const struct planner_alert down = {
		.kind = ALERT_DOWN, .severity = SEVERITY_CRITICAL};

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		char *text = mem_printf(
			"{\"channels\": [{\"name\": \"chat\"}, {\"name\": \"yuki\"}, {\"name\": \"ken\"}, "
			"{\"name\": \"boss\"}], \"rotas\": [{\"name\": \"oncall\", \"members\": "
			"[\"yuki\", \"ken\"], \"from\": \"2026-01-05\"}], \"routes\": [%s]}",
			table[i].routes);
		json_t *in = json(text);
		struct problems p = {0};
		struct receivers rc = {0};
		if (schema_decode(&receivers_schema, SCHEMA_STRICT, in, &rc, &p) == -1)
			fail_msg("%s: %s", p.item[0].path, p.item[0].message);
		struct planner_routing *routing =
			routing_new(NULL, "o", &rc, ROUTING_NO_DELAYS, NOW_WALL_MS);
		json_t *found = fallback_recipients(routing, table[i].critical ? &down : NULL,
			is_usable, (void *)(uintptr_t)table[i].failing, NOW_WALL_MS);
		char *names = json_dumps(found, JSON_COMPACT);
		if (strcmp(names, table[i].expected) != 0)
			fail_msg("row %zu: %s", i, names);
		free(names);
		json_decref(found);
		routing_free(routing);
		schema_clear(&receivers_schema, &rc);
		json_decref(in);
		free(text);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(the_nearest_recipients_are_notified)};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
