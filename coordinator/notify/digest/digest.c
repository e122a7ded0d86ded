// SPDX-License-Identifier: MIT
/*
 * The digest lists only as many alerts as fit, since receivers expect less than 20 kB. It counts
 * all of them, and its link leads to the whole list.
 */
#include "coordinator/notify/digest/digest.h"

#include "coordinator/explain/audience.h"
#include "coordinator/messages/cause.h"
#include "coordinator/messages/notification_certificate.h"
#include "coordinator/messages/notification_hosts.h"
#include "coordinator/messages/notification_words.h"
#include "coordinator/messages/short_reason.h"
#include "coordinator/notify/digest/listing.h"
#include "coordinator/notify/digest/shared_certificates.h"
#include "coordinator/messages/outage_facts.h"
#include "coordinator/notify/digest/shared_changes.h"
#include "coordinator/notify/digest/shared_path.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "quorate/attr.h"
#include "quorate/monitor.h"
#include "quorate/verdict.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LISTED_MAX       50
#define LISTED_MAX_BYTES 16000
#define NAMED_BYTES      30 /* that an alert takes in the text for people, besides its name */
#define NOTICES_MAX      5

/* ---- the facts of one message */

/* The newest of the former identities of ALERT shows whether it has returned to the severity of its
 * opening. */
static bool was_milder(const struct alert *alert)
{
	json_t *former = json_block_load(&alert->superseded);
	const json_t *newest = json_array_get(former, json_array_size(former) - 1);
	bool milder =
		(alert->opening.wall_ms != UNSET && alert->opening.severity != SEVERITY_CRITICAL) ||
		member_enum(newest, "severity", severity_names, SEVERITY_CRITICAL) !=
			SEVERITY_CRITICAL;

	json_decref(former);
	return milder;
}

static void read_cause(const struct alert *alert, struct digest_facts *out)
{
	char *words = short_reason_shared(alert, NOTIFICATION_ENGLISH), host[URL_HOST_SIZE];

	cause_host(alert, NULL, host);
	out->host = *host ? mem_strdup(host) : NULL;
	out->is_outage = cause_is_outage(alert);
	out->lacks_votes = cause_is_lack_of_votes(alert);
	out->reason = out->withdrawn
			      ? mem_strdup(alert->closed_because)
			      : mem_printf("%s %s %s%s%s",
					notification_words_of(alert)->noun[NOTIFICATION_ENGLISH],
					words ? words : "", out->fingerprint,
					outage_facts_is_unchecked(alert) ? " unchecked" : "",
					alert->holds_back.n > 0 && alert->state != ALERT_CLOSED
						? out->case_id
						: "");
	out->cause = mem_printf("%s %s", out->reason, *host ? host : out->case_id);
	free(words);
}

void digest_facts_read(const struct alert_event *message, struct digest_facts *out)
{
	const struct alert *alert = &message->alert;
	*out = (struct digest_facts){.event = DIGEST_NOTICE};
	if (message->topic != TOPIC_ALERT)
		return;
	out->event = message->type == EVENT_OPENED   ? DIGEST_OPENED
		     : message->type == EVENT_CLOSED ? DIGEST_CLOSED
						     : DIGEST_CHANGED;
	out->down = alert->kind == ALERT_DOWN;
	out->acknowledged = alert->state == ALERT_ACKNOWLEDGED;
	out->withdrawn = notification_is_withdrawn(alert);
	out->brief = message->brief;
	out->severity = (int)alert->severity;
	out->became_critical = message->type == EVENT_CHANGED &&
			       alert->severity == SEVERITY_CRITICAL &&
			       !audience_is_comment(message) &&
			       (was_milder(alert) || outage_facts_is_down_again(alert) ||
				       outage_facts_follows_ban(alert));
	out->works_again = outage_facts_works_again(alert);
	if (notification_knows_expiry(alert) && out->event != DIGEST_CLOSED &&
		alert->state != ALERT_CLOSED) {
		snprintf(out->fingerprint, sizeof(out->fingerprint), "%s",
			alert->certificate.fingerprint);
		out->unconfirmed = alert->reason.unconfirmed;
		out->expires_wall_ms = alert->certificate.expires_wall_ms;
	}
	snprintf(out->case_id, sizeof(out->case_id), "%s", alert->case_id ? alert->case_id : "");
	out->organization = mem_strdup(alert->organization ? alert->organization : "");
	read_cause(alert, out);
	if (alert->state != ALERT_CLOSED) {
		shared_changes_read(alert, out);
		shared_path_read(alert, out);
	}
	if (out->event == DIGEST_OPENED || (out->is_outage && out->event == DIGEST_CHANGED))
		traits_read(alert, &out->traits);
}

