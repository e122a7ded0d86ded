// SPDX-License-Identifier: MIT
#include "proto/monitor/target_defaults.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/monitor/domain.h"
#include "proto/monitor/login_services.h"
#include "proto/monitor/monitor_internal.h"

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

static const struct target_default {
	enum check_kind kind;
	const char *group, *name;
	/* Returns a new reference; NULL: the option stays unset. */
	json_t *(*derive)(const json_t *monitor, const char *target);
	json_t *(*off)(void);
} rows[] = {
	{CHECK_REGISTRATION, "expect", "registration_days", registration_days, json_object},
	{CHECK_TCP, "request", "dialogue", greeting, json_array},
};

/* MONITOR may have the short form. */
static json_t *default_of(const struct target_default *row, const json_t *monitor)
{
	const char *type = check_kind_names[row->kind];
	const char *target = member_text(
		monitor, text_same(member_text(monitor, "type"), type) ? "target" : type);

	return target ? row->derive(monitor, target) : NULL;
}

static json_t *value_of(const struct target_default *row, const json_t *monitor)
{
	return json_object_get(json_object_get(monitor, row->group), row->name);
}

/* Whether VALUE, which may be NULL, is the default for MONITOR. */
static bool is_default(const struct target_default *row, const json_t *monitor, const json_t *value)
{
	json_t *derived = default_of(row, monitor);
	bool same = derived == value || json_equal(derived, value);

	json_decref(derived);
	return same;
}

static void fill_in(json_t *monitor, bool off)
{
	for (const struct target_default *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		json_t *value = default_of(row, monitor);
		json_t *group = value ? monitor_own_object(monitor, row->group) : NULL;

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

void target_defaults_drop_outdated(json_t *edited, const struct monitor *stored)
{
	json_t *before = monitor_encode(stored, 0);

	for (const struct target_default *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		const json_t *value = value_of(row, edited);

		if (json_equal(value, value_of(row, before)) && is_default(row, before, value) &&
			!is_default(row, edited, value))
			json_object_del(monitor_own_object(edited, row->group), row->name);
	}
	json_decref(before);
}

json_t *target_defaults_changed(const struct monitor *old, const struct monitor *now)
{
	json_t *before = monitor_encode(old, 0), *after = monitor_encode(now, 0);
	json_t *out = json_object();

	for (const struct target_default *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		json_t *was = value_of(row, before), *is = value_of(row, after);
		char *path = mem_printf("%s.%s", row->group, row->name);

		if (old->type == now->type && is_default(row, before, was) &&
			is_default(row, after, is) && !is_default(row, after, was))
			json_object_set_new(out, path, is ? json_incref(is) : row->off());
		free(path);
	}
	json_decref(before);
	json_decref(after);
	return out;
}
