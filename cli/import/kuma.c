// SPDX-License-Identifier: MIT
/*
 * Uptime Kuma. Each monitor has the fields of all types, so every type has a table of those that
 * mean something to it. This file has the fields that all types use.
 */
#include "cli/import/kuma_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/duration.h"
#include "quorate/limits.h"

#include <ctype.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#define SLUG_MAX_BYTES 56
#define REMIND_MAX_S   (30 * 86400)
#define TAG_MAX_BYTES  4096 /* more than a label accepts */

double kuma_number(const struct import *im, const char *name)
{
	return json_number_value(json_object_get(im->source, name));
}

bool kuma_is_set(const struct import *im, const char *name)
{
	return json_is_true(json_object_get(im->source, name));
}

bool kuma_is_type(const struct import *im, const char *type)
{
	return strcmp(value_text(im->source, "type", ""), type) == 0;
}

const json_t *kuma_rows(const struct import *im, const char *name, const json_t *rows,
	const char *column, const json_t *id)
{
	json_t *indexes = json_object_get(im->notes, "indexes"),
	       *index = json_object_get(indexes, name), *row;
	size_t i;

	if (!index) {
		index = member_or_add(indexes, name, json_object);
		json_array_foreach (rows, i, row)
			if (json_is_integer(json_object_get(row, column)))
				json_array_append(member_or_add(index, value_text(row, column, ""),
							  json_array),
					row);
	}
	return json_is_integer(id) ? json_object_get(index, value_text(id, "", "")) : NULL;
}

const json_t *kuma_find(const struct import *im, const char *list, const json_t *id)
{
	return json_array_get(kuma_rows(im, list, json_object_get(im->notes, list), "id", id), 0);
}

static void append_slug(char **name, const char *text)
{
	bool gap = true;

	for (; *text && strlen(*name) + 2 < SLUG_MAX_BYTES; text++) {
		unsigned char c = (unsigned char)*text;
		bool is_kept = c < 128 && isalnum(c);

		if (is_kept)
			mem_append(name, "%s%c", gap ? "-" : "", tolower(c));
		gap = !is_kept;
	}
}

char *kuma_name(struct import *im, const char *list, const char *text, const char *fallback)
{
	char *slug = import_prefixed(im, KUMA_PREFIX), *name;
	size_t prefix_bytes = strlen(slug);

	append_slug(&slug, text);
	if (strlen(slug) == prefix_bytes)
		append_slug(&slug, fallback);
	name = import_unique(
		member_or_add(im->object_names, list, json_object), slug, SLUG_MAX_BYTES);
	free(slug);
	return name;
}

void kuma_set_seconds(struct import *im, const char *path, double seconds)
{
	char text[DURATION_TEXT_SIZE];

	import_set(im, path, json_string(duration_format((int64_t)llround(seconds * 1000), text)));
}

/* ---- fields of all types */

static void convert_id(struct import *im, const char *field, const json_t *value)
{
	char *source = import_prefixed(im, "uptime-kuma");

	import_map(im, field, "external_id",
		json_sprintf("%s-%lld", source, (long long)json_integer_value(value)));
	free(source);
}

static void convert_active(struct import *im, const char *field, const json_t *value)
{
	if (json_is_false(value))
		import_map(im, field, "enabled", json_false());
	else
		import_report_field(im, IMPORT_MAPPED, field, NULL, "it is checked");
}

/* Without a timeout, Uptime Kuma waits for most of the interval. */
static void convert_timeout(struct import *im, const char *field, const json_t *value)
{
	json_t *timeout = import_duration(value, 1000);

	if (!timeout)
		timeout = import_duration(json_object_get(im->source, "interval"), 800);
	if (timeout)
		import_map(im, field, "timeout", timeout);
	else
		import_report_field(im, IMPORT_MAPPED, field, NULL, "0: not set");
}

