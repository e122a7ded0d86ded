// SPDX-License-Identifier: MIT
/* One monitor with default settings, a chat that gets every alert, and PagerDuty as in the examples of the manual. */
#include "tests/whole/waking/guarantees.h"

#include "tests/whole/recipients.h"

static json_t *list_if(bool wanted, const char *item)
{
	return wanted ? json_pack("[s]", item) : NULL;
}

static json_t *routes(const struct world *w)
{
	if (w->with[WITH_BANS_TO_CHAT])
		return json_pack("[{s:s, s:[s], s:[s]}, {s:s, s:b, s:[s, s]}]", "name", "bans",
			"reasons", "blocked", "to", "chat", "name", "rest", "default", true, "to",
			"chat", "pager");
	return json_pack("[{s:s, s:[s]}, {s:s, s:o*, s:[s]}]", "name", "all", "to", "chat", "name",
		"pages", "severities", list_if(w->with[WITH_ONLY_CRITICAL], "critical"), "to",
		"pager");
}

json_t *guarantees_file(const struct world *w)
{
	json_t *shop = json_pack("{s:s, s:o, s:o}", "name", monitor_names[SHOP], "http",
		json_sprintf("https://shop.example.com/%d", w->set.monitor[SHOP].edits), "interval",
		json_sprintf("%ds", w->given[GIVEN_INTERVAL_S]));
	json_t *chat = json_pack("{s:s, s:{s:s}}", "name", "chat", "slack", "secret", "chat");
	json_t *pager = json_pack("{s:s, s:{s:s}, s:s, s:o*}", "name", "pager", "pagerduty",
		"secret", "pager", "events_url", RECIPIENTS_URL "pager", "kinds",
		list_if(w->with[WITH_ONLY_DOWN], "down"));

	return json_pack("{s:[o], s:[o, o], s:o}", "monitors", shop, "channels", chat, pager,
		"routes", routes(w));
}