void digest_facts_clear(struct digest_facts *facts)
{
	traits_clear(&facts->traits);
	shared_changes_clear(facts);
	for (int language = 0; language < NOTIFICATION_LANGUAGES; language++)
		mem_set(&facts->path_end[language], NULL);
	free(facts->organization);
	free(facts->reason);
	free(facts->cause);
	free(facts->host);
	facts->host = facts->organization = facts->reason = facts->cause = NULL;
}

/* ---- groups of alerts */

/* What has become of an alert, in the order in which a digest names them. */
enum group {
	GROUP_OPENED,
	GROUP_WORSE, /* it has become critical */
	GROUP_CHANGED,
	GROUP_BRIEF,
	GROUP_CLOSED,
	GROUP_WITHDRAWN,
	GROUP_NOTICE,
	GROUP_COUNT
};
static const char *const group_names[] = {
	"opened", "worse", "changed", "brief", "closed", "withdrawn", NULL};

static bool has_become_critical(const struct digest_item *item)
{
	return item->last->severity == SEVERITY_CRITICAL && !item->last->works_again &&
	       (item->first->severity != SEVERITY_CRITICAL || item->first->became_critical ||
		       item->last->became_critical);
}

static bool counts_as_down(const struct digest_item *item)
{
	return item->last->down || item->wakes_as_outage;
}

static enum group group_of(const struct digest_item *item)
{
	bool opened = item->first->event == DIGEST_OPENED;
	if (item->last->event == DIGEST_NOTICE)
		return GROUP_NOTICE;
	if (item->last->withdrawn)
		return GROUP_WITHDRAWN;
	if (item->last->event == DIGEST_CLOSED)
		return opened || item->last->brief ? GROUP_BRIEF : GROUP_CLOSED;
	if (opened || (item->wakes && counts_as_down(item))) /* "updated" is no reason to get up */
		return GROUP_OPENED;
	return has_become_critical(item) ? GROUP_WORSE : GROUP_CHANGED;
}

static int by_weight(const void *a, const void *b)
{
	const struct digest_item *x = a, *y = b;
	int groups = (int)group_of(x) - (int)group_of(y),
	    severities = y->last->severity - x->last->severity;
	if (groups != 0)
		return groups;
	if (x->last->acknowledged != y->last->acknowledged)
		return x->last->acknowledged ? 1 : -1;
	if (severities != 0)
		return severities;
	return (x->number > y->number) - (x->number < y->number);
}

/* {"opened": {"alerts": 312, "down": 312, "critical": 290}, …} without the groups that are empty.
 * "worse" is a part of "changed", which templates may use. */
static json_t *count_groups(const struct digest_item *items, size_t n)
{
	json_int_t all[GROUP_COUNT] = {0}, down[GROUP_COUNT] = {0}, critical[GROUP_COUNT] = {0};
	json_t *out = json_object();
	for (size_t i = 0; i < n; i++) {
		enum group group = group_of(&items[i]);
		all[group]++;
		down[group] += counts_as_down(&items[i]);
		critical[group] += items[i].last->severity == SEVERITY_CRITICAL;
	}
	all[GROUP_CHANGED] += all[GROUP_WORSE];
	down[GROUP_CHANGED] += down[GROUP_WORSE];
	critical[GROUP_CHANGED] += critical[GROUP_WORSE];
	for (int group = 0; group_names[group]; group++)
		if (all[group] > 0)
			json_object_set_new(out, group_names[group],
				json_pack("{s:I, s:I, s:I}", "alerts", all[group], "down",
					down[group], "critical", critical[group]));
	return out;
}

/* ---- what the new alerts have in common */

/* Counts the items of the groups up to LAST. ITEMS are sorted, so these come first. */
static size_t count_up_to(const struct digest_item *items, size_t n, enum group last)
{
	size_t count = 0;

	while (count < n && group_of(&items[count]) <= last)
		count++;
	return count;
}

