// SPDX-License-Identifier: MIT
#include "coordinator/store/min_version.h"

#include "coordinator/store/sql.h"
#include "coordinator/store/store_clock.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* What was added to stored documents after 0.2.0. stored_documents_test fails for an addition
 * without a row. */
// clang-format off
const struct stored_field stored_fields[] = {
	{STORE_ORGANIZATION, "quotas.browser_checks", SINCE_0_2_1},
	{STORE_PROBE, "host", SINCE_ANY},
	{STORE_PROBE, "source_address", SINCE_ANY},
	{STORE_PROBE, "announced.compares", SINCE_ANY},
	{STORE_PROBE, "announced.tcp_traces", SINCE_ANY},
	{STORE_PROBE, "announced.browser_checks_per_minute", SINCE_ANY},

	{STORE_MONITOR, "type=browser", SINCE_0_2_1},
	{STORE_MONITOR, "retargeted_at", SINCE_ANY},
	{STORE_MONITOR, "quorum.second_opinion", SINCE_0_2_1},
	{STORE_MONITOR, "quorum.dispute", SINCE_0_3_0},
	{STORE_MONITOR, "alert.unusual", SINCE_0_2_1},
	{STORE_MONITOR, "request.credential_hosts", SINCE_0_3_0},
	{STORE_MONITOR, "request.auth.user~:", SINCE_0_4_0}, /* 0.3 rejects a client ID with a colon */
	{STORE_MONITOR, "expect.same", SINCE_0_2_1}, /* its two options in `alert` require it */
	{STORE_MONITOR, "expect.allow_downgrade", SINCE_0_3_0}, /* 0.2 has it for some types only */
	{STORE_MONITOR, "expect.early", SINCE_0_3_0},
	{STORE_MONITOR, "steps.optional", SINCE_0_3_0},
	{STORE_MONITOR, "alert.wake_after", SINCE_0_4_0},

	{STORE_PAUSE, "others", SINCE_0_4_0}, /* 0.3 would end all pauses with the newest */

	{STORE_MAINTENANCE, "match", SINCE_0_3_0},
	{STORE_EXCLUSION, "match", SINCE_0_3_0},
	{STORE_EXCLUSION, "status_pages", SINCE_0_8_0},
	{STORE_OBJECTIVE, "match", SINCE_0_3_0},
	{STORE_MUTE, "match", SINCE_0_3_0},
	{STORE_CENSUS, "last_settings", SINCE_ANY},
	{STORE_INCIDENT, "only_informed", SINCE_ANY}, /* without it, the problem wakes again */
	{STORE_INCIDENT, "missing", SINCE_ANY}, /* no field, but an old value of "standby" */
	{STORE_SEAL, "since_creation", SINCE_0_3_0},
	{STORE_SEAL, "has_objectives", SINCE_ANY},
	{STORE_SEAL, "objectives", SINCE_0_4_0}, /* 0.3 would report the month by the present targets */

	{STORE_RECEIVERS, "people", SINCE_0_3_0},
	{STORE_RECEIVERS, "people.formerly", SINCE_0_4_0},
	{STORE_RECEIVERS, "people.customer", SINCE_0_6_0},
	{STORE_RECEIVERS, "channels.customer", SINCE_0_6_0},
	{STORE_RECEIVERS, "senders.customer", SINCE_0_6_0},
	{STORE_RECEIVERS, "senders", SINCE_0_3_0},
	{STORE_RECEIVERS, "channels.subscribers_a_day", SINCE_0_3_0},
	{STORE_RECEIVERS, "channels.from_name", SINCE_0_4_0},
	{STORE_RECEIVERS, "senders.from_name", SINCE_0_4_0},
	{STORE_RECEIVERS, "follow_language", SINCE_ANY}, /* without it, these channels write English */
	{STORE_RECEIVERS, "channels.format=pushover", SINCE_0_5_0},
	{STORE_RECEIVERS, "channels.format=pager", SINCE_0_10_0},
	{STORE_RECEIVERS, "channels.actions", SINCE_0_10_0},
	{STORE_RECEIVERS, "channels.page_title", SINCE_0_10_0},
	{STORE_RECEIVERS, "channels.kinds=differs", SINCE_0_2_1},
	{STORE_RECEIVERS, "channels.kinds=changed", SINCE_0_2_1},
	{STORE_RECEIVERS, "routes.organizations", SINCE_0_4_0},
	{STORE_RECEIVERS, "routes.kinds=differs", SINCE_0_2_1},
	{STORE_RECEIVERS, "routes.kinds=changed", SINCE_0_2_1},
	{STORE_RECEIVERS, "routes.wake_after", SINCE_0_4_0},
	{STORE_RECEIVERS, "routes.to@rota", SINCE_0_4_0}, /* 0.3 would notify nobody */
	{STORE_RECEIVERS, "routes.then.to@rota", SINCE_0_4_0},
	{STORE_RECEIVERS, "routes.reasons=probe.unproven", SINCE_0_4_0}, /* 0.3 would reject every edit */
	{STORE_RECEIVERS, "channels.subject~organization_title", SINCE_0_4_0}, /* 0.3 rejects such a template */
	{STORE_RECEIVERS, "channels.text~organization_title", SINCE_0_4_0},
	{STORE_RECEIVERS, "channels.html~organization_title", SINCE_0_4_0},
	{STORE_RECEIVERS, "senders.subject~organization_title", SINCE_0_4_0},
	{STORE_RECEIVERS, "senders.text~organization_title", SINCE_0_4_0},
	{STORE_RECEIVERS, "senders.html~organization_title", SINCE_0_4_0},
	{STORE_RECEIVERS, "channels.subject~response_body", SINCE_0_9_0}, /* 0.8 rejects such a template */
	{STORE_RECEIVERS, "channels.text~response_body", SINCE_0_9_0},
	{STORE_RECEIVERS, "channels.html~response_body", SINCE_0_9_0},
	{STORE_RECEIVERS, "senders.subject~response_body", SINCE_0_9_0},
	{STORE_RECEIVERS, "senders.text~response_body", SINCE_0_9_0},
	{STORE_RECEIVERS, "senders.html~response_body", SINCE_0_9_0},
	{STORE_RECEIVERS, "channels.subject~response_headers", SINCE_0_9_0},
	{STORE_RECEIVERS, "channels.text~response_headers", SINCE_0_9_0},
	{STORE_RECEIVERS, "channels.html~response_headers", SINCE_0_9_0},
	{STORE_RECEIVERS, "senders.subject~response_headers", SINCE_0_9_0},
	{STORE_RECEIVERS, "senders.text~response_headers", SINCE_0_9_0},
	{STORE_RECEIVERS, "senders.html~response_headers", SINCE_0_9_0},
	{STORE_RECEIVERS, "channels.incidents", SINCE_0_5_0},
	{STORE_RECEIVERS, "routes.silent", SINCE_0_8_0},
	{STORE_RECEIVERS, "channels.gotify", SINCE_0_8_0},
	{STORE_RECEIVERS, "channels.matrix", SINCE_0_8_0},
	{STORE_RECEIVERS, "channels.server_url", SINCE_0_8_0},
	{STORE_RECEIVERS, "channels.room_id", SINCE_0_8_0},
	{STORE_RECEIVERS, "channels.title", SINCE_0_4_0},
	{STORE_RECEIVERS, "groups.title", SINCE_0_4_0},
	{STORE_RECEIVERS, "routes.title", SINCE_0_4_0},
	{STORE_RECEIVERS, "rotas.title", SINCE_0_4_0},
	{STORE_OBJECTIVE, "title", SINCE_0_4_0},

	{STORE_STATUS_PAGE, "dark_logo", SINCE_0_4_0},
	{STORE_STATUS_PAGE, "icon", SINCE_0_4_0},
	{STORE_STATUS_PAGE, "links", SINCE_0_4_0},
	{STORE_STATUS_PAGE, "language", SINCE_0_4_0},
	{STORE_STATUS_PAGE, "time_zone", SINCE_0_4_0},
	{STORE_STATUS_PAGE, "embed_origins", SINCE_0_4_0},
	{STORE_STATUS_PAGE, "email_channel=sender:email", SINCE_0_5_0},
	{STORE_STATUS_PAGE, "components.group", SINCE_0_4_0},
	{STORE_STATUS_PAGE, "components.match", SINCE_0_3_0},
	{STORE_STATUS_PAGE, "components.show_response_time", SINCE_0_3_0},
	{STORE_STATUS_PAGE, "components.other_organizations", SINCE_0_3_0},
	{STORE_STATUS_PAGE, "notices>100", SINCE_0_4_0},
	{STORE_STATUS_PAGE, "notices.texts>50", SINCE_0_4_0},
	{STORE_STATUS_PAGE, "notices.title>80", SINCE_0_4_0},
	{STORE_STATUS_PAGE, "notices.texts.text>1000", SINCE_0_4_0},
	{STORE_STATUS_PAGE, "notices.components", SINCE_0_4_0},
	{STORE_STATUS_PAGE, "notices.texts.stage", SINCE_0_4_0},
	{STORE_STATUS_PAGE, "notices.texts.format", SINCE_0_4_0},
	{STORE_STATUS_PAGE, "notices.texts.edited_at", SINCE_ANY},
	{STORE_STATUS_PAGE, "notices.texts.html", SINCE_ANY}, /* these four are never stored */
	{STORE_STATUS_PAGE, "notices.stage", SINCE_ANY},
	{STORE_STATUS_PAGE, "notices.url", SINCE_ANY},
	{STORE_STATUS_PAGE, "incidents", SINCE_ANY},

	{STORE_ALERT_KIND, "kind=differs", SINCE_0_2_1},
	{STORE_ALERT_KIND, "kind=changed", SINCE_0_2_1},
	{STORE_ALERT_KIND, "ended_at", SINCE_ANY},
	{STORE_ALERT_KIND, "certificate", SINCE_ANY},
	{STORE_ALERT_KIND, "reason.unconfirmed", SINCE_ANY},
	{STORE_ALERT_KIND, "quorum.recheck_timed_out", SINCE_ANY},
	{STORE_ALERT_KIND, "receivers.wakes_at", SINCE_ANY},
	{STORE_ALERT_KIND, "receivers.woken", SINCE_ANY},
	{STORE_ALERT_KIND, "receivers.person", SINCE_ANY}, /* these four are never stored */
	{STORE_ALERT_KIND, "reason.display", SINCE_ANY},
	{STORE_ALERT_KIND, "receivers.title", SINCE_ANY},
	{STORE_ALERT_KIND, "names", SINCE_ANY},
	{STORE_ALERT_KIND, "quorum.failing_since", SINCE_ANY},
	{STORE_ALERT_KIND, "regions", SINCE_ANY},
	{STORE_ALERT_KIND, "changes", SINCE_ANY},
	{STORE_ALERT_KIND, "paths.stop", SINCE_ANY},
	{STORE_ALERT_KIND, "paths.reported", SINCE_ANY},
	{STORE_ALERT_KIND, "paths.also_failing", SINCE_ANY},
	{STORE_ALERT_KIND, "paths.failing.port", SINCE_ANY},
	{STORE_ALERT_KIND, "paths.failing.outcome", SINCE_ANY},
	{STORE_ALERT_KIND, "paths.failing.responds_to_ping", SINCE_ANY},
	{STORE_ALERT_KIND, "paths.passing.port", SINCE_ANY},
	{STORE_ALERT_KIND, "paths.passing.outcome", SINCE_ANY},
	{STORE_ALERT_KIND, "paths.passing.responds_to_ping", SINCE_ANY},
	{STORE_ALERT_KIND, "observed.response_headers", SINCE_ANY},
	{STORE_ALERT_KIND, "observed.title", SINCE_ANY},
	{STORE_ALERT_KIND, "observed.address_count", SINCE_ANY},
	{STORE_JOB, "failed_at", SINCE_ANY},
	{STORE_JOB, "excuse", SINCE_ANY},
	{STORE_JOB, "excused_until", SINCE_ANY},
	{STORE_JOB, "known_failure", SINCE_ANY},
	{STORE_JOB, "informed_at", SINCE_ANY},
	{STORE_INCIDENT, "notifications", SINCE_ANY},
	{STORE_NOTIFIED, "quiet_wall_ms", SINCE_ANY},
	{STORE_NOTIFIED, "ended_wall_ms", SINCE_ANY},
	{STORE_NOTIFIED, "graver", SINCE_ANY},
	{STORE_NOTIFIED, "episode", SINCE_ANY},
	{STORE_NOTIFIED, "critical_phase", SINCE_ANY}, /* 0.9 counts the time as a warning */
	{STORE_NOTIFIED, "withheld_lapse", SINCE_ANY},
	{STORE_NOTIFIED, "recipients.address", SINCE_ANY},
	{STORE_NOTIFIED, "recipients.joined", SINCE_ANY},
	{STORE_NOTIFIED, "recipients.incident", SINCE_0_5_0}, /* 0.4 would never resolve it */
	{STORE_NOTIFIED, "recipients.foreign", SINCE_ANY},
	{STORE_NOTIFIED, "recipients.unwoken", SINCE_ANY},
	{STORE_NOTIFIED, "recipients.unreachable", SINCE_ANY},
	{STORE_CLOCK_KIND, "lapses", SINCE_ANY},
	{STORE_NOTIFIED, "clocks.ahead_ms", SINCE_ANY},
	{STORE_NOTIFIED, "clocks.late_ms", SINCE_ANY},
	{STORE_NOTIFIED, "clocks.paused_ms", SINCE_ANY},
	{STORE_NOTIFIED, "recipients.provider", SINCE_ANY},
	{STORE_ALERT_KIND, "still_failing", SINCE_ANY},
	{STORE_ALERT_KIND, "seen_by_customer", SINCE_ANY},
	{STORE_ALERT_KIND, "own_group", SINCE_ANY}, /* 0.8 sends the groupKey of its kind */
	{STORE_ALERT_KIND, "reason.pattern", SINCE_ANY},
	{STORE_ALERT_KIND, "objective.title", SINCE_ANY},
	{STORE_SEAL, "objectives.title", SINCE_ANY},
	{STORE_MAINTENANCE, "by_customer", SINCE_ANY},
	{STORE_MUTE, "by_customer", SINCE_ANY},
	{STORE_RECEIVERS, "routes.shared_ack", SINCE_ANY}, /* 0.5 shares every acknowledgement */

	{STORE_PICTURE, "", SINCE_ANY},
	{STORE_ACCEPTED, "", SINCE_ANY},
	{STORE_MAIL_BUDGET, "", SINCE_ANY},
	{STORE_PROOFS, "", SINCE_ANY},
	{STORE_OUTAGE_CLOCK, "", SINCE_ANY},
	{STORE_OUTAGE_CLOCK, "partial_from_wall_ms", SINCE_ANY},
	{STORE_OUTAGE_CLOCK, "partial_until_wall_ms", SINCE_ANY},
	{STORE_OUTAGE_CLOCK, "partial_level_ms", SINCE_ANY},
	{STORE_OUTAGE_CLOCK, "partial_since_wall_ms", SINCE_ANY},
	{STORE_OUTAGE_CLOCK, "partial_phase", SINCE_ANY},
	{STORE_OUTAGE_CLOCK, "partial_worked_wall_ms", SINCE_ANY},
	{STORE_OUTAGE_CLOCK, "unsteady", SINCE_ANY},
	{STORE_OUTAGE_CLOCK, "muted", SINCE_ANY},
};
// clang-format on
const size_t stored_fields_n = ARRAY_LEN(stored_fields);

