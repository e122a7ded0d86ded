// SPDX-License-Identifier: MIT
/* What differs between two versions of an object: [{"path", "from", "to"}]. Secrets are compared,
 * but shown as "[redacted]". */
#include "coordinator/registry/internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

struct side {
	const json_t *whole, *shown; /* with secrets, and without */
};

static struct side member(struct side s, const char *name)
{
	return (struct side){json_object_get(s.whole, name), json_object_get(s.shown, name)};
}

static json_t *shown_or_null(struct side s)
{
	return s.shown ? json_incref((json_t *)(uintptr_t)s.shown) : json_null();
}

static bool same(struct side a, struct side b)
{
	return a.whole == b.whole || (a.whole && b.whole && json_equal(a.whole, b.whole));
}

/* ---- lists of objects */

static void diff(struct side from, struct side to, const char *path, json_t *changes);

static struct side item(struct side s, size_t i)
{
	return (struct side){json_array_get(s.whole, i), json_array_get(s.shown, i)};
}

static size_t size_of(struct side s)
{
	return json_array_size(s.whole);
}

static bool is_object_list(struct side s)
{
	for (size_t i = 0; i < size_of(s); i++)
		if (!json_is_object(item(s, i).whole))
			return false;
	return !s.whole || json_is_array(s.whole);
}

static const char *name_at(struct side s, size_t i)
{
	return json_string_value(json_object_get(item(s, i).whole, "name"));
}

/* The index of the first item with NAME; the size of the list if there is none. */
static size_t index_of(struct side s, const char *name)
{
	size_t i = 0;

	while (i < size_of(s) && !text_same(name_at(s, i), name))
		i++;
	return i;
}

static bool has_unique_names(struct side s)
{
	for (size_t i = 0; i < size_of(s); i++)
		if (!name_at(s, i) || index_of(s, name_at(s, i)) != i)
			return false;
	return true;
}

/* The names of S that OTHER has, too, in the order of S. */
static json_t *common_names(struct side s, struct side other)
{
	json_t *names = json_array();

	for (size_t i = 0; i < size_of(s); i++)
		if (index_of(other, name_at(s, i)) < size_of(other))
			json_array_append_new(names, json_string(name_at(s, i)));
	return names;
}

static void diff_name(
	struct side from, struct side to, const char *name, const char *path, json_t *changes)
{
	char *inner = mem_printf("%s[%s]", path, name);

	diff(item(from, index_of(from, name)), item(to, index_of(to, name)), inner, changes);
	free(inner);
}

/* Another order is a change of the list itself, shown by its names. */
static void diff_by_name(struct side from, struct side to, const char *path, json_t *changes)
{
	json_t *before = common_names(from, to), *after = common_names(to, from);

	for (size_t i = 0; i < size_of(to); i++)
		diff_name(from, to, name_at(to, i), path, changes);
	for (size_t i = 0; i < size_of(from); i++)
		if (index_of(to, name_at(from, i)) == size_of(to))
			diff_name(from, to, name_at(from, i), path, changes);
	diff((struct side){before, before}, (struct side){after, after}, path, changes);
	json_decref(before);
	json_decref(after);
}

/* The common end is left out, so that one item more or less does not make all later ones differ. */
static void diff_by_position(struct side from, struct side to, const char *path, json_t *changes)
{
	static const struct side none;
	size_t n_from = size_of(from), n_to = size_of(to);

	while (n_from > 0 && n_to > 0 && same(item(from, n_from - 1), item(to, n_to - 1))) {
		n_from--;
		n_to--;
	}
	for (size_t i = 0; i < n_from || i < n_to; i++) {
		char *inner = mem_printf("%s[%zu]", path, i);

		diff(i < n_from ? item(from, i) : none, i < n_to ? item(to, i) : none, inner,
			changes);
		free(inner);
	}
}

/* ---- documents */

/* Objects are compared member by member, lists of objects item by item, and everything else as a
 * whole. */
static void diff(struct side from, struct side to, const char *path, json_t *changes)
{
	const char *name;
	json_t *value;

	if (same(from, to))
		return;
	if (is_object_list(from) && is_object_list(to)) {
		if (has_unique_names(from) && has_unique_names(to))
			diff_by_name(from, to, path, changes);
		else
			diff_by_position(from, to, path, changes);
		return;
	}
	if (!json_is_object(from.whole) || !json_is_object(to.whole)) {
		json_array_append_new(
			changes, json_pack("{s:s, s:o, s:o}", "path", path, "from",
					 shown_or_null(from), "to", shown_or_null(to)));
		return;
	}
	json_object_foreach ((json_t *)(uintptr_t)to.whole, name, value) {
		char *inner = mem_printf("%s%s%s", path, path[0] ? "." : "", name);

		if (path[0] || (strcmp(name, "revision") != 0 && strcmp(name, "id") != 0))
			diff(member(from, name), member(to, name), inner, changes);
		free(inner);
	}
	json_object_foreach ((json_t *)(uintptr_t)from.whole, name, value) {
		char *inner = mem_printf("%s%s%s", path, path[0] ? "." : "", name);

		if (!json_object_get(to.whole, name))
			diff(member(from, name), member(to, name), inner, changes);
		free(inner);
	}
}

/* Takes ownership of all four documents. */
static json_t *diff_documents(json_t *old, json_t *old_shown, json_t *now, json_t *now_shown)
{
	json_t *changes = json_array();

	diff((struct side){old, old_shown}, (struct side){now, now_shown}, "", changes);
	json_decref(old);
	json_decref(old_shown);
	json_decref(now);
	json_decref(now_shown);
	return changes;
}

json_t *monitor_changes(const struct monitor *old, const struct monitor *now)
{
	return diff_documents(monitor_encode(old, SCHEMA_FULL),
		monitor_encode(old, SCHEMA_FULL | SCHEMA_REDACT), monitor_encode(now, SCHEMA_FULL),
		monitor_encode(now, SCHEMA_FULL | SCHEMA_REDACT));
}

json_t *object_changes(const struct schema *schema, const void *old, const void *now)
{
	if (!old || !now)
		return json_pack("[{s:s, s:o, s:o}]", "path", "", "from",
			old ? schema_encode(schema, SCHEMA_REDACT, old) : json_null(), "to",
			now ? schema_encode(schema, SCHEMA_REDACT, now) : json_null());
	return diff_documents(schema_encode(schema, SCHEMA_FULL, old),
		schema_encode(schema, SCHEMA_FULL | SCHEMA_REDACT, old),
		schema_encode(schema, SCHEMA_FULL, now),
		schema_encode(schema, SCHEMA_FULL | SCHEMA_REDACT, now));
}

json_t *document_changes(json_t *old, json_t *now)
{
	return diff_documents(
		json_incref(old), json_incref(old), json_incref(now), json_incref(now));
}
