// SPDX-License-Identifier: MIT
#include "proto/monitor/target_defaults.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/monitor/domain.h"
#include "proto/monitor/follow.h"
#include "proto/monitor/login_services.h"
#include "proto/monitor/monitor_internal.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

/* A .jp domain renews by itself, and its date advances only after it has passed. */
static json_t *registration_days(const json_t *monitor UNUSED, const char *target)
{
	char name[DOMAIN_SIZE];

	domain_normalize(target, name);
	if (text_same(strrchr(name, '.'), ".jp"))
		return json_object();
	return json_pack(
		"{sisi}", "warning", REGISTRATION_WARNING, "critical", REGISTRATION_CRITICAL);
}

/* The port of SMTP or FTP stays open while its server is frozen, or turns clients away. */
static json_t *greeting(const json_t *monitor, const char *target)
{
	const struct url url = url_split(target);

	if (!login_service_takes_goodbye(url_port(&url, 0)) ||
		monitor_asks_for_tls(json_object_get(monitor, "request")) ||
		text_same(value_text(monitor, "expect.port", NULL), "closed"))
		return NULL;
	return json_pack("[{ss}]", "expect_regex", DEFAULT_GREETING_REGEX);
}

/* Mail servers delay their greeting for strangers, cPanel's by 20 s. */
static json_t *greeting_timeout(const json_t *monitor, const char *target)
{
	constexpr int64_t longest_ms = 30000;
	const json_t *request = json_object_get(monitor, "request");
	json_t *usual = greeting(monitor, target);
	bool awaits = usual && (!monitor_is_given(request, "dialogue") ||
				       json_equal(json_object_get(request, "dialogue"), usual));
	char text[DURATION_TEXT_SIZE];
	int64_t ms;

	json_decref(usual);
	if (duration_parse(member_text_or_empty(monitor, "interval"), &ms) == -1 ||
		ms < INTERVAL_MIN_MS || ms > longest_ms)
		ms = longest_ms;
	return awaits ? json_string(duration_format(ms, text)) : nullptr;
}

static json_t *ordinary_timeout(void)
{
	char text[DURATION_TEXT_SIZE];

	return json_string(duration_format(TIMEOUT_DEFAULT_MS, text));
}

static json_t *follow(const json_t *monitor, const char *target UNUSED)
{
	return follow_can_succeed(monitor) ? json_true() : NULL;
}

/* Browsers follow a redirect through plain HTTP, so it is no outage. */
static json_t *allow_downgrade(const json_t *monitor, const char *target UNUSED)
{
	return follow_is_on(monitor) ? json_true() : NULL;
}

/* A part of a compressed body cannot be decompressed, so browsers request ranges without
 * compression. */
static bool decides_coding(const json_t *monitor)
{
	return monitor_states_header(monitor, "Accept-Encoding") ||
	       monitor_states_header(monitor, "Range");
}

/* Compression changes headers of the response. */
static json_t *compression(const json_t *monitor, const char *target UNUSED)
{
	bool expects_headers = monitor_is_given(json_object_get(monitor, "expect"), "headers");

	return decides_coding(monitor) || expects_headers ? NULL : json_true();
}

static bool compression_can_succeed(const json_t *monitor)
{
	const json_t *coding = monitor_header_rule(monitor, "Content-Encoding");

	if (decides_coding(monitor))
		return false;
	if (coding != NULL)
		return !json_is_true(json_object_get(coding, "absent"));
	return !monitor_header_rule(monitor, "Content-Length") &&
	       !monitor_header_rule(monitor, "ETag") &&
	       !monitor_header_rule(monitor, "Accept-Ranges");
}

