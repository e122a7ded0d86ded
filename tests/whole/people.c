// SPDX-License-Identifier: MIT
#include "tests/whole/people.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "tests/whole/client.h"
#include "tests/whole/file.h"
#include "tests/whole/incidents/incidents.h"
#include "tests/whole/last_mile/setting.h"
#include "tests/whole/recipients.h"
#include "tests/whole/twin.h"
#include "tests/whole/waking/guarantees.h"

#include <string.h>

#define V1 "/api/v1"

/* The response is not needed, only whether there was no conflict. */
static json_t *succeeded(json_t *response)
{
	json_decref(response);
	return response ? json_true() : NULL;
}

static json_t *apply(const struct world *w)
{
	ensure(succeeded(client_call(
		twin_convert(w->with[WITH_GUARANTEES] ? guarantees_file(w) : file_of(w)),
		"POST " V1 "/apply")));
	return json_true();
}

void people_install(const struct world *w, char (*tokens)[PROBES_TOKEN_SIZE])
{
	for (int p = 0; p < w->given[GIVEN_PROBES]; p++) {
		const char *name = seat_names[p];
		bool shares = w->with[WITH_SHARED] && p < world_seats(w, EXTENT_MOST);
		json_decref(client_call(json_pack("{s:s}", "name", name), "POST " V1 "/regions"));
		json_t *probe = client_call(json_pack("{s:s, s:s, s:s*}", "name", name, "region",
						    name, "provider", shares ? "bigcloud" : NULL),
			"POST " V1 "/probes");
		snprintf(tokens[p], PROBES_TOKEN_SIZE, "%s", value_text(probe, "token", ""));
		json_decref(probe);
	}
	if (w->with[WITH_PEOPLE]) {
		last_mile_install(w);
		return;
	}
	for (int c = 0; channel_names[c]; c++)
		json_decref(
			client_call(json_pack("{s:o}", "value",
					    c == TO_PAGER ? json_string(twin_pager_secret())
							  : json_sprintf(RECIPIENTS_URL "%s/alerts",
								    channel_names[c])),
				"PUT " V1 "/secrets/%s", channel_names[c]));
	apply(w);
	if (w->with[WITH_INCIDENTS])
		pagers_configure(w);
}

void people_run_job(const struct world *w)
{
	static char path[256];

	if (w->site[SHOP] == SITE_REFUSES)
		return;
	if (!path[0]) {
		json_t *job =
			client_call(NULL, "GET " V1 "/monitors/%s/heartbeat", monitor_names[SHOP]);
		snprintf(path, sizeof(path), "%s",
			strstr(value_text(job, "address", "/beat/"), "/beat/"));
		json_decref(job);
	}
	json_decref(client_call(NULL, "GET %s%s", path, w->site[SHOP] == SITE_UP ? "" : "/fail"));
}

/* ---- alerts */

static bool is_about(const json_t *alert, int subject)
{
	if (subject == FLEET)
		return strcmp(value_text(alert, "kind", ""), kind_names[KIND_PROBE]) == 0;
	const char *name =
		value_text(alert, subject == SLO ? "objective.name" : "monitor.name", "");

	return world_find(subject_names, name) == subject;
}

/* Acts on the newest alert about the subject of A that is in STATE. */
static json_t *act_on_alert(const struct action *a, const char *state)
{
	json_t *list = client_call(NULL, "GET " V1 "/alerts?state=%s",
		       strcmp(state, "closed") == 0 ? "closed" : "open"),
	       *alert, *out = NULL;
	size_t i;

	json_array_foreach (json_object_get(list, "items"), i, alert) {
		if (!is_about(alert, a->object) ||
			strcmp(value_text(alert, "state", ""), state) != 0)
			continue;
		json_t *note =
			json_pack("{s:s*}", "comment", a->verb == DO_COMMENT ? "on it" : NULL);
		if (succeeded(client_call(note, "POST " V1 "/alerts/%s/%s",
			    value_text(alert, "case", ""), verb_forms[a->verb].name)))
			out = json_incref(alert);
		break;
	}
	json_decref(list);
	return out;
}

static json_t *acknowledge_all(const struct action *a)
{
	int n = 0;

	while (n < KINDS && succeeded(act_on_alert(a, "open")))
		n++;
	return n > 0 ? json_true() : NULL;
}

/* ---- mutes and maintenance windows; their reason is the first name of the monitor */

static json_t *silence(const struct action *a, const char *name)
{
	char now[TIME_TEXT_SIZE];
	json_t *body = json_pack("{s:[s], s:o, s:s, s:s*}", "monitors", name, "for",
		json_sprintf("%ds", a->value), "reason", monitor_names[a->object], "from",
		a->verb == DO_WINDOW ? time_format(clock_wall_ms(), now) : NULL);

	return succeeded(client_call(
		body, "POST " V1 "/%s", a->verb == DO_WINDOW ? "maintenances" : "mutes"));
}