static json_t *list_common(
	const struct digest_item *items, size_t n, const struct digest_frame *frame)
{
	const struct traits **all = mem_array(n + 1, sizeof(struct traits *));
	struct common_trait common[TRAIT_COUNT];
	json_t *out = json_array();
	size_t opened = count_up_to(items, n, GROUP_OPENED), found;
	for (size_t i = 0; i < opened; i++)
		all[i] = &items[i].first->traits;
	found = traits_common(all, opened, common);
	for (size_t i = 0; i < found; i++)
		if (!frame->stands_out || frame->stands_out(frame->arg, &common[i]))
			json_array_append_new(
				out, json_pack("{s:s, s:s, s:I, s:I}", "what",
					     trait_names[common[i].trait], "value", common[i].text,
					     "alerts", (json_int_t)common[i].n, "of",
					     (json_int_t)opened));
	free(all);
	return out;
}

/* ---- the list */

static void copy_member(json_t *out, const json_t *from, const char *name)
{
	json_t *value = json_object_get(from, name);
	if (value && !json_is_null(value))
		json_object_set(out, name, value);
}

/* The list's entry for ALERT; a new reference. */
static json_t *list_entry(const json_t *alert, enum group group)
{
	static const char *const members[] = {"case", "organization", "state", "kind", "severity",
		"reason", "closed_because", "held_ms", "holds_back", "url"},
				 *const subjects[] = {"monitor", "probe", "objective"},
				 *const subject[] = {"id", "name", "title", "target", "other_hosts",
					 "exhausted"};
	/* Programs know one event for the end of an alert; "closed_because" tells the two apart. */
	enum group event = group == GROUP_WITHDRAWN ? GROUP_CLOSED
			   : group == GROUP_WORSE   ? GROUP_CHANGED
						    : group;
	json_t *entry = json_pack("{s:s, s:o*, s:o*}", "event", group_names[event], "worse",
		group == GROUP_WORSE ? json_true() : NULL, "certificate",
		shared_certificates_pick(alert));
	for (size_t i = 0; i < ARRAY_LEN(members); i++)
		copy_member(entry, alert, members[i]);
	outage_facts_copy(entry, alert);
	notification_hosts_copy(entry, alert);
	for (size_t k = 0; k < ARRAY_LEN(subjects); k++) {
		const json_t *from = json_object_get(alert, subjects[k]);
		if (!json_is_object(from))
			continue;
		json_t *about = json_object();
		for (size_t i = 0; i < ARRAY_LEN(subject); i++)
			copy_member(about, from, subject[i]);
		json_object_set_new(entry, subjects[k], about);
	}
	return entry;
}

struct lists {
	json_t *alerts, *notices;
	char *url; /* of one alert; NULL: none has one */
};

/* The entry of ITEM; a new reference. Adds the room that it takes to *USED_BYTES. */
static json_t *make_entry(
	const struct digest_item *item, const struct listing_place *place, size_t *used_bytes)
{
	json_t *body = json_loads(item->body, 0, NULL),
	       *entry = list_entry(json_object_get(body, "data"), group_of(item)),
	       *first_of = listing_encode(place);
	if (first_of)
		json_object_set_new(entry, "first_of", first_of);
	copy_member(entry, json_object_get(body, "data"), "seen_by_customer");
	copy_member(entry, json_object_get(body, "data"), "muted_by_customer");
	copy_member(entry, json_object_get(body, "data"), "still_failing");
	copy_member(entry, json_object_get(body, "data"), "lacks_route");
	copy_member(entry, json_object_get(body, "data"), "lacks_details");
	if (member_enum(body, "type", event_type_names, EVENT_UNKNOWN) == EVENT_ACKNOWLEDGED) {
		copy_member(entry, json_object_get(body, "data"), "acknowledged_at");
		copy_member(entry, json_object_get(body, "data"), "acknowledged_by");
	}
	*used_bytes += json_dumpb(entry, NULL, 0, JSON_COMPACT) + NAMED_BYTES +
		       strlen(value_text(entry, "monitor.name", ""));
	json_decref(body);
	return entry;
}

/* Lists those of the N alerts that have the first places, in the order of ITEMS. Only these are
 * read. Returns the number of organizations. */
