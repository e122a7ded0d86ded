// SPDX-License-Identifier: MIT
/*
 * Monitors as JSON. People's forms are made regular first (short form -> type and target, defaults
 * that depend on other fields), then the table decodes. Invariant: decode(encode(m)) equals m, with
 * and without SCHEMA_WIRE.
 */
#include "proto/base/mem.h"
#include "proto/monitor/host_list.h"
#include "proto/monitor/journey.h"
#include "proto/monitor/monitor_internal.h"
#include "proto/monitor/target_defaults.h"
#include "proto/monitor/url_secrets.h"
#include "quorate/certificate_days.h"
#include "quorate/duration.h"

#include <stdio.h>
#include <string.h>

static void join_path(char out[160], const char *path, const char *name)
{
	snprintf(out, 160, "%s%s%s", path, *path == '\0' ? "" : ".", name);
}

/* "http: URL" -> "type: http", "target: URL". Returns the name of the short form, NULL: there was
 * none. */
static const char *expand_short_form(json_t *monitor, const char *path, struct problems *problems)
{
	const char *form = NULL;
	char at[160];

	for (int kind = 0; kind < CHECK_KIND_COUNT; kind++) {
		const char *name = check_kind_names[kind];
		json_t *target = json_object_get(monitor, name);

		if (target == NULL)
			continue;
		join_path(at, path, name);
		if (form != NULL)
			problems_add(problems, at, "'%s' is given too; accepted: one of %s", form,
				CHECK_KIND_NAMES);
		else if (monitor_is_given(monitor, "type") || monitor_is_given(monitor, "target"))
			problems_add(problems, at,
				"is the short form of 'type' and 'target', which are given too; "
				"accepted: only one of the two forms");
		else
			form = name;
		if (!monitor_is_given(monitor, "type")) /* one sentence about it is enough */
			json_object_set_new(monitor, "type", json_string(name));
		if (!monitor_is_given(monitor, "target"))
			json_object_set(monitor, "target", target);
		json_object_del(monitor, name);
	}
	return form;
}

/* Problems of the target belong to the key that people wrote it under. */
static void rename_target(
	struct problems *problems, size_t from, const char *path, const char *form)
{
	char target[160];

	join_path(target, path, "target");
	for (size_t i = from; i < problems->n; i++)
		if (strcmp(problems->item[i].path, target) == 0)
			join_path(problems->item[i].path, path, form);
}

/* More than IN can need in the wire form, without the defaults: a character has six bytes at most
 * ("\u0001"). */
static size_t size_bound(const json_t *in)
{
	size_t n = 32 + 6 * json_string_length(in), i;
	const char *name;
	json_t *value;

	json_array_foreach (in, i, value)
		n += size_bound(value);
	json_object_foreach ((json_t *)(uintptr_t)in, name, value)
		n += 6 * strlen(name) + size_bound(value);
	return n;
}

/* IN is what M was decoded from. Almost all monitors are far too small to be encoded for this. */
static void check_size(
	const struct monitor *m, const json_t *in, const char *path, struct problems *problems)
{
	json_t *wire;
	size_t n;

	if (size_bound(in) < MONITOR_MAX_BYTES / 2)
		return;
	wire = schema_encode(&monitor_schema, SCHEMA_WIRE, m);
	n = json_dumpb(wire, NULL, 0, JSON_COMPACT);
	json_decref(wire);
	if (n > MONITOR_MAX_BYTES)
		problems_add(problems, path, "is %zu bytes long in total; accepted: at most %d", n,
			MONITOR_MAX_BYTES);
}

struct newest_option {
	enum min_version since;
	char *path;
};

/* A probe skips unknown members, except in objects that are `whole`. */
static void note_option(void *arg, const struct field_place *at)
{
	struct newest_option *newest = arg;

	if (!at->is_in_whole || at->field->since <= newest->since)
		return;
	newest->since = at->field->since;
	join_path(newest->path, "", at->path);
}