static json_t *end_silence(const struct action *a)
{
	bool mute = a->verb == DO_UNMUTE;
	json_t *list = client_call(NULL, "GET " V1 "/%s", mute ? "mutes" : "maintenances"), *one;
	size_t i;

	json_array_foreach (json_object_get(list, "items"), i, one) {
		const char *id = value_text(one, "id", "");
		if (strcmp(value_text(one, "reason", ""), monitor_names[a->object]) != 0)
			continue;
		json_decref(mute ? client_call(NULL, "DELETE " V1 "/mutes/%s", id)
				 : client_call(NULL, "POST " V1 "/maintenances/%s/end", id));
	}
	json_decref(list);
	return json_true();
}

static json_t *take_over(const struct world *w, const struct action *a)
{
	int who = a->object ? TO_KEN : TO_YUKI;
	char name[NAME_SIZE];

	if (a->at_s < w->set.substitute_until_s)
		return NULL;
	world_name(name, channel_names[who], w->set.channel_renames[who]);
	return succeeded(client_call(
		json_pack("{s:s, s:o}", "who", name, "for", json_sprintf("%ds", a->value)),
		"POST " V1 "/rotas/oncall/exceptions"));
}

/* ---- what the coordinator shows */

static json_t *seconds_in(const json_t *report, const json_t *explanation)
{
	const json_t *row;
	size_t i;

	json_array_foreach (json_object_get(report, "items"), i, row)
		if (strcmp(value_text(row, "monitor_id", ""),
			    value_text(explanation, "monitor.id", "")) == 0)
			return json_object_get(row, "seconds");
	return NULL;
}

static json_t *look_at_monitor(
	const char *name, const json_t *component, const json_t *report, const json_t *january)
{
	json_t *explanation = client_call(NULL, "GET " V1 "/monitors/%s/explain", name),
	       *ledger = client_call(
		       NULL, "GET " V1 "/monitors/%s/ledger?from=2026-01-01T00:00:00Z", name);
	const json_t *days = json_object_get(component, "days");
	json_t *out = json_pack("{s:O, s:O, s:O?, s:O, s:O?, s:O?}", "explain",
		json_object_get(explanation, "state"), "page", json_object_get(component, "state"),
		"today", json_array_get(days, json_array_size(days) - 1), "ledger",
		json_object_get(ledger, "items"), "report", seconds_in(report, explanation),
		"january", seconds_in(january, explanation));

	ensure(out);
	json_decref(explanation);
	json_decref(ledger);
	return out;
}

/* An array with an item for each monitor, and then one for the objective. Those that do not exist are null. */
static json_t *look(const struct world *w)
{
	json_t *about = client_call(NULL, "GET " V1 "/status-pages/page"),
	       *page = client_call(
		       NULL, "GET %sstatus.json", strstr(value_text(about, "url", "/s/"), "/s/")),
	       *report = client_call(NULL, "GET " V1 "/reports/availability"),
	       *january = client_call(NULL, "GET " V1 "/reports/availability?month=2026-01"),
	       *out = json_array();
	char name[NAME_SIZE];
	size_t shown = 0;

	for (int m = 0; m < MONITORS; m++)
		json_array_append_new(
			out, !world_has(w, m)
				     ? json_null()
				     : look_at_monitor(world_name(name, monitor_names[m],
							       w->set.monitor[m].renames),
					       json_array_get(json_object_get(page, "components"),
						       shown++),
					       report, january));
	json_array_append_new(
		out, w->set.option[OPTION_SLO]
			     ? client_call(NULL, "GET " V1 "/objectives/%s", subject_names[SLO])
			     : json_null());
	json_decref(about);
	json_decref(page);
	json_decref(report);
	json_decref(january);
	return out;
}

json_t *people_act(const struct world *w, const struct action *a)
{
	struct world after = *w;
	char name[NAME_SIZE] = "";

	if (verb_forms[a->verb].object.names == monitor_names)
		world_name(name, monitor_names[a->object], w->set.monitor[a->object].renames);
	if (a->verb == DO_ACK && a->object == WIKI && w->with[WITH_CUSTOMER_ACKS]) {
		json_decref(client_call_as(CUSTOMER,
			json_pack("{s:[s]}", "monitors", monitor_names[WIKI]),
			"POST " V1 "/alerts/ack"));
		return NULL;
	}
	switch (a->verb) {
	case DO_ACK:
		return w->with[WITH_GUARANTEES] ? acknowledge_all(a) : act_on_alert(a, "open");
	case DO_CLOSE:
	case DO_COMMENT:
		return act_on_alert(a, "open");
	case DO_REOPEN:
		return act_on_alert(a, "closed");
	case DO_MUTE:
	case DO_WINDOW:
		return silence(a, name);
	case DO_UNMUTE:
	case DO_END_WINDOW:
		return end_silence(a);
	case DO_PAUSE:
	case DO_RESUME:
		return succeeded(client_call(a->verb == DO_PAUSE ? json_object() : NULL,
			"POST " V1 "/monitors/%s/%s", name, verb_forms[a->verb].name));
	case DO_TAKE:
		return take_over(w, a);
	case DO_LOOK:
		return look(w);
	case DO_PAGER:
		world_apply(&after, a);
		pagers_configure(&after);
		return json_true();
	default:
		world_apply(&after, a);
		return apply(&after);
	}
}