static void convert_retries(struct import *im, const char *field, const json_t *value)
{
	double retries = json_number_value(value), seconds = kuma_retry_seconds(im->source);

	if (!(seconds > 0)) {
		import_report_field(im, IMPORT_MAPPED, field, NULL,
			"0: an alert opens when the quorum has confirmed the outage, within "
			"seconds");
		return;
	}
	kuma_set_seconds(im, "alert.after", fmin(seconds, KUMA_WAIT_MAX_S));
	if (seconds > KUMA_WAIT_MAX_S) {
		import_report_field(
			im, IMPORT_APPROXIMATED, field, "alert.after", "at most 7 days");
		return;
	}
	import_report_field(im, IMPORT_APPROXIMATED, field, "alert.after",
		"%.0f retries, %.0f s apart: the quorum confirms an outage within seconds, and the "
		"alert opens when it has lasted as long as the retries",
		retries, seconds / retries);
}

static void convert_resend(struct import *im, const char *field, const json_t *value)
{
	double beats = json_number_value(value), seconds = beats * kuma_number(im, "interval");

	if (!(beats > 0)) {
		import_report_field(im, IMPORT_MAPPED, field, NULL, "0: no reminders");
		return;
	}
	kuma_set_seconds(im, "alert.remind", fmin(seconds, REMIND_MAX_S));
	if (seconds > REMIND_MAX_S)
		import_report_field(
			im, IMPORT_APPROXIMATED, field, "alert.remind", "at most 30 days");
	else
		import_report_field(im, IMPORT_MAPPED, field, "alert.remind", "%s", "");
}

static void convert_tags(struct import *im, const char *field, const json_t *value)
{
	json_t *labels = json_object(), *tag;
	size_t i;

	json_array_foreach (value, i, tag) { /* a tag may be there several times */
		const char *name = value_text(tag, "name", "?"),
			   *before = json_string_value(json_object_get(labels, name));
		if (before && strlen(before) > TAG_MAX_BYTES)
			continue;
		json_object_set_new(labels, name,
			json_sprintf("%s%s%s", before ? before : "", before ? ", " : "",
				value_text(tag, "value", "")));
	}
	if (json_object_size(labels) > 0) {
		import_map(im, field, "labels", labels);
		return;
	}
	json_decref(labels);
	import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
}

static void convert_notifications(struct import *im, const char *field, const json_t *value)
{
	if (im->options.all) /* kuma_routes.c reports on them */
		import_handled_elsewhere(im, field, value);
	else if (import_is_empty(value))
		import_report_field(im, IMPORT_APPROXIMATED, field, NULL, IMPORT_NOBODY_NOTIFIED);
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL, IMPORT_CHANNELS);
}

/* The first and the last day on which the setting NAME notifies, as thresholds; NULL: not set. */
static json_t *days_of(const struct import *im, const char *name)
{
	json_int_t first = 0, last = 0;
	const json_t *day;
	size_t i;

	json_array_foreach (json_object_get(im->notes, name), i, day) {
		json_int_t n = json_integer_value(day);
		first = n > first ? n : first;
		last = i == 0 || n < last ? n : last;
	}
	if (first == 0)
		return NULL;
	return first == last ? json_pack("{s:I}", "critical", last)
			     : json_pack("{s:I, s:I}", "warning", first, "critical", last);
}

/* A user who removes all days from the setting NAME switches its notifications off. */
static bool has_no_days(const struct import *im, const char *name)
{
	const json_t *days = json_object_get(im->notes, name);

	return json_is_array(days) && json_array_size(days) == 0;
}

void kuma_expiry(struct import *im, const char *field, const json_t *value)
{
	json_t *days;

	if (!import_may_use_tls(im))
		import_report_field(im, IMPORT_MAPPED, field, NULL, "there is no certificate");
	else if (!json_is_true(value) || kuma_is_set(im, "ignoreTls") ||
		 has_no_days(im, "tlsExpiryNotifyDays"))
		import_no_certificate_days(im, field);
	else if ((days = days_of(im, "tlsExpiryNotifyDays")))
		import_map(im, field, "expect.certificate_days", days);
	else
		import_report_field(im, IMPORT_MAPPED, field, NULL, "the default thresholds apply");
}

void kuma_no_expiry(struct import *im, const char *field, const json_t *value UNUSED)
{
	kuma_expiry(im, field, json_false());
}