enum min_version monitor_newest_option(const struct monitor *m, char path[MONITOR_PATH_SIZE])
{
	struct newest_option newest = {SINCE_ANY, path};

	path[0] = '\0';
	schema_each_marked(&monitor_schema, m, FIELD_NEW, note_option, &newest);
	return newest.since;
}

void monitor_settle(struct monitor *m)
{
	m->since = monitor_newest_option(m, (char[MONITOR_PATH_SIZE]){});
	journey_settle(m);
	if (!check_traits(m->type)->witnessed)
		return;
	m->interval_ms = WITNESS_INTERVAL_MS;
	m->timeout_ms = TIMEOUT_DEFAULT_MS;
	m->quorum = (struct quorum_policy){.seats = 1,
		.per_seat = 1,
		.down = {SHARE_MAJORITY, 0},
		.up = {SHARE_AUTO, 0},
		.domain = DOMAIN_REGION,
		.dispute_ms = UNSET,
		.undetermined_after_ms = UNSET};
}

/* Whether M begins without TLS, and has what earlier releases stored there if no thresholds were
 * stated: none up to 0.10.0, and only the warning once 0.11.0 had written it again. */
static bool has_former_default_days(const struct monitor *m)
{
	const struct threshold_days *days = &m->expect->certificate_days;

	return (days->warning_days == UNSET || days->warning_days == CERTIFICATE_WARNING) &&
	       days->critical_days == UNSET && m->target && !monitor_uses_tls(m) &&
	       monitor_may_see_certificate(m);
}

void monitor_migrate(struct monitor *m)
{
	if (!has_former_default_days(m) || m->expect->certificate_days_stated)
		return;
	m->expect->certificate_days.warning_days = CERTIFICATE_WARNING;
	m->expect->certificate_days.critical_days = CERTIFICATE_CRITICAL;
}

int monitor_decode(const json_t *in, unsigned flags, const char *path, struct monitor *out,
	struct problems *problems)
{
	bool people = (flags & SCHEMA_WIRE) == 0 && json_is_object(in);
	json_t *regular = people ? json_copy((json_t *)(uintptr_t)in) : NULL;
	size_t before = problems->n, total = problems->total;
	const char *form = NULL;
	bool stated = monitor_is_given(json_object_get(in, "expect"), "certificate_days");

	if (people) {
		form = expand_short_form(regular, path, problems);
		monitor_add_defaults(regular);
		in = regular;
	}
	if (schema_decode_at(&monitor_schema, flags, in, out, path, problems) == 0) {
		monitor_hosts_to_ascii(out);
		if (people && out->type == CHECK_DNS)
			dns_check_input(out, path, problems);
		check_size(out, in, path, problems);
		if (people) {
			journey_check_slots(out, path, problems);
			url_secrets_derive(out, path, problems);
		}
		if (people && problems->total == total)
			host_list_check_input(out, path, problems);
	}
	if (people)
		out->expect->certificate_days_stated =
			problems->total == total && stated &&
			(certificate_days_are_default(out->expect) || has_former_default_days(out));
	monitor_settle(out);
	if (form != NULL)
		rename_target(problems, before, path, form);
	journey_name_problems(problems, before, in);
	json_decref(regular);
	return problems->total == total ? 0 : -1;
}

/*
 * The inverse of fill_in(): adds what the people's form has to say so that reading it gives the
 * same monitor.
 */