/* Whether the recipient NAME is ROTA.WAY. Names may contain dots, and an item with the whole name
 * takes precedence. */
static bool is_way_of_rota(const json_t *receivers, const char *name)
{
	static const char *const lists[] = {"channels", "groups", "people", "rotas"};
	const char *dot = strrchr(name, '.');

	if (!dot)
		return false;
	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		if (item_with(json_object_get(receivers, lists[i]), "name", name))
			return false;
	char *rota = mem_printf("%.*s", (int)(dot - name), name);
	bool found = item_with(json_object_get(receivers, "rotas"), "name", rota) != NULL;

	free(rota);
	return found;
}

/* Whether VALUE, a part of DOCUMENT, has PATH. Null and an empty list count as absent. */
static bool has(const json_t *document, const json_t *value, const char *path)
{
	if (path[0] == '>')
		return (json_is_string(value)
				       ? json_string_length(value)
				       : json_array_size(value)) > strtoul(path + 1, NULL, 10);
	if (json_is_array(value)) {
		for (size_t i = 0; i < json_array_size(value); i++)
			if (has(document, json_array_get(value, i), path))
				return true;
		return false;
	}
	if (!value || json_is_null(value))
		return false;
	if (path[0] == '\0')
		return true;
	if (path[0] == '=')
		return json_is_string(value) && strcmp(json_string_value(value), path + 1) == 0;
	if (path[0] == '~')
		return json_is_string(value) && strstr(json_string_value(value), path + 1);
	if (strcmp(path, "@rota") == 0)
		return json_is_string(value) && is_way_of_rota(document, json_string_value(value));
	path += path[0] == '.';
	size_t length = strcspn(path, ".=~>@");

	return has(document, json_object_getn(value, path, length), path + length);
}

