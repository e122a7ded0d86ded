// SPDX-License-Identifier: MIT
#include "tests/whole/last_mile/setting.h"

#include "proto/base/mem.h"
#include "tests/whole/client.h"
#include "tests/whole/recipients.h"
#include "tests/whole/twin.h"

#include <stdlib.h>

static_assert(HANDOVER_S == 25 * 60, "the rotas hand over at 10:25");

// clang-format off
#define PERSON(name, index) \
	"{'name': '" name "', 'email': '" name "@example.com', 'sms': '" NUMBER_PREFIX index "', 'phone': '" NUMBER_PREFIX index "'}"
#define ROTA(name, members) "{'name': '" name "', 'members': [" members "], 'from': '2026-01-04', 'turn': '1d', 'at': '10:25'}"

/* JSON with single quotes. */
static const char objects[] =
	"{'senders': [{'name': 'email', 'server': 'mail.example.net', 'from': 'quorate@example.com'},"
	"  {'name': 'twilio', 'account': 'AC" TWILIO_TOKEN "', 'token': {'secret': 'twilio'},"
	"   'from': '+15555550199', 'callback_url': '" DOOR_URL "', 'api_url': '" RECIPIENTS_URL "twilio'}],"
	" 'people': [" PERSON("yuki", "0") ", " PERSON("ken", "1") "],"
	" 'channels': [{'name': 'chat', 'slack': {'secret': 'chat'}},"
	"  {'name': 'pager', 'pagerduty': {'secret': 'pager'}, 'incidents': 'per_alert', 'events_url': '" RECIPIENTS_URL "pager'}],"
	" 'rotas': [" ROTA("oncall", "'yuki', 'ken'") ", " ROTA("backup", "'ken', 'yuki'") "]}";
// clang-format on

static void set_secret(const char *name, const char *value)
{
	json_decref(
		client_call(json_pack("{s:s}", "value", value), "PUT /api/v1/secrets/%s", name));
}

static json_t *read_objects(void)
{
	char *text = mem_strdup(objects);

	for (char *c = text; *c; c++)
		*c = *c == '\'' ? '"' : *c;
	json_t *out = json_loads(text, 0, NULL);
	ensure(out);
	free(text);
	return out;
}

/* A single monitor is checked often, so that a short history can time an action within the first call. */
static json_t *monitors(const struct world *w)
{
	json_t *out = json_array();

	for (int m = 0; m < MONITORS; m++)
		if (world_has(w, m))
			json_array_append_new(out,
				json_pack("{s:s, s:s*, s:o, s:s*, s:{s:{s:i}}}", "name",
					monitor_names[m], "organization",
					last_mile_is_customers(w, m) ? CUSTOMER : NULL, "http",
					json_sprintf("https://%s.example.com/", monitor_names[m]),
					"interval", w->with[WITH_ONE_MONITOR] ? "20s" : NULL,
					"alert", "flapping", "changes", 0));
	if (w->given[GIVEN_INTERVAL_S] != INTERVAL_S)
		json_object_set_new(json_array_get(out, WIKI), "interval",
			json_sprintf("%ds", w->given[GIVEN_INTERVAL_S]));
	return out;
}

static json_t *route(const struct world *w, json_t *out)
{
	if (w->with[WITH_PROVIDER])
		json_object_set_new(out, "organizations", json_pack("[s]", "all"));
	return out;
}

static json_t *routes(const struct world *w)
{
	json_t *people = json_pack("{s:s, s:[s, s], s:[{s:o, s:[s]}]}", "name", "people", "to",
		       "chat", "oncall", "then", "after", json_sprintf("%ds", STEP_S), "to",
		       "backup"),
	       *pager = json_pack("{s:s, s:[s, s], s:[s]}", "name", "pager", "kinds", "down",
		       "regional", "to", "pager");

	return json_pack("[o, o]", route(w, people), route(w, pager));
}

void last_mile_install(const struct world *w)
{
	json_t *file = read_objects();

	set_secret("twilio", TWILIO_TOKEN);
	set_secret("chat", RECIPIENTS_URL "chat/alerts");
	set_secret("pager", twin_pager_secret());
	json_object_set_new(file, "monitors", monitors(w));
	json_object_set_new(file, "routes", routes(w));
	if (w->with[WITH_CUSTOMER]) {
		set_secret(CUSTOMER "%2Fchat", RECIPIENTS_URL CUSTOMER "/alerts");
		json_array_append_new(json_object_get(file, "channels"),
			json_pack("{s:s, s:s, s:{s:s}}", "name", "own", "organization", CUSTOMER,
				"slack", "secret", CUSTOMER "/chat"));
	}
	json_t *response = client_call(twin_convert(file), "POST /api/v1/apply");
	ensure(response);
	json_decref(response);
}
