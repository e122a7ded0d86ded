// SPDX-License-Identifier: MIT
/*
 * The parameters of requests. Which ones a route has is in its row; here is what each of them means
 * and accepts.
 */
#include "coordinator/api/openapi/openapi.h"

#include "proto/base/version.h"

#include <string.h>

// clang-format off
/* NAME: "state"; "listAlerts.state" is the parameter of this operation only, and stands first. */
static const struct openapi_member parameters[] = {
	/* in the path */
	{"monitor", "text", "Its id, external_id or name; ORGANIZATION/NAME, with the slash as %2F, where several have this name."},
	{"alert", "text", "Its id, or its case, such as K7F-2QX."},
	{"maintenance", "text", "Its id."},
	{"mute", "text", "Its id."},
	{"enrolment_key", "text", "Its name or id."},
	{"shared_graph", "id", "Its id."},
	{"graph_secret", "text", "The last part of the URL of a shared graph."},
	{"session", "text", "Its id."},
	{"invitation", "text", "Its id."},
	{"exclusion", "text", "Its id."},
	{"seal", "text", "Its month, ORGANIZATION/MONTH, or its id."},
	{"setObjective.objective", "text", "NAME, or ORGANIZATION/NAME with the slash as %2F."},
	{"objective", "text", "Its id or name; ORGANIZATION/NAME, with the slash as %2F, where several have this name."},
	{"page", "text", "The name of the status page."},
	{"subscriber", "id", "Its id."},
	{"preview", "id", "Its id."},
	{"subscription", "text", "The secret in the link of an email."},
	{"notice", "id", "Its id."},
	{"address", "text", "The name of the status page; of a private one with its secret part."},
	{"getStatusFile.file", "text", "feed.atom, status.json, badge.svg, a file from listBadges, index.html, history.html, history-N.html or incident-ID.html."},
	{"getStatusFiles.part", "integer", "Each part has up to 100 files of incidents and their history; the default is 1. A part with fewer is the last."},
	{"person", "text", "The name that keys, contacts and comments give the person."},
	{"region", "text", "The name of the region."},
	{"reference", "text", "The x-refers-to of the field, such as recipient. A color has no choices."},
	{"listChoices.organization", "text", "The organization of the object that has the field."},
	{"listChoices.for", "text", "The stored monitor or group that has the field, which cannot depend on or contain itself."},
	{"listChoices.search", "text", "Words that a choice contains. Matches in the name come before those in the note."},
	{"probe", "text", "The name of the probe."},
	{"secret", "text", "Its name; a slash in it is written as %2F."},
	{"file", "text", "The name that the page gives it."},
	{"view", "text", "The name of a page of the dashboard."},
	{"item", "text", "The name or id of the object that the page shows."},
	{"beat", "text", "The secret of the heartbeat."},
	{"event", "text", "start, fail, log (only output), or the exit status: 0 to 255, where 0 is a success."},
	/* in the query, of one operation only */
	{"endMaintenance.maintenance", "text", "Its id, or the monitor that it is about alone, by id, external_id or name."},
	{"beginSignOn.next", "text", "The path of the dashboard that opens after the login."},
	{"beginSignOn.moved", "text", "Set by the redirect to the coordinator's own URL."},
	{"deleteKey.key", "id", "Its id."},
	{"listFigures.ids", "text", "Only these monitors: at most 100 ids, separated by commas."},
	{"listFigures.regions", "boolean", "Adds regions."},
	{"listLatestChecks.ids", "text", "At most 100 ids of monitors, separated by commas."},
	{"getMonitorRegions.from", "time", "The default is a day before to. The period has at most 366d."},
	{"getMonitorRegions.to", "time", "The default is now."},
	{"listRegionalOutages.from", "time", "The default is a day before to. The period has at most 92d."},
	{"listRegionalOutages.to", "time", "The default is now."},
	{"listFigures.ledger", "boolean", "Adds hours, down_seconds and available."},
	{"listNoticeDrafts.cause", "boolean", "Also for the other monitors that are down for the same cause."},
	{"listAlerts.state", "alert_choice", "Open alerts include those that are acknowledged."},
	{"listAlerts.digest", "id", "Only alerts that one digest is about: the id in its link."},
	{"listAlerts.monitor", "text", "Only alerts of this monitor: id, external_id or name."},
	{"getOrganization.organization", "text", "The name of the organization."},
	{"setOrganization.organization", "text", "The name of the organization."},
	{"deleteOrganization.organization", "text", "The name of the organization."},
	{"listOrganizations.removed", "boolean", "Lists the removed organizations whose history is stored instead."},
	{"deleteOrganization.purge", "boolean",
		"Also deletes its history, in the background. The organization may be removed already."},
	{"defaults", "text",
		"Has no effect. Programs of version 0.11.0 send it."},
	{"getHeartbeat.script", "boolean", "Also returns the shell script that runs the job and reports its outcome."},
	{"altered", "boolean", "Lists the monitors whose check is new or changed, for awaitFirstResults. Unlike with wait, the change is confirmed first."},
	{"wait", "boolean", "Waits for the first results of the checks that the change creates or alters, at most 30 seconds, and returns them as first_results."},
	{"deleteStatusPage.force", "boolean", "Also deletes its incidents and subscribers."},
	{"exportObjects.omissions", "boolean", "Also lists what a file cannot carry to another coordinator."},
	{"getReceivers.organization", "text", "The name of the organization."},
	{"setReceivers.organization", "text", "The name of the organization."},
	{"listConsequences.time_zone", "text", "The IANA time zone that the organization would have; the default is its present one."},
	{"explainReceivers.kind", "alert_kind", "Of the alert; the default is down."},
	{"listChanges.organization", "text", "Only changes of objects of this organization."},
	{"listChanges.monitor", "text", "Only changes of this monitor: id, external_id or name; of a removed one, its id."},
	{"listOutages.from", "time", "Only from this time on."},
	{"listOutages.to", "time", "Only until this time; the default is now."},
	{"reportOutages.from", "time", "Only from this time on."},
	{"reportOutages.to", "time", "Only until this time; the default is now."},
	{"listStates.from", "time", "Only from this time on."},
	{"listStates.to", "time", "Only until this time; the default is now."},
	{"getHistory.from", "time",
		"When the first step begins; the default is a day ago. If this is not a whole hour, steps of hours "
		"begin with the hour, and steps of days at midnight UTC."},
	{"getHistory.to", "time", "The last step ends at this time, and may be shorter than the others; the default is now."},
	{"getGraph.from", "time", "The default is a day before to. The period has 1m to 366d."},
	{"getGraph.to", "time", "The default is now."},
	{"getGraph.region", "text", "The phases are those of this region instead of all."},
	{"viewSharedGraph.from", "time", "The default, and the earliest, is that of the link."},
	{"viewSharedGraph.to", "time", "The default, and the latest, is that of the link."},
	{"viewSharedGraph.region", "text", "The phases are those of this region instead of all."},
	{"getOverview.since", "text",
		"The revision of an earlier response: only monitors that have changed since are "
		"listed. If it is not known any more, all are."},
	{"exportObjects.organization", "text", "Only objects of this organization."},
	{"listProbes.region", "text", "Only probes in this region."},
	/* in the query */
	{"name", "text", "Only monitors whose name contains this text, ignoring case."},
	{"service", "text", "Only monitors of this service."},
	{"state", "monitor_state", "Only monitors in this state."},
	{"organization", "text", "Only monitors of this organization."},
	{"source", "text", "Only monitors that come from this source."},
	{"label", "text", "Only monitors with this label: NAME, or NAME=VALUE."},
	{"effective", "boolean", "Also options that have their default."},
	{"limit", "limit", "The number of items on a page."},
	{"cursor", "text", "The next_cursor of the previous page."},
	{"audience", "audience",
		"For a customer, probes, people and other tenants are omitted. A key of one organization always gets this."},
	{"lang", "language", "The language of the reasons."},
	{"from", "time", "Only what began at this time or later."},
	{"to", "time", "Only what began at this time or earlier."},
	{"step", "text",
		"How long a step is; the default is 1h. Accepted: from 1m to 366d, and from 1h on "
			"whole hours. Steps of less than an hour reach back as far as single results are "
			"kept, and steps of whole UTC days as far as the monitor was checked; all others 400 days."},
	{"phase", "history_phase", "The phase of p50_us and p95_us; the default is response."},
	{"measure", "text",
		"The name of a value that a program measures, such as time: each step has its "
		"range. Accepted with at most 7d between from and to."},
	{"month", "text", "Such as 2026-12; the default is the present one."},
	{"quarter", "text", "Such as 2026-Q4, instead of a month."},
	{"year", "text", "Such as 2026, instead of a month."},
	{"reportAvailability.from", "text", "The first day of the period, such as 2026-04-01, or a time; instead of a month."},
	{"reportAvailability.to", "text", "The last day of the period, or a time; the default is now. Only with from."},
	{"hours", "text",
		"Only these business hours count, such as 'mon-fri 09:00-18:00, sat 10:00-14:00'. Accepted for periods of at most 3660 days."},
	{"by", "availability_by", "The grouping; the default is monitor."},
	{"standing", "standing", "Only probes with this status."},
	{"valid", "text", "The lifetime of the join string: from 1s to 30d; the default is 1h."},
	{"losses", "boolean", "Adds lose_seat and lose_checks: what a removal would cost. A customer's key does not get them."},
	{"force", "boolean", "Rotates even if some probes do not know the next key; they must join again."},
	{"last_event_id", "count", "The same as Last-Event-ID, for clients that cannot set headers."},
	{"kind", "alert_kind", "Only alerts of this kind."},
	{"call", "text", "The secret of the call."},
	{"link", "text", "The secret of the link."},
	{"case", "text", "The case of one of its alerts, such as K7F-2QX."},
	{"calendar", "text", "The secret of the calendar, and .ics."},
	{"rota", "text",
		"The name of a rota of the caller's organization; ORGANIZATION/NAME, with the slash as %2F, for any other."},
	{"exception", "id", "The id of the override, among the exceptions of the rota."},
	{"getRota.from", "time", "The first shift is the one at this time; the default is now."},
	{"getRota.to", "time", "The last shift begins before this time; the default is four weeks later."},
	{"severity", "severity", "Of the alert; the default is critical."},
	{"reason", "text",
		"The code of the alert's reason, such as dns.timeout, or blocked. Without it, routes with reasons do not match."},
	{"getUsualTimes.at", "time", "The times that applied to checks at this time; the default is now."},
	{"at", "time", "When the alert opens; the default is now."},
	{"listReceivers.sources", "boolean", "Adds the source of each item that comes from a file."},
	{"dry_run", "boolean", "Only validates the request. The response shows what the result would be."},
	{"checkMonitor.refresh", "boolean",
		"If the results differ from the monitor's votes or state, requests one round of votes, which can open or close alerts."},
	{"testChannel.quiet", "boolean", "Sends a push without sound. A call, an SMS or a page is then not sent, and the test fails."},
	{"testChannel.channel", "text",
		"The name of a channel in coordinator.yml, or of one of the caller's organization; "
		"ORGANIZATION/NAME, with the slash as %2F, for any other."},
	{"channel", "text", "The name of a channel in coordinator.yml, or ORGANIZATION/NAME of another."},
	{"key", "text", "Only the one with this webhook-id."},
	/* headers */
	{"Last-Event-ID", "count", "The events after this one are sent first."},
	{"If-Match", "text",
		"The ETag of the object as it was read. If it has changed since, the response is 412 and nothing is stored."},
};
// clang-format on