enum min_version min_version_of(enum store_kind kind, const json_t *document)
{
	enum min_version version = SINCE_ANY;

	/* An older version rejects every new monitor of an organization whose defaults have an
	 * unknown option. */
	if (kind == STORE_ORGANIZATION)
		version = min_version_of(STORE_MONITOR, json_object_get(document, "defaults"));
	for (const struct stored_field *f = stored_fields; f < stored_fields + stored_fields_n; f++)
		if (f->kind == kind && f->since > version && has(document, document, f->path))
			version = f->since;
	return version;
}

/* Whether TEXT contains the last name or value of PATH as a JSON string. */
static bool may_have(const char *text, const char *path)
{
	const char *end = path + strcspn(path, "~>@"), *last = end;
	char separator = strchr(path, '=') ? '=' : '.', quoted[64];

	while (last > path && last[-1] != separator)
		last--;
	snprintf(quoted, sizeof(quoted), "\"%.*s\"", (int)(end - last), last);
	return !*last || strstr(text, quoted);
}

enum min_version min_version_of_text(enum store_kind kind, const char *text)
{
	for (const struct stored_field *f = stored_fields; f < stored_fields + stored_fields_n;
		f++) {
		bool applies =
			f->kind == kind || (f->kind == STORE_MONITOR && kind == STORE_ORGANIZATION);

		if (!applies || f->since == SINCE_ANY || !may_have(text, f->path))
			continue;
		json_t *document = json_loads(text, JSON_ALLOW_NUL, NULL);
		enum min_version version = min_version_of(kind, document);
		json_decref(document);
		return version;
	}
	return SINCE_ANY;
}

