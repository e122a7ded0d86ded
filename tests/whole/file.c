// SPDX-License-Identifier: MIT
#include "tests/whole/file.h"

#include "proto/base/mem.h"
#include "tests/whole/recipients.h"

static json_t *seconds(int n)
{
	return json_sprintf("%ds", n);
}

static json_t *time_of_day(int at_s)
{
	int minute = (int)((world_origin_wall_ms() / 60000 + at_s / 60) % 1440);

	return json_sprintf("%02d:%02d", minute / 60, minute % 60);
}

/* ---- monitors */

static json_t *monitor_name(const struct world *w, int m)
{
	char name[NAME_SIZE];

	return json_string(world_name(name, monitor_names[m], w->set.monitor[m].renames));
}

static json_t *alert_options(const bool *option)
{
	return json_pack("{s:o*, s:o*, s:o*, s:o*}", "remind",
		option[OPTION_REMIND] ? seconds(REMIND_S) : NULL, "after",
		option[OPTION_AFTER] ? seconds(AFTER_S) : NULL, "recovered_after",
		option[OPTION_RECOVERED_AFTER] ? seconds(RECOVERED_AFTER_S) : NULL, "flapping",
		option[OPTION_FLAPPING] ? json_pack("{s:i, s:s}", "changes", 3, "window", "30m")
					: NULL);
}

static json_t *thresholds(const char *warning, const char *critical)
{
	return json_pack("{s:s, s:s}", "warning", warning, "critical", critical);
}

static void add_http(const struct world *w, int m, json_t *out)
{
	json_object_set_new(out, "http",
		json_sprintf(
			"https://%s.example.com/%d", monitor_names[m], w->set.monitor[m].edits));
	json_object_set_new(out, "request", json_pack("{s:s}", "addresses", "all"));
	json_object_set_new(out, "expect",
		json_pack("{s:o, s:{s:s, s:{s:i, s:i}}, s:{s:s}}", "response_time",
			thresholds("1s", "5s"), "value", "json", "/used", "above", "warning", 80,
			"critical", 90, "same", "json", "/version"));
	json_object_update_new(json_object_get(out, "alert"),
		json_pack("{s:o, s:b, s:{s:s, s:s}}", "differs_after", seconds(DIFFERS_AFTER_S),
			"changed", true, "forecast", "within", "14d", "value", "month"));
}

static void add_ping(const struct world *w, int m, json_t *out)
{
	json_object_set_new(out, "ping",
		json_sprintf("%s.%d.example.com", monitor_names[m], w->set.monitor[m].edits));
	json_object_set_new(out, "expect", json_pack("{s:o}", "loss", thresholds("20%", "60%")));
}

static json_t *monitor(const struct world *w, int m)
{
	json_t *out = json_pack("{s:o, s:s, s:s, s:o}", "name", monitor_name(w, m), "external_id",
		monitor_names[m], "service", world_in_shop_service(w, m) ? "shop" : "office",
		"alert", alert_options(w->set.option));

	if (m == SHOP && w->set.option[OPTION_PARENT])
		json_object_set_new(out, "parents", json_pack("[o]", monitor_name(w, SWITCH)));
	if (world_is(w, m, WITH_JOB)) {
		json_object_update_new(out, json_pack("{s:o, s:{s:s}}", "heartbeat",
						    seconds(INTERVAL_S), "expect", "grace", "30s"));
		return out;
	}
	(world_is(w, m, WITH_PING) ? add_ping : add_http)(w, m, out);
	json_object_set_new(out, "interval", seconds(INTERVAL_S - w->set.monitor[m].retimed));
	if (w->set.option[OPTION_FAILURES]) {
		json_t *failures = thresholds("5%", "25%");
		json_object_set_new(failures, "window", seconds(FAILURES_WINDOW_S));
		json_object_set_new(json_object_get(out, "expect"), "failures", failures);
	}
	return out;
}

/* ---- channels and routes */

static json_t *recipients(const struct world *w, unsigned to)
{
	json_t *out = json_array();
	char name[NAME_SIZE];

	for (int i = 0; i < RECIPIENTS; i++)
		if (to & BIT(i))
			json_array_append_new(
				out, json_string(world_name(name, recipient_names[i],
					     i < CHANNELS ? w->set.channel_renames[i] : 0)));
	return out;
}