static void convert_domain(struct import *im, const char *field, const json_t *value)
{
	bool has_url =
		import_get(im, "http") || import_get(im, "websocket") || import_get(im, "browser");
	const char *target = value_text(im->source,
		has_url                  ? "url"
		: import_get(im, "grpc") ? "grpcUrl"
					 : "hostname",
		"");
	json_t *days = days_of(im, "domainExpiryNotifyDays");

	if (!days)
		days = json_pack("{s:i, s:i}", "warning", 21, "critical", 7);
	/* The form of Uptime Kuma sets this for every monitor, and it skips other domains too. */
	if (json_is_true(value) && !has_no_days(im, "domainExpiryNotifyDays") &&
		import_has_expiry_date(target) &&
		import_registration(im, target, json_incref(days)))
		import_report_field(
			im, IMPORT_MAPPED, field, NULL, "a registration monitor of its own");
	else
		import_report_field(im, IMPORT_MAPPED, field, NULL,
			"not set, or there is no domain with a public expiry date");
	json_decref(days);
}

static void convert_upside_down(struct import *im, const char *field, const json_t *value)
{
	if (!json_is_true(value))
		import_report_field(im, IMPORT_MAPPED, field, NULL, "false: as usual");
	else if (strcmp(value_text(im->source, "type", ""), "port") == 0)
		import_map(im, field, "expect.port", json_string("closed"));
	else
		import_skip(im, field,
			"the monitor is skipped: only a TCP port can be expected to be down (expect.port: closed)");
}

/* ---- push */

static void convert_period(struct import *im, const char *field, const json_t *value)
{
	import_heartbeat(im, field, import_duration(value, 1000));
}

/* The retries of a push monitor are the time by which a report may be late. */
static void convert_grace(struct import *im, const char *field, const json_t *value)
{
	double apart = kuma_number(im, "retryInterval"),
	       seconds =
		       json_number_value(value) * (apart > 0 ? apart : kuma_number(im, "interval"));

	if (!(seconds > 0) || seconds > 1e9) {
		import_report_field(
			im, IMPORT_MAPPED, field, NULL, "0: the default of expect.grace applies");
		return;
	}
	kuma_set_seconds(im, "expect.grace", seconds);
	import_report_field(im, IMPORT_APPROXIMATED, field, "expect.grace",
		"a report may be late by the time of the retries; a reported failure counts immediately");
}

/* ---- a real browser */

static void convert_page(struct import *im, const char *field, const json_t *value)
{
	import_map(im, field, "browser", json_string(value_text(value, "", "")));
	import_set(im, "request.hosts", json_pack("[s]", "*")); /* as in Uptime Kuma */
}

static void convert_page_interval(struct import *im, const char *field, const json_t *value)
{
	double seconds = json_number_value(value);

	kuma_set_seconds(im, "interval", fmin(fmax(seconds, 60), 86400));
	import_report_field(im,
		seconds < 60 || seconds > 86400 ? IMPORT_APPROXIMATED : IMPORT_MAPPED, field,
		"interval",
		"from 1m to 1d in a browser; the probes need the package quorate-browser");
}

/* ---- the tables */

static const struct import_field browser_fields[] = {
	{.name = "url", .convert = convert_page},
	{.name = "interval", .convert = convert_page_interval},
	{0},
};

static const struct import_field push_fields[] = {
	{.name = "interval", .convert = convert_period},
	{.name = "maxretries", .convert = convert_grace},
	IMPORT_IGNORED("timeout"),
	KUMA_NO_DOMAIN,
	{0},
};

/* The table of a type may have a row of its own for one of these. */
static const struct import_field common_fields[] = {
	{.name = "id", .convert = convert_id},
	{.name = "name", .to = "name"},
	{.name = "description", .to = "memo", .max_bytes = MEMO_MAX_BYTES},
	IMPORT_ELSEWHERE("type"),
	{.name = "active", .convert = convert_active},
	{.name = "parent", .convert = kuma_convert_parent},
	{.name = "interval", .to = "interval", .as = AS_SECONDS},
	{.name = "timeout", .convert = convert_timeout},
	{.name = "maxretries", .convert = convert_retries},
	IMPORT_ELSEWHERE("retryInterval"),
	{.name = "resendInterval", .convert = convert_resend},
	{.name = "tags", .convert = convert_tags},
	{.name = "notificationIDList", .convert = convert_notifications},
	{.name = "domainExpiryNotification", .convert = convert_domain},
	{.name = "upsideDown", .convert = convert_upside_down},
	{0},
};