struct scan {
	enum store_kind kind;
	enum min_version version;
	json_t *rewrites; /* borrowed; may be NULL */
};

static void scan_document(void *arg, const struct id *id UNUSED, const json_t *document)
{
	struct scan *scan = arg;
	enum min_version version = min_version_of(scan->kind, document);

	if (version > scan->version)
		scan->version = version;
}

/* Whether documents of KIND can need a higher version than the RECORDED one. */
static bool may_be_unrecorded(enum store_kind kind, int recorded)
{
	if (recorded >= SINCE_0_3_0)
		return recorded < SINCE_0_4_0 &&
		       (kind == STORE_RECEIVERS || kind == STORE_ORGANIZATION);
	for (size_t i = 0; i < stored_fields_n; i++)
		if (stored_fields[i].kind == kind && (int)stored_fields[i].since > recorded)
			return true;
	return kind == STORE_ORGANIZATION;
}

int min_version_of_store(const struct sql_reader *reader, int recorded)
{
	struct scan scan = {.version = (enum min_version)recorded};

	for (; scan.kind < STORE_KIND_COUNT; scan.kind++)
		if (may_be_unrecorded(scan.kind, recorded) &&
			sql_each_object(reader, scan.kind, NULL, scan_document, &scan) == -1)
			return -1;
	scan.kind = STORE_ALERT_KIND;
	if (may_be_unrecorded(scan.kind, recorded) &&
		sql_each_open_alert(reader, scan_document, &scan) == -1)
		return -1;
	return (int)scan.version;
}

