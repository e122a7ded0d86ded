// SPDX-License-Identifier: MIT
/* Prepares a monitor from a request for the registry. What was "[redacted]" when it was read stays
 * as it is stored. */
#include "coordinator/api/handlers.h"

#include "coordinator/registry/receivers/customer_guard.h"
#include "coordinator/registry/zones.h"
#include "proto/base/utf8.h"

#include <stdio.h>
#include <string.h>

#define REDACTED "[redacted]"

/*
 * Which item of the list STORED the item IN is, number I of N: the one with its name; without
 * names, the one at its place if no item was added or removed. More than STORED has: none of them.
 */
static size_t same_item(const json_t *in, size_t i, size_t n, const json_t *stored)
{
	const json_t *name = json_object_get(in, "name"), *item;
	size_t k;

	if (!name)
		return n == json_array_size(stored) ? i : SIZE_MAX;
	json_array_foreach (stored, k, item)
		if (json_equal(json_object_get(item, "name"), name))
			return k;
	return SIZE_MAX;
}

static json_t *restore(const json_t *in, const json_t *redacted, const json_t *stored)
{
	const char *name;
	json_t *out, *value;
	size_t i;

	if (json_is_string(in) && json_is_string(redacted) &&
		strcmp(json_string_value(in), REDACTED) == 0 &&
		strcmp(json_string_value(redacted), REDACTED) == 0)
		return json_incref((json_t *)(uintptr_t)stored);
	if (json_is_array(in) && json_is_array(redacted) && json_is_array(stored)) {
		out = json_array();
		json_array_foreach (in, i, value) {
			size_t at = same_item(value, i, json_array_size(in), redacted);
			json_array_append_new(out, restore(value, json_array_get(redacted, at),
							   json_array_get(stored, at)));
		}
		return out;
	}
	if (!json_is_object(in) || !json_is_object(redacted) || !json_is_object(stored))
		return json_incref((json_t *)(uintptr_t)in);
	out = json_object();
	json_object_foreach ((json_t *)(uintptr_t)in, name, value)
		json_object_set_new(out, name,
			restore(value, json_object_get(redacted, name),
				json_object_get(stored, name)));
	return out;
}

/*
 * Whether a marker "[redacted]" is left, which would be stored as the value. The parser has
 * bounded the depth.
 */
static void refuse_redacted(const json_t *in, const char *path, struct problems *problems)
{
	const char *name;
	json_t *value;
	size_t i;

	if (json_is_string(in) && strcmp(json_string_value(in), REDACTED) == 0)
		problems_add(problems, path,
			"'%s' is a placeholder for a stored secret, but no such secret is stored",
			REDACTED);
	json_array_foreach (in, i, value) {
		char item[160];

		snprintf(item, sizeof(item), "%s[%zu]", path, i);
		refuse_redacted(value, utf8_trim(item), problems);
	}
	json_object_foreach ((json_t *)(uintptr_t)in, name, value) {
		char inner[160];

		snprintf(inner, sizeof(inner), "%s%s%s", path, path[0] ? "." : "", name);
		refuse_redacted(value, utf8_trim(inner), problems);
	}
}

/* Returns the organization of a monitor that names none, or NULL if it is ambiguous. */
static const char *owner_of(const char *scope, const struct monitor *stored)
{
	if (stored)
		return stored->organization;
	return scope_is_wide(scope) ? NULL : scope;
}

/* The caller owns OUT. */
static void set_organization(const char *scope, json_t *out, const struct monitor *stored,
	const char *path, struct problems *problems)
{
	const json_t *given = json_object_get(out, "organization");
	const char *says = json_string_value(given), *owner = owner_of(scope, stored);
	bool missing = !given || json_is_null(given);

	if (missing && owner)
		json_object_set_new(out, "organization", json_string(owner));
	else if (scope && !(says && registry_sees(scope, says)))
		scope_refuse(scope, missing, path, "organization", problems);
}

bool monitor_input_has_redacted(const json_t *in)
{
	const char *name;
	json_t *value;
	size_t i;

	if (json_is_string(in))
		return strcmp(json_string_value(in), REDACTED) == 0;
	json_array_foreach (in, i, value)
		if (monitor_input_has_redacted(value))
			return true;
	json_object_foreach ((json_t *)(uintptr_t)in, name, value)
		if (monitor_input_has_redacted(value))
			return true;
	return false;
}

static json_t *restore_from(const json_t *in, const struct monitor *stored)
{
	json_t *redacted = stored ? monitor_encode(stored, SCHEMA_REDACT | SCHEMA_FULL) : NULL;
	json_t *whole = stored ? monitor_encode(stored, SCHEMA_FULL) : NULL;
	json_t *restored = restore(in, redacted, whole);

	json_decref(redacted);
	json_decref(whole);
	return restored;
}

/* Members that only answers have are read-only, like the id: they are accepted and ignored. */
json_t *monitor_input(struct registry *registry, const char *scope, const json_t *in,
	const struct monitor *stored, const char *path, struct problems *problems)
{
	bool redacted = monitor_input_has_redacted(in);
	json_t *restored =
		redacted ? restore_from(in, stored) : json_incref((json_t *)(uintptr_t)in);
	json_t *out = json_is_object(restored) ? json_copy(restored) : json_incref(restored);

	monitor_drop_report(out);
	if (json_is_object(out))
		set_organization(scope, out, stored, path, problems);
	out = monitor_fill_in(registry, out);
	guard_check_monitor(registry, scope, out, path, problems);
	if (redacted)
		refuse_redacted(out, path, problems);
	json_decref(restored);
	return out;
}