/* A row may depend on those above it. */
static const struct target_default {
	enum check_kind kind;
	const char *group, *name; /* no group: a member of the monitor itself */
	/* Returns a new reference; NULL: the option stays unset. */
	json_t *(*derive)(const json_t *monitor, const char *target);
	json_t *(*off)(void);
	/* Whether an edit keeps the value although it is no longer the default. It may have been
	 * stated, and the store does not record that. NULL: never. */
	bool (*stays)(const json_t *edited);
} rows[] = {
	{CHECK_REGISTRATION, "expect", "registration_days", registration_days, json_object, NULL},
	{CHECK_TCP, "request", "dialogue", greeting, json_array, NULL},
	{CHECK_TCP, NULL, "timeout", greeting_timeout, ordinary_timeout, NULL},
	{CHECK_HTTP, "expect", "follow", follow, json_false, NULL},
	{CHECK_HTTP, "expect", "allow_downgrade", allow_downgrade, json_false, NULL},
	{CHECK_HTTP, "request", "compression", compression, json_false, compression_can_succeed},
};

/* MONITOR may have the short form. NULL: it has another type than ROW. */
static const char *target_of(const struct target_default *row, const json_t *monitor)
{
	const char *type = check_kind_names[row->kind];

	return member_text(
		monitor, text_same(member_text(monitor, "type"), type) ? "target" : type);
}

static json_t *default_of(const struct target_default *row, const json_t *monitor)
{
	const char *target = target_of(row, monitor);

	return target ? row->derive(monitor, target) : NULL;
}

static json_t *value_of(const struct target_default *row, const json_t *monitor)
{
	return json_object_get(
		row->group ? json_object_get(monitor, row->group) : monitor, row->name);
}

/* The object of MONITOR that has the option of ROW, to be changed. */
static json_t *own_group(const struct target_default *row, json_t *monitor)
{
	return row->group ? monitor_own_object(monitor, row->group) : monitor;
}

/* Whether VALUE, which may be NULL, is the default for MONITOR. */
static bool is_default(const struct target_default *row, const json_t *monitor, const json_t *value)
{
	json_t *derived = default_of(row, monitor);
	/* Without cookies, "follow: true" is read back as a number. */
	bool same = derived == value || json_equal(derived, value) ||
		    (json_is_true(derived) && json_integer_value(value) == HOPS_MAX);

	json_decref(derived);
	return same;
}

static void fill_in(json_t *monitor, bool off)
{
	for (const struct target_default *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		json_t *value = default_of(row, monitor);
		json_t *group = value ? own_group(row, monitor) : NULL;

		if (group && !monitor_is_given(group, row->name))
			json_object_set_new(
				group, row->name, off ? row->off() : json_incref(value));
		json_decref(value);
	}
}

void target_defaults_fill_in(json_t *monitor)
{
	fill_in(monitor, false);
}

void target_defaults_turn_off(json_t *monitor)
{
	fill_in(monitor, true);
}

/* A read states the value that turns a default off, which another type would reject. */
static bool is_outdated(const struct target_default *row, const json_t *before,
	const json_t *edited, const json_t *value)
{
	json_t *off = row->off();
	bool is_off = json_equal(value, off);

	json_decref(off);
	if (!target_of(row, edited))
		return is_off || is_default(row, before, value);
	return is_default(row, before, value) && !is_default(row, edited, value) &&
	       !(row->stays && row->stays(edited));
}

void target_defaults_drop_outdated(json_t *edited, const struct monitor *stored)
{
	json_t *before = monitor_encode(stored, 0);

	for (const struct target_default *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		const json_t *value = value_of(row, edited);

		if (stored->type == (int)row->kind && json_equal(value, value_of(row, before)) &&
			is_outdated(row, before, edited, value))
			json_object_del(own_group(row, edited), row->name);
	}
	json_decref(before);
}

json_t *target_defaults_changed(const struct monitor *old, const struct monitor *now)
{
	json_t *before = monitor_encode(old, 0), *after = monitor_encode(now, 0);
	json_t *out = json_object();

	for (const struct target_default *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		json_t *was = value_of(row, before), *is = value_of(row, after);
		char *path = row->group ? mem_printf("%s.%s", row->group, row->name)
					: mem_strdup(row->name);

		if (old->type == now->type && is_default(row, before, was) &&
			is_default(row, after, is) && !is_default(row, after, was))
			json_object_set_new(out, path, is ? json_incref(is) : row->off());
		free(path);
	}
	json_decref(before);
	json_decref(after);
	return out;
}