/* Channels and senders are stored as they were given, and 0.5 rejects their key `customer` even if
 * it is false. */
static void scan_receivers(void *arg, const struct id *id, const json_t *document)
{
	static const char *const lists[] = {"channels", "senders"};
	struct scan *scan = arg;
	json_t *plain = json_deep_copy(document), *item;
	size_t k;

	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		json_array_foreach (json_object_get(plain, lists[i]), k, item)
			if (!member_is_true(item, "customer"))
				json_object_del(item, "customer");
	if (scan->rewrites &&
		min_version_of(scan->kind, plain) < min_version_of(scan->kind, document))
		json_array_append(scan->rewrites, plain);
	scan_document(scan, id, plain);
	json_decref(plain);
}

/* Only objects are scanned. Fields of alerts stay in the history, and some options up to 0.5.0 also
 * shape the stored messages. */
static int version_beyond_objects(void)
{
	int version = SINCE_0_5_0;

	for (size_t i = 0; i < stored_fields_n; i++)
		if (stored_fields[i].kind >= STORE_KIND_COUNT &&
			(int)stored_fields[i].since > version)
			version = (int)stored_fields[i].since;
	return version;
}

int min_version_lowest(const struct sql_reader *reader, int recorded, json_t *rewrites)
{
	struct scan scan = {
		.version = (enum min_version)version_beyond_objects(), .rewrites = rewrites};

	if (recorded <= (int)scan.version)
		return recorded;
	for (; scan.kind < STORE_KIND_COUNT; scan.kind++)
		if (sql_each_object(reader, scan.kind, NULL,
			    scan.kind == STORE_RECEIVERS ? scan_receivers : scan_document,
			    &scan) == -1)
			return -1;
	return (int)scan.version;
}
