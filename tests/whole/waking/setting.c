// SPDX-License-Identifier: MIT
/* Monitors with a limit for their response time, a chat that gets every alert, and PagerDuty as in the examples of the manual. */
#include "tests/whole/waking/guarantees.h"

#include "tests/whole/recipients.h"

static json_t *list_if(bool wanted, const char *item)
{
	return wanted ? json_pack("[s]", item) : NULL;
}

static json_t *routes(const struct world *w)
{
	const char *push = w->with[WITH_PUSH] ? channel_names[TO_BOSS] : NULL;

	if (w->with[WITH_STEPS])
		return json_pack("[{s:s, s:[s, s], s:[{s:s, s:[s]}]}]", "name", "escalation", "to",
			"chat", "pager", "then", "after", "5m", "to", channel_names[TO_BOSS]);
	if (w->with[WITH_BANS_TO_CHAT])
		return json_pack("[{s:s, s:[s], s:[s]}, {s:s, s:b, s:[s, s, s*]}]", "name", "bans",
			"reasons", "blocked", "to", "chat", "name", "rest", "default", true, "to",
			"chat", "pager", push);
	return json_pack("[{s:s, s:[s]}, {s:s, s:o*, s:[s, s*]}]", "name", "all", "to", "chat",
		"name", "pages", "severities", list_if(w->with[WITH_ONLY_CRITICAL], "critical"),
		"to", "pager", push);
}

static json_t *monitor(const struct world *w, int m)
{
	json_t *out =
		json_pack("{s:s, s:o, s:o, s:{s:{s:s, s:s}}}", "name", monitor_names[m], "http",
			json_sprintf("https://%s.example.com/%d", monitor_names[m],
				w->set.monitor[m].edits),
			"interval", json_sprintf("%ds", w->given[GIVEN_INTERVAL_S]), "expect",
			"response_time", "warning", "1s", "critical", "5s");

	if (w->with[WITH_REMINDERS])
		json_object_set_new(
			out, "alert", json_pack("{s:o}", "remind", json_sprintf("%ds", REMIND_S)));
	if (w->set.option[OPTION_PARENT] && m == SHOP)
		json_object_set_new(out, "parents", json_pack("[s]", monitor_names[SWITCH]));
	return out;
}

static json_t *channel(enum addressee to, const char *type)
{
	return json_pack(
		"{s:s, s:{s:s}}", "name", channel_names[to], type, "secret", channel_names[to]);
}

json_t *guarantees_file(const struct world *w)
{
	json_t *monitors = json_array(), *pager = channel(TO_PAGER, "pagerduty");

	for (int m = 0; m < MONITORS; m++)
		if (world_has(w, m))
			json_array_append_new(monitors, monitor(w, m));
	json_object_update_new(
		pager, json_pack("{s:s, s:o*, s:s*}", "events_url", RECIPIENTS_URL "pager", "kinds",
			       list_if(w->with[WITH_ONLY_DOWN], "down"), "incidents",
			       w->with[WITH_PER_CAUSE] ? "per_cause" : "per_alert"));
	return json_pack("{s:o, s:[o, o, o*], s:o}", "monitors", monitors, "channels",
		channel(TO_CHAT, "slack"), pager,
		w->with[WITH_PUSH] ? channel(TO_BOSS, "ntfy") : NULL, "routes", routes(w));
}
