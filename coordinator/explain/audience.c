// SPDX-License-Identifier: MIT
/*
 * Allowlists of what a customer may see, one table for each kind of object. A row passes one
 * field: unchanged, filtered by a nested table, or converted by a function. Fields without a row
 * are omitted.
 */
#include "coordinator/explain/audience.h"

#include "coordinator/explain/change_words.h"
#include "coordinator/explain/changes.h"
#include "coordinator/explain/host_findings.h"
#include "coordinator/registry/registry.h"
#include "coordinator/explain/place_words.h"
#include "proto/alert_view.h"
#include "proto/base/clock.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"
#include "quorate/attr.h"
#include "quorate/duration.h"
#include "quorate/reason.h"
#include "quorate/verdict.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

struct shown {
	const char *name;           /* NULL: the end */
	const struct shown *inside; /* NULL: all */
	/* Makes the customer's form of VALUE, a member of WHOLE. NULL leaves it out. */
	json_t *(*make)(const json_t *value, const json_t *whole);
};

static json_t *filter_object(const json_t *whole, const struct shown *table);

static json_t *filter_value(const json_t *value, const struct shown *table)
{
	json_t *out, *one;
	size_t i;

	if (!json_is_array(value))
		return filter_object(value, table);
	out = json_array();
	json_array_foreach (value, i, one)
		json_array_append_new(out, filter_object(one, table));
	return out;
}

static json_t *filter_object(const json_t *whole, const struct shown *table)
{
	json_t *out;

	if (!json_is_object(whole))
		return json_null();
	out = json_object();
	for (; table->name; table++) {
		json_t *value = json_object_get(whole, table->name), *made;
		if (!value)
			continue;
		if (table->make)
			made = table->make(value, whole);
		else
			made = table->inside ? filter_value(value, table->inside)
					     : json_deep_copy(value);
		if (made)
			json_object_set_new(out, table->name, made);
	}
	return out;
}

/* ---- what was seen */

/*
 * Texts of these reasons quote the target itself. Texts of the others may name something in
 * between (a resolver, a router, a proxy), so customers get the reason's fixed sentence.
 */
static const char *const public_reasons[] = {"ok", "tls.", "http.", "content.", "slow.", "quorum.",
	"objective.", "forecast.", "same.", "ntp.", "grpc.", "websocket.", "browser.",
	"domain.expires"};

static bool is_public_reason(const char *code)
{
	if (!code || strcmp(code, reason_code(REASON_HTTP_PROXY)) == 0)
		return false;
	for (size_t i = 0; i < ARRAY_LEN(public_reasons); i++)
		if (strncmp(code, public_reasons[i], strlen(public_reasons[i])) == 0)
			return true;
	return false;
}

static json_t *text_for_customer(const json_t *text, const char *code)
{
	enum reason reason = code ? reason_find(code) : REASON_COUNT;

	if (is_public_reason(code))
		return json_deep_copy(text);
	if (reason == REASON_COUNT || reason_class(reason) == REASON_CLASS_INTERNAL)
		return NULL;
	return json_string(reason_text_en(reason));
}

bool audience_has_details(const struct alert_reason *reason)
{
	enum reason known = reason->code ? reason_find(reason->code) : REASON_COUNT;

	return reason->code && reason->text &&
	       (known == REASON_COUNT || strcmp(reason->text, reason_text_en(known)) != 0);
}

static json_t *reason_text(const json_t *text, const json_t *reason)
{
	return text_for_customer(text, member_text(reason, "code"));
}

static json_t *finding_detail(const json_t *text, const json_t *finding)
{
	return text_for_customer(text, member_text(finding, "reason"));
}

static const struct shown reason_shown[] = {{.name = "code"}, {.name = "text", .make = reason_text},
	{.name = "class"}, {.name = "ja"}, {.name = "blocked"}, {.name = "pattern"},
	{.name = "status"}, {.name = "packet_loss"}, {.name = "unconfirmed"}, {0}};