static void say_what_differs(json_t *monitor, const struct monitor *m, unsigned flags)
{
	json_t *inner, *given;

	if ((flags & SCHEMA_FULL) == 0)
		follow_abridge(monitor, m);
	if (m->type == CHECK_BROWSER) {
		char text[DURATION_TEXT_SIZE];
		json_object_set_new(
			monitor, "interval", json_string(duration_format(m->interval_ms, text)));
		json_object_set_new(
			monitor, "timeout", json_string(duration_format(m->timeout_ms, text)));
	}
	if ((m->type == CHECK_BROWSER || monitor_changes_target(m)) &&
		(inner = monitor_own_object(monitor, "quorum")) != NULL)
		json_object_set_new(inner, "rounds", json_integer(m->quorum.rounds));
	target_defaults_turn_off(monitor);
	if (!monitor_may_see_certificate(m))
		return;
	inner = monitor_own_object(monitor, "expect");
	ensure(inner != NULL);
	given = json_object_get(inner, "certificate_days");
	if (given == NULL) {
		json_object_set_new(inner, "certificate_days", json_object());
	} else if ((flags & SCHEMA_FULL) == 0 && certificate_days_are_default(m->expect)) {
		json_object_del(inner, "certificate_days");
		if (json_object_size(inner) == 0)
			json_object_del(monitor, "expect");
	}
}

json_t *monitor_encode(const struct monitor *m, unsigned flags)
{
	json_t *out = schema_encode(&monitor_schema, flags, m);

	if ((flags & SCHEMA_WIRE) == 0)
		say_what_differs(out, m, flags);
	return out;
}

void monitor_drop_report(json_t *object)
{
	static const char *const names[] = {
		"state", "since", "warnings", "pause", "maintenance", "rule", "first_results"};

	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		json_object_del(object, names[i]);
}

void monitor_clear(struct monitor *m)
{
	schema_clear(&monitor_schema, m);
}

static json_t *check_part(const struct monitor *m)
{
	static const char *const others[] = {"id", "revision", "external_id", "name", "service",
		"memo", "labels", "parents", "alert", "source", "retargeted_at"};
	json_t *part = schema_encode(&monitor_schema, SCHEMA_WIRE | SCHEMA_FULL, m);

	for (size_t i = 0; i < ARRAY_LEN(others); i++)
		json_object_del(part, others[i]);
	return part;
}

bool monitor_same_check(const struct monitor *a, const struct monitor *b)
{
	json_t *x = check_part(a), *y = check_part(b);
	bool same = json_equal(x, y);

	json_decref(x);
	json_decref(y);
	return same;
}

/* Appends the names of the members in which the objects A and B differ, each after PREFIX. */
static void add_differences(json_t *a, json_t *b, const char *prefix, json_t *out)
{
	json_t *both = json_object(), *value;
	const char *name;

	json_object_update(both, a);
	json_object_update(both, b);
	json_object_foreach (both, name, value) {
		json_t *x = json_object_get(a, name), *y = json_object_get(b, name);
		bool is_group =
			!*prefix && (strcmp(name, "request") == 0 || strcmp(name, "expect") == 0);
		char *path = mem_printf("%s%s%s", prefix, name, is_group ? "." : "");
		if (is_group)
			add_differences(x, y, path, out);
		else if (!json_equal(x, y))
			json_array_append_new(out, json_string(path));
		free(path);
	}
	json_decref(both);
}

json_t *monitor_edited_options(const struct monitor *a, const struct monitor *b)
{
	json_t *x = check_part(a), *y = check_part(b), *out = json_array();

	json_object_set(y, "interval", json_object_get(x, "interval"));
	json_object_set(y, "quorum", json_object_get(x, "quorum"));
	add_differences(x, y, "", out);
	json_decref(x);
	json_decref(y);
	return out;
}

static bool is_organization(const char *name)
{
	size_t n = strlen(name);
	return n >= 1 && n <= ORGANIZATION_MAX_BYTES && !strchr("._-", name[0]) &&
	       strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789._-") == n;
}

int organization_check(const void *value, const char **why)
{
	const char *name = *(char *const *)value;
	*why = "a name of an organization: lower-case letters, digits, '.', '_' and '-', beginning "
	       "with a letter or digit";
	return !name || is_organization(name) ? 0 : -1;
}

const char *monitor_organization(const struct monitor *m)
{
	return m->organization ? m->organization : ORGANIZATION_DEFAULT;
}