static const struct openapi_member *find(const char *name, size_t size)
{
	for (size_t i = 0; i < ARRAY_LEN(parameters); i++)
		if (strlen(parameters[i].name) == size &&
			memcmp(parameters[i].name, name, size) == 0)
			return &parameters[i];
	return NULL;
}

/* A parameter without a row has no description and any text as its value; a test fails then. */
static json_t *parameter(
	const struct route *route, const char *name, size_t size, const char *place)
{
	const struct openapi_member *row = NULL;
	char own[128];
	json_t *out;

	snprintf(own, sizeof(own), "%s.%.*s", route->id, (int)size, name);
	row = find(own, strlen(own));
	if (!row)
		row = find(name, size);
	out = json_pack("{s:s%, s:s, s:b, s:o}", "name", name, size, "in", place, "required",
		strcmp(place, "path") == 0, "schema", openapi_type(NULL, row ? row->type : "text"));
	if (row)
		json_object_set_new(out, "description", json_string(row->doc));
	return out;
}

static bool has_etag(const struct route *route)
{
	return route->statuses && strstr(route->statuses, "412");
}

json_t *openapi_parameters(const struct route *route)
{
	json_t *out = json_array();

	for (const char *p = route->pattern; (p = strchr(p, '{')); p++)
		json_array_append_new(out, parameter(route, p + 1, strcspn(p + 1, "}"), "path"));
	if (route->query && strcmp(route->query, ANY_QUERY) == 0)
		return out;
	for (const char *p = route->query; p && *p; p += strcspn(p, " "), p += strspn(p, " "))
		json_array_append_new(out, parameter(route, p, strcspn(p, " "), "query"));
	if (route->gives && strcmp(route->gives, "event-stream") == 0)
		json_array_append_new(out, parameter(route, "Last-Event-ID", 13, "header"));
	if (has_etag(route))
		json_array_append_new(out, parameter(route, "If-Match", 8, "header"));
	return out;
}