static const struct shown certificate_shown[] = {{.name = "fingerprint"}, {.name = "name"},
	{.name = "expires_at"}, {.name = "region"}, {.name = "partial"}, {.name = "intermittent"},
	{.name = "longest_gap"}, {0}};

static const struct shown hop_shown[] = {{.name = "url"}, {.name = "status"}, {.name = "location"},
	{.name = "total_us"}, {.name = "phases"}, {.name = "certificate_days"},
	{.name = "certificate_subject"}, {0}};

static const struct shown family_shown[] = {{.name = "family"}, {.name = "host"},
	{.name = "verdict"}, {.name = "reason"}, {.name = "detail", .make = finding_detail},
	{.name = "total_us"}, {.name = "status"}, {.name = "certificate_days"}, {.name = "sent"},
	{.name = "received"}, {.name = "rtt_us"}, {0}};

/* Customers see the hosts that they have listed, but no addresses. */
static json_t *own_hosts(const json_t *findings, const json_t *whole)
{
	return host_findings(whole) && !text_same(member_text(whole, "fate"), "excluded")
		       ? filter_value(findings, family_shown)
		       : NULL;
}

/* These headers name proxies and caches, which may be machines of the operator. */
static bool names_proxy(const char *header)
{
	static const char *const names[] = {"Via", "X-Served-By", "X-Cache", "Cache-Status"};

	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (strcasecmp(header, names[i]) == 0)
			return true;
	return false;
}

static json_t *without_via(const json_t *headers, const json_t *whole UNUSED)
{
	json_t *out = json_array(), *one;
	size_t i;

	json_array_foreach (headers, i, one)
		if (!names_proxy(member_text_or_empty(one, "name")))
			json_array_append(out, one);
	return out;
}

void audience_own_results(json_t *results)
{
	json_t *result, *headers;
	size_t i;

	json_array_foreach (results, i, result)
		if ((headers = json_object_get(result, "response_headers")))
			json_object_set_new(
				result, "response_headers", without_via(headers, result));
}

/* Customers learn that an address has changed, but see no addresses. */
static json_t *own_changes(const json_t *changes, const json_t *whole UNUSED)
{
	json_t *out = json_deep_copy(changes), *one;
	size_t i;

	json_array_foreach (out, i, one) {
		if (member_enum(one, "what", change_kind_names, -1) != CHANGE_ADDRESS)
			continue;
		json_object_del(one, "from");
		json_object_del(one, "to");
		change_words_set(one, NOTIFICATION_ENGLISH);
	}
	return out;
}

static const struct shown observed_shown[] = {{.name = "status"}, {.name = "value"},
	{.name = "seen"}, {.name = "accepted"}, {.name = "headers"}, {.name = "body_excerpt"},
	{.name = "certificate"}, {.name = "ping"}, {.name = "dns"}, {.name = "measures"},
	{.name = "hops", .inside = hop_shown}, {.name = "journey"}, {.name = "failed_requests"},
	{.name = "families", .inside = family_shown}, {.name = "addresses", .make = own_hosts},
	{.name = "response_headers", .make = without_via}, {.name = "excerpt_public"}, {0}};

/* ---- votes */

static json_t *probe_anonymous(const json_t *probe UNUSED, const json_t *vote)
{
	const char *region = member_text(vote, "region");

	return region ? json_sprintf("a probe in %s", region) : json_string("a probe");
}

/* Customers are not told why a probe's vote was set aside. */
static json_t *unless_excluded(const json_t *value, const json_t *vote)
{
	const char *fate = member_text(vote, "fate");

	return fate && strcmp(fate, "excluded") == 0 ? json_null() : json_deep_copy(value);
}

static json_t *vote_detail(const json_t *text, const json_t *vote)
{
	json_t *counted = unless_excluded(text, vote);
	json_t *out = json_is_null(counted) ? NULL : finding_detail(text, vote);

	json_decref(counted);
	return out;
}