static const struct {
	const char *type;
	const struct import_field *fields;
} types[] = {{"http", kuma_http_fields}, {"keyword", kuma_http_fields},
	{"json-query", kuma_http_fields}, {"websocket-upgrade", kuma_websocket_fields},
	{"ping", kuma_ping_fields}, {"port", kuma_port_fields}, {"smtp", kuma_smtp_fields},
	{"ntp", kuma_ntp_fields}, {"dns", kuma_dns_fields}, {"grpc-keyword", kuma_grpc_fields},
	{"real-browser", browser_fields}, {"push", push_fields}, {"postgres", kuma_database_fields},
	{"mysql", kuma_database_fields}, {"sqlserver", kuma_database_fields},
	{"mongodb", kuma_database_fields}, {"redis", kuma_database_fields}};

/* ---- a monitor */

static bool is_unset(const json_t *value)
{
	return import_is_empty(value) || json_is_false(value) ||
	       (json_is_number(value) && json_number_value(value) == 0);
}

/* Converts the fields that TABLE has, in its order, and removes them from REST. */
static void convert_table(struct import *im, json_t *rest, const struct import_field *table)
{
	json_t *used = json_object(), *value;

	for (const struct import_field *row = table; row->name; row++)
		if ((value = json_object_get(rest, row->name))) {
			json_object_set(used, row->name, value);
			json_object_del(rest, row->name);
		}
	import_fields(im, used, "", table);
	json_decref(used);
}

static void convert_fields(
	struct import *im, const json_t *source, const struct import_field *table)
{
	json_t *rest = json_copy((json_t *)(uintptr_t)source), *value;
	char *names = mem_strdup("");
	const char *name;

	/* older than this field */
	if (table == kuma_http_fields && !json_object_get(rest, "timeout"))
		json_object_set_new(rest, "timeout", json_integer(0));
	if (kuma_is_type(im, "json-query") && !json_object_get(rest, "jsonPath"))
		json_object_set_new(rest, "jsonPath", json_null());
	convert_table(im, rest, table);
	convert_table(im, rest, common_fields);
	json_object_foreach (rest, name, value) {
		if (is_unset(value))
			continue;
		if (!kuma_is_field(name)) {
			import_report_field(im, IMPORT_IMPOSSIBLE, name, NULL,
				"unknown field; its value was not used");
			continue;
		}
		mem_append(&names, "%s%s", *names ? ", " : "", name);
	}
	if (*names)
		import_report_field(im, IMPORT_MAPPED, "other fields", NULL,
			"used by monitors of other types, or by the pages of Uptime Kuma: %s",
			names);
	json_decref(rest);
	free(names);
}

/* Ends the current monitor, and notes it for routes, pages and windows. Monitors in one domain
 * share the monitor of its registration, which notifies the recipients of all of them. */
static void end_and_note(struct import *im)
{
	json_t *companions = json_incref(im->companions), *one;
	json_t *domains = member_or_add(im->notes, "domains", json_object);
	const json_t *source = im->source;
	size_t i = json_array_size(im->monitors);

	import_end(im);
	for (; (one = json_array_get(im->monitors, i)); i++) {
		if (member_text(one, "registration"))
			json_object_set(domains, member_text(one, "registration"), one);
		else
			kuma_note_shown(im, source, one);
		kuma_note_notifications(im, source, one);
	}
	json_array_foreach (companions, i, one) {
		json_t *written =
			json_object_get(domains, member_text_or_empty(one, "registration"));
		if (written)
			kuma_note_notifications(im, source, written);
	}
	json_decref(companions);
}