static json_t *channel(const struct world *w, int c)
{
	const char *type = c == TO_PAGER  ? "pagerduty"
			   : c == TO_BOSS ? "ntfy"
			   : c == TO_CHAT ? "slack"
					  : "webhook";
	int renames = w->set.channel_renames[c];
	char name[NAME_SIZE];
	json_t *out = json_pack("{s:s, s:{s:s}}", "name",
		world_name(name, channel_names[c], renames), type, "secret", channel_names[c]);

	if (renames > 0)
		json_object_set_new(out, "formerly",
			json_pack("[s]", world_name(name, channel_names[c], renames - 1)));
	if (c == TO_BOSS)
		json_object_update_new(out, json_pack("{s:s, s:s}", "digest", "0s", "text",
						    "Subject: {{subject}}\n{{text}}"));
	if (c == TO_PAGER)
		json_object_update_new(
			out, json_pack("{s:[s], s:s, s:s}", "kinds", "down", "incidents",
				     "per_alert", "events_url", RECIPIENTS_URL "pager"));
	return out;
}

static json_t *route(const struct world *w, int r)
{
	const struct route_form *f = &route_forms[r];
	json_t *then = json_array();
	json_t *out = json_pack("{s:s, s:b, s:b, s:b, s:o, s:o, s:o}", "name", route_names[r],
		"default", f->fallback, "recoveries", !f->no_recoveries, "reminders",
		!f->no_reminders, "after", seconds(f->step[0].delay_s), "to",
		recipients(w, f->step[0].to), "then", then);

	for (int i = 1; i < STEPS_MAX && f->step[i].to; i++)
		json_array_append_new(
			then, json_pack("{s:o, s:o}", "after",
				      seconds(f->step[i].delay_s - f->step[i - 1].delay_s), "to",
				      recipients(w, f->step[i].to)));
	if (f->only_critical)
		json_object_set_new(out, "severities", json_pack("[s]", "critical"));
	if (f->only_down)
		json_object_set_new(out, "kinds", json_pack("[s]", "down"));
	if (f->only_shop)
		json_object_set_new(out, "services", json_pack("[s]", "shop"));
	if (f->only_night)
		json_object_update_new(out, json_pack("{s:s, s:o, s:o}", "every", "day", "at",
						    time_of_day(NIGHT_FROM_S), "for",
						    seconds(NIGHT_TO_S - NIGHT_FROM_S)));
	return out;
}

json_t *file_of(const struct world *w)
{
	json_t *monitors = json_array(), *components = json_array(), *channels = json_array(),
	       *routes = json_array(), *objectives = json_array();
	unsigned members = BIT(TO_YUKI) | BIT(TO_KEN);

	for (int m = 0; m < MONITORS; m++) {
		if (!world_has(w, m))
			continue;
		json_array_append_new(monitors, monitor(w, m));
		json_array_append_new(
			components, json_pack("{s:s, s:[o]}", "name", monitor_names[m], "monitors",
					    monitor_name(w, m)));
	}
	for (int c = 0; channel_names[c]; c++)
		json_array_append_new(channels, channel(w, c));
	for (int r = 0; r < ROUTES; r++)
		if (w->set.route[r])
			json_array_append_new(routes, route(w, r));
	if (w->set.option[OPTION_SLO])
		json_array_append_new(
			objectives, json_pack("{s:s, s:[o], s:s}", "name", subject_names[SLO],
					    "monitors", monitor_name(w, SHOP), "target", "99.9%"));
	json_t *out = json_pack("{s:s, s:b, s:o, s:o, s:o, s:o}", "source", "file", "prune", true,
		"monitors", monitors, "channels", channels, "routes", routes, "objectives",
		objectives);
	json_object_set_new(out, "groups",
		json_pack("[{s:s, s:o}]", "name", "team", "members", recipients(w, members)));
	json_object_set_new(out, "rotas",
		json_pack("[{s:s, s:o, s:s, s:s, s:o}]", "name", "oncall", "members",
			recipients(w, members), "from",
			w->with[WITH_MONTH_END] ? "2026-01-30" : "2026-01-04", "turn", "1d", "at",
			time_of_day(HANDOVER_S)));
	json_object_set_new(out, "status_pages",
		json_pack("[{s:s, s:o}]", "name", "page", "components", components));
	return out;
}