static json_t *vote_hops(const json_t *hops, const json_t *vote)
{
	json_t *counted = unless_excluded(hops, vote), *out = NULL;

	if (json_is_array(counted))
		out = filter_value(counted, hop_shown);
	json_decref(counted);
	return out;
}

static const struct shown opinion_shown[] = {{.name = "state"}, {.name = "at"}, {0}};

static const struct shown vote_shown[] = {{.name = "probe", .make = probe_anonymous},
	{.name = "region"}, {.name = "seat"}, {.name = "verdict", .make = unless_excluded},
	{.name = "reason", .make = unless_excluded}, {.name = "at"}, {.name = "age_ms"},
	{.name = "fate"}, {.name = "why", .make = unless_excluded}, {.name = "crossed"},
	{.name = "last_said"}, {.name = "second_opinion", .inside = opinion_shown},
	{.name = "detail", .make = vote_detail}, {.name = "status", .make = unless_excluded},
	{.name = "value", .make = unless_excluded}, {.name = "seen", .make = unless_excluded},
	{.name = "duration_ms"}, {.name = "phases", .make = unless_excluded},
	{.name = "certificate", .make = unless_excluded}, {.name = "ping", .make = unless_excluded},
	{.name = "hops", .make = vote_hops}, {.name = "journey", .make = unless_excluded},
	{.name = "addresses", .make = own_hosts}, {0}};

/* ---- alerts */

static const struct shown evidence_shown[] = {{.name = "at"}, {.name = "kind"},
	{.name = "severity"}, {.name = "reason", .inside = reason_shown}, {.name = "quorum"},
	{.name = "votes", .inside = vote_shown}, {.name = "addresses", .make = own_hosts}, {0}};

/* The memo is for those who get the alert. */
static const struct shown monitor_shown[] = {{.name = "id"}, {.name = "name"}, {.name = "type"},
	{.name = "target"}, {.name = "other_hosts"}, {.name = "service"}, {.name = "external_id"},
	{0}};

static const struct shown picture_shown[] = {
	{.name = "region"}, {.name = "taken_at"}, {.name = "public"}, {0}};

static const struct shown alert_shown[] = {{.name = "id"}, {.name = "case"},
	{.name = "organization"}, {.name = "state"}, {.name = "severity"}, {.name = "kind"},
	{.name = "monitor", .inside = monitor_shown}, {.name = "objective"},
	{.name = "reason", .inside = reason_shown}, {.name = "started_at"}, {.name = "opened_at"},
	{.name = "changed_at"}, {.name = "acknowledged_at"}, {.name = "ended_at"},
	{.name = "closed_at"}, {.name = "closed_because"}, {.name = "time_zone"},
	{.name = "organization_title"}, {.name = "reopened_at"}, {.name = "reminded_at"},
	{.name = "reminders"}, {.name = "held_ms"}, {.name = "observed", .inside = observed_shown},
	{.name = "quorum"}, {.name = "labels"}, {.name = "picture", .inside = picture_shown},
	{.name = "holds_back"}, {.name = "reaches_nobody"}, {.name = "lacks_route"},
	{.name = "lacks_details"}, {.name = "follows_outages"}, {.name = "muted_until"},
	{.name = "delayed_until"}, {.name = "down_since"}, {.name = "still_failing"},
	{.name = "certificate", .inside = certificate_shown},
	{.name = "opening", .inside = evidence_shown},
	{.name = "recovery", .inside = evidence_shown}, {.name = "votes", .inside = vote_shown},
	{.name = "regions"}, {.name = "changes", .make = own_changes}, {.name = "own_group"}, {0}};

bool audience_is_about_probe(const json_t *alert)
{
	return alert_traits(alert_view_of(alert).kind)->subject == SUBJECT_PROBE;
}

json_t *audience_alert(const json_t *alert)
{
	return audience_is_about_probe(alert) ? NULL : filter_object(alert, alert_shown);
}

