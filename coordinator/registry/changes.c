// SPDX-License-Identifier: MIT
/* What differs between two versions of an object: [{"path", "from", "to"}]. Secrets are compared, but shown as "[redacted]". */
#include "coordinator/registry/internal.h"

#include "proto/base/mem.h"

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

/* Objects are compared member by member, everything else as a whole. */
static void diff(struct side from, struct side to, const char *path, json_t *changes)
{
	const char *name;
	json_t *value;

	if (same(from, to))
		return;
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

/* Takes all four. */
static json_t *between(json_t *old, json_t *old_shown, json_t *now, json_t *now_shown)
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
	return between(monitor_encode(old, SCHEMA_FULL),
		monitor_encode(old, SCHEMA_FULL | SCHEMA_REDACT), monitor_encode(now, SCHEMA_FULL),
		monitor_encode(now, SCHEMA_FULL | SCHEMA_REDACT));
}

json_t *object_changes(const struct schema *schema, const void *old, const void *now)
{
	if (!old || !now)
		return json_pack("[{s:s, s:o, s:o}]", "path", "", "from",
			old ? schema_encode(schema, SCHEMA_REDACT, old) : json_null(), "to",
			now ? schema_encode(schema, SCHEMA_REDACT, now) : json_null());
	return between(schema_encode(schema, SCHEMA_FULL, old),
		schema_encode(schema, SCHEMA_FULL | SCHEMA_REDACT, old),
		schema_encode(schema, SCHEMA_FULL, now),
		schema_encode(schema, SCHEMA_FULL | SCHEMA_REDACT, now));
}

json_t *document_changes(json_t *old, json_t *now)
{
	return between(json_incref(old), json_incref(old), json_incref(now), json_incref(now));
}