static void convert_monitor(struct import *im, const json_t *source)
{
	const char *type = value_text(source, "type", "?");

	import_begin(im, source, value_text(source, "name", "?"));
	if (strcmp(type, "group") == 0) {
		kuma_report_group(im);
		import_end_other(im);
		return;
	}
	for (size_t i = 0; i < ARRAY_LEN(types); i++)
		if (strcmp(type, types[i].type) == 0) {
			convert_fields(im, source, types[i].fields);
			kuma_add_group_retries(im);
			end_and_note(im);
			return;
		}
	char *field = mem_printf("type: %s", type);
	import_skip(im, field,
		"accepted: http, keyword, json-query, websocket-upgrade, ping, port, smtp, ntp, dns, "
		"grpc-keyword, real-browser, push, postgres, mysql, sqlserver, mongodb, redis and group. A "
		"server can be checked by its port: quorate monitor add NAME --tcp HOST:PORT");
	free(field);
	import_end(im);
}

/* ---- the whole file */

static const struct import_field root_fields[] = {
	{.name = "version", .convert = import_ignored},
	IMPORT_ELSEWHERE("monitorList"),
	{.name = "notificationList", .why = IMPORT_CHANNELS},
	IMPORT_ELSEWHERE("proxyList"),
	IMPORT_ELSEWHERE("tlsExpiryNotifyDays"),
	IMPORT_ELSEWHERE("domainExpiryNotifyDays"),
	IMPORT_ELSEWHERE("serverTimezone"),
	IMPORT_ELSEWHERE("maintenance"),
	{.name = "status_page",
		.why = "status pages are not imported; a file can have status_pages"},
	{0},
};

static const char *recognize(const json_t *root)
{
	const json_t *list = json_object_get(root, "monitorList");

	return json_is_array(list) || json_is_object(list) ||
			       json_is_array(value_at(root, "sqlite.monitor"))
		       ? "backup"
		       : NULL;
}

static void report_root(struct import *im, json_t *backup)
{
	json_t *rest = json_copy(backup);

	if (im->options.all) {
		json_object_del(rest, "notificationList");
		json_object_del(rest, "status_page");
	}
	import_begin(im, backup, "the backup");
	import_fields(im, rest, "", root_fields);
	import_end_other(im);
	json_decref(rest);
}

/* TABLES are those of the database; NULL: the file is a backup. */
static void convert_backup(struct import *im, json_t *backup, json_t *tables)
{
	json_t *list = json_object_get(backup, "monitorList"), *groups = json_array(), *monitor;
	size_t i;

	report_root(im, backup);
	json_array_foreach (list, i, monitor)
		if (strcmp(value_text(monitor, "type", ""), "group") == 0)
			json_array_append(groups, monitor);
	json_object_clear(im->notes);
	json_object_update(im->notes, backup);
	json_object_set_new(im->notes, "groups", groups);
	/* These replace any members of the file that have the same names. */
	json_object_update_new(
		im->notes, json_pack("{s:{}, s:{}, s:{}, s:{}, s:{}, s:O?}", "indexes", "services",
				   "uses", "shown", "domains", "tables", tables));
	json_array_foreach (list, i, monitor)
		convert_monitor(im, monitor);
	/* Each Uptime Kuma counts its ids from 1. */
	if (!im->options.prefix)
		import_remark(
			im, "A second Uptime Kuma needs --prefix, or it replaces the first one.");
	kuma_convert_maintenance(im);
	if (im->options.all) {
		kuma_convert_notifications(im);
		kuma_convert_pages(im);
	}
}

static const char *convert(struct import *im)
{
	const json_t *root;
	size_t at = 0;

	while ((root = import_document(im, &at, "backup"))) {
		json_t *backup = kuma_backup(root);
		convert_backup(im, backup, json_object_get(root, "sqlite"));
		json_decref(backup);
	}
	return im->n_found > 0
		       ? NULL
		       : "no monitor was found; accepted: the database or a backup of Uptime Kuma";
}

const struct import_format import_kuma = {
	.name = "uptime-kuma",
	.title = "Uptime Kuma",
	.reads = "the SQLite database kuma.db, or the backup that version 1 writes",
	.tables = kuma_tables,
	.all_tables = kuma_all_tables,
	.check_file = kuma_check_file,
	.recognize = recognize,
	.convert = convert,
	.redirects = REDIRECTS_LOGIN_TO_SUBDOMAINS,
	.client = {.agent = "Uptime-Kuma",
		.accept = "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8",
		.only_http1 = true},
};