static bool is_about_shared_probe(const json_t *alert)
{
	const char *owner = value_text(alert, "organization", ORGANIZATION_DEFAULT);

	return audience_is_about_probe(alert) && strcmp(owner, ORGANIZATION_DEFAULT) == 0;
}

static void copy_member(json_t *out, const json_t *from, const char *name)
{
	const json_t *value = json_object_get(from, name);

	if (value)
		json_object_set_new(out, name, json_deep_copy(value));
}

json_t *audience_own_alert(const json_t *alert)
{
	json_t *out;

	if (is_about_shared_probe(alert))
		return NULL;
	out = filter_object(alert, alert_shown);
	copy_member(out, alert, "url");
	copy_member(out, alert, "superseded");
	copy_member(json_object_get(out, "monitor"), json_object_get(alert, "monitor"), "memo");
	if (audience_is_about_probe(alert)) {
		copy_member(out, alert, "probe");
		copy_member(out, alert, "reason");
	}
	return out;
}

struct alert audience_without_details(const struct alert *alert)
{
	struct alert out;

	alert_init(&out);
	out.id = alert->id;
	out.case_id = alert->case_id;
	out.organization = alert->organization;
	out.state = alert->state;
	out.kind = alert->kind;
	out.severity = alert->severity;
	out.monitor.id = alert->monitor.id;
	out.monitor.name = alert->monitor.name;
	out.started_wall_ms = alert->started_wall_ms;
	out.opened_wall_ms = alert->opened_wall_ms;
	out.changed_wall_ms = alert->changed_wall_ms;
	out.down_since_wall_ms = alert->down_since_wall_ms;
	out.acknowledged.wall_ms = alert->acknowledged.wall_ms;
	out.ended_wall_ms = alert->ended_wall_ms;
	out.closed.wall_ms = alert->closed.wall_ms;
	/* Without these, each closing would report a recovery. */
	out.closed_because = alert->closed_because;
	out.still_failing = alert->still_failing;
	out.own_group = alert->own_group;
	out.lacks_route = alert->lacks_route;
	out.lacks_details = true;
	return out;
}

/* ---- events and messages */

static bool is_near(int64_t at_wall_ms, int64_t wall_ms)
{
	return at_wall_ms != UNSET && llabs(at_wall_ms - wall_ms) < SECOND_MS;
}

/* Each cause of alert.changed records its time in the alert. In doubt the event counts as a
 * change. */
bool audience_is_comment(const struct alert_event *event)
{
	const struct alert *alert = &event->alert;
	const struct alert_comment *comments = alert->comments.item;
	size_t n = alert->comments.n;

	return n > 0 && event->type == EVENT_CHANGED && !event->wakes && event->wall_ms != UNSET &&
	       is_near(comments[n - 1].action.wall_ms, event->wall_ms) &&
	       !is_near(alert->changed_wall_ms, event->wall_ms) &&
	       !is_near(alert->reopened.wall_ms, event->wall_ms);
}

static bool is_comment(const json_t *message)
{
	struct alert_event event;

	alert_event_decode(message, &event);
	bool comment = audience_is_comment(&event);
	alert_event_clear(&event);
	return comment;
}

bool audience_may_read(const json_t *event, const char *scope)
{
	enum event_topic topic = event_topic_of(member_text(event, "type"));
	const json_t *data = json_object_get(event, "data");
	const char *channel = member_text_or_empty(data, "channel");

	if (topic == TOPIC_COORDINATOR)
		return strchr(channel, '/') && registry_owns_named(scope, channel, NULL);
	return topic == TOPIC_ALERT && registry_owns(scope, member_text(data, "organization")) &&
	       !is_about_shared_probe(data) && !is_comment(event);
}

/* An address that alerts have in common may be that of a proxy or a resolver. */
static json_t *without_addresses(const json_t *traits)
{
	json_t *out = json_array(), *one;
	size_t i;

	json_array_foreach (traits, i, one) {
		const char *what = member_text_or_empty(one, "what");
		if (strcmp(what, "address") != 0 && strcmp(what, "network") != 0)
			json_array_append(out, one);
	}
	return out;
}