static size_t list_alerts(struct lists *l, const struct digest_item *items, size_t n)
{
	struct listing_place *places = mem_array(n + 1, sizeof(*places));
	json_t **entries = mem_array(n + 1, sizeof(json_t *));
	size_t used_bytes = 0;
	for (size_t i = 0; i < n; i++)
		places[i] = (struct listing_place){
			.index = i, .group = (int)group_of(&items[i]), .facts = items[i].last};
	size_t organizations = listing_sort(places, n);
	for (size_t i = 0; i < n && i < LISTED_MAX && used_bytes <= LISTED_MAX_BYTES; i++) {
		json_t *entry = make_entry(&items[places[i].index], &places[i], &used_bytes);
		if (i == 0 || used_bytes <= LISTED_MAX_BYTES)
			entries[places[i].index] = entry;
		else
			json_decref(entry);
	}
	for (size_t i = 0; i < n; i++) {
		if (!entries[i])
			continue;
		if (!l->url)
			l->url = mem_strdup(member_text(entries[i], "url"));
		json_array_append_new(l->alerts, entries[i]);
	}
	free(entries);
	free(places);
	return organizations;
}

static void list_notices(struct lists *l, const struct digest_item *items, size_t n)
{
	for (size_t i = 0; i < n && i < NOTICES_MAX; i++) {
		json_t *body = json_loads(items[i].body, 0, NULL);
		json_array_append_new(
			l->notices, json_pack("{s:O?, s:O?}", "type", json_object_get(body, "type"),
					    "data", json_object_get(body, "data")));
		json_decref(body);
	}
}

/* The URL of the list of all alerts of the digest ID, derived from the URL of one:
 * ".../alerts/K7F-2QX". */
static json_t *list_url(const char *url, const char *id)
{
	const char *slash = url ? strrchr(url, '/') : NULL;
	return slash ? json_sprintf("%.*s?digest=%s", (int)(slash - url), url, id) : json_null();
}

/* The organization of all alerts; null: there are several. */
static json_t *only_organization(const struct digest_item *items, size_t n)
{
	const char *organization = items[0].last->organization;
	for (size_t i = 0; i < n && organization; i++)
		if (items[i].last->organization &&
			strcmp(items[i].last->organization, organization) != 0)
			organization = NULL;
	return organization && *organization ? json_string(organization) : json_null();
}

/* The time of the newest message. */
static json_t *newest_time(const struct digest_item *items, size_t n)
{
	size_t newest = 0;
	for (size_t i = 1; i < n; i++)
		if (items[i].number > items[newest].number)
			newest = i;
	json_t *body = json_loads(items[newest].body, 0, NULL),
	       *out = json_incref(json_object_get(body, "timestamp"));
	json_decref(body);
	return out;
}

char *digest_compose(struct digest_item *items, size_t n, const struct digest_frame *frame)
{
	struct lists l = {.alerts = json_array(), .notices = json_array()};
	size_t notices = 0;
	qsort(items, n, sizeof(*items), by_weight);
	for (size_t i = 0; i < n; i++)
		notices += group_of(&items[i]) == GROUP_NOTICE;
	size_t organizations = list_alerts(&l, items, n - notices);
	list_notices(&l, items + n - notices, notices);
	json_t *data = json_pack("{s:s, s:I, s:o, s:o, s:I, s:I}", "digest", frame->id, "count",
		(json_int_t)(n - notices), "groups", count_groups(items, n), "in_common",
		list_common(items, n, frame), "more",
		(json_int_t)(n - notices - json_array_size(l.alerts)), "other_messages",
		(json_int_t)notices);
	json_object_set_new(data, "organization", only_organization(items, n));
	json_object_set_new(data, "organizations", json_integer((json_int_t)organizations));
	shared_certificates_add(data, items, n);
	size_t opened = count_up_to(items, n, GROUP_OPENED);
	shared_changes_add(data, items, opened);
	/* A trace arrives after the opening, so reminders and changes have to carry it too. Beside
	 * new alerts, however, it would read as their diagnosis. */
	shared_path_add(data, items, opened > 0 ? opened : count_up_to(items, n, GROUP_CHANGED));
	json_object_set_new(data, "alerts", l.alerts);
	json_object_set_new(data, "notices", l.notices);
	json_object_set_new(data, "url", list_url(l.url, frame->id));
	json_t *body = json_pack("{s:s, s:o?, s:o}", "type", event_type_names[EVENT_DIGEST],
		"timestamp", newest_time(items, n), "data", data);
	if (frame->repeated)
		json_object_set_new(body, "repeated", json_true());
	char *out = dump_json(body, JSON_COMPACT);
	ensure(out);
	json_decref(body);
	free(l.url);
	return out;
}