json_t *audience_list(const json_t *data, json_t *(*view)(const json_t *alert))
{
	json_t *out = json_copy((json_t *)(uintptr_t)data), *list = json_array(), *alert;
	const json_t *traits = json_object_get(data, "in_common");
	size_t i;

	json_array_foreach (json_object_get(data, "alerts"), i, alert) {
		json_t *shown = view(alert);
		if (!shown)
			continue;
		copy_member(shown, alert, "event");
		copy_member(shown, alert, "worse");
		copy_member(shown, alert, "first_of");
		json_array_append_new(list, shown);
	}
	json_object_set_new(out, "alerts", list);
	json_object_del(out, "path");
	if (traits)
		json_object_set_new(out, "in_common", without_addresses(traits));
	if (json_object_get(data, "changes"))
		json_object_set_new(
			out, "changes", own_changes(json_object_get(data, "changes"), data));
	return out;
}

json_t *audience_event(const json_t *event)
{
	enum event_topic topic = event_topic_of(member_text(event, "type"));
	const json_t *data = json_object_get(event, "data");
	json_t *out = json_copy((json_t *)(uintptr_t)event), *shown;

	if (topic == TOPIC_ALERT)
		shown = audience_own_alert(data);
	else if (topic == TOPIC_MANY_ALERTS)
		shown = audience_list(data, audience_own_alert);
	else /* A problem of the customer's own channel reveals nothing about the operator. */
		return out;
	json_object_set_new(out, "data", shown ? shown : json_object());
	return out;
}

/* ---- explanations */

/*
 * Customers see why their own settings and monitors delay an alert, but no problems of the
 * operator or of other customers.
 */
static const char *const public_holds[] = {"maintenance", "parent", "flapping", "after",
	"recovered_after", "certificate", "silence", "second_opinion", "shared_fault", "overruled",
	"dispute", "pace", "backoff", "intermittent", "undetermined_after"};

static json_t *own_holds(const json_t *list, const json_t *whole UNUSED)
{
	json_t *out = json_array(), *one;
	size_t i;

	json_array_foreach (list, i, one) {
		const char *why = member_text(one, "why");
		for (size_t k = 0; why && k < ARRAY_LEN(public_holds); k++)
			if (strcmp(why, public_holds[k]) == 0)
				json_array_append_new(out, json_deep_copy(one));
	}
	return out;
}

/* The original sentence of a paused monitor names the person and the reason, so it is replaced. */
static json_t *sentence(const json_t *text, const json_t *explanation)
{
	const char *state = member_text(explanation, "state");

	if (state && strcmp(state, monitor_state_names[STATE_PAUSED]) == 0)
		return json_string("PAUSED: it is not checked.");
	return json_deep_copy(text);
}

static json_t *shared_places(const json_t *places, const json_t *explanation UNUSED)
{
	return place_words_for_customer(places);
}

static const struct shown explanation_shown[] = {{.name = "monitor"}, {.name = "state"},
	{.name = "since"}, {.name = "rule"}, {.name = "decision"}, {.name = "tally"},
	{.name = "votes", .inside = vote_shown}, {.name = "burst"}, {.name = "failures"},
	{.name = "flapping"}, {.name = "agreement"}, {.name = "unusual"}, {.name = "held_back"},
	{.name = "mute"}, {.name = "holding", .make = own_holds}, {.name = "outlook"},
	{.name = "without_news"}, {.name = "confirmation"}, {.name = "alerts"},
	{.name = "closed_by_hand"}, {.name = "shared_places", .make = shared_places},
	{.name = "tolerance_left"}, {.name = "foreign_redirect"}, {.name = "insecure_redirect"},
	{.name = "left_address"}, {.name = "regions"}, {.name = "changes", .make = own_changes},
	{.name = "sentence", .make = sentence}, {0}};

json_t *audience_explanation(const json_t *explanation)
{
	return filter_object(explanation, explanation_shown);
}
