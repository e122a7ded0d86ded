// SPDX-License-Identifier: MIT
#include "coordinator/registry/reporting/listings.h"

#include "coordinator/registry/internal.h"
#include "coordinator/registry/names/names.h"
#include "coordinator/registry/names/referrers.h"
#include "coordinator/registry/shown.h"
#include "proto/base/i18n.h"
#include "proto/base/json_edit.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

/* The row with which objects of TYPE name monitors, or NULL. */
static const struct referrer *row_of(const struct object_type *type)
{
	for (const struct referrer *row = referrers; row->from; row++)
		if (row->from == type && row->to == &monitor_type && type != &monitor_type)
			return row;
	return NULL;
}

static const struct registered *find_registered(struct registry *r, const char *text)
{
	struct id id;

	return id_parse(text, &id) == 0 ? registry_monitor(r, &id) : NULL;
}

/* ---- the last names */

static void add_id(void *arg, const char *id)
{
	if (!json_object_get(arg, id))
		json_object_set_new(arg, id, json_null());
}

void listings_add(struct registry *r, const struct object_type *type, const void *object)
{
	const struct referrer *row = row_of(type);

	if (row && row->shows_past)
		referrer_each_name(row, object, add_id, r->listed);
}

static void set_name(struct registry *r, const struct id *id, const char *name)
{
	char text[ID_TEXT_SIZE];

	if (name && json_object_get(r->listed, id_format(id, text)))
		json_object_set_new(r->listed, text, json_string(name));
}

void listings_note_removal(struct registry *r, const struct monitor *m)
{
	set_name(r, &m->id, shown_monitor(m)->name);
}

static void load_name(void *arg, const struct id *id, const json_t *document)
{
	const char *name = member_text(document, "name");
	char *hidden = name ? shown_former_name(name) : NULL;

	set_name(arg, id, hidden ? hidden : name);
	free(hidden);
}

int listings_load(struct registry *r)
{
	const char *id;
	json_t *name;

	json_object_foreach (r->listed, id, name)
		if (!find_registered(r, id))
			return store_each(r->store, STORE_FORMER, load_name, r);
	return 0;
}

/* ---- the objects that list a monitor */

struct search {
	const char *id;
	bool found;
};

static void compare_id(void *arg, const char *id)
{
	struct search *s = arg;

	s->found = s->found || strcmp(s->id, id) == 0;
}

void listings_warn(struct registry *r, const struct id *id, const char *path, json_t *out)
{
	char text[ID_TEXT_SIZE], message[512];

	if (!json_object_get(r->listed, id_format(id, text)))
		return;
	for (const struct referrer *row = referrers; row->from; row++) {
		if (!row->shows_past)
			continue;
		OBJECTS_FOREACH (r, row->from, const void, object) {
			struct search s = {.id = text};

			referrer_each_name(row, object, compare_id, &s);
			if (!s.found)
				continue;
			tr_format(message, sizeof(message),
				"%s '%.64s' lists this monitor, and keeps only its past after a removal or move",
				tr(row->from->noun), object_name(row->from, object));
			json_add_warning(out, path, json_string(message));
		}
	}
}

/* ---- the former monitors of an object */

struct walk {
	struct registry *registry;
	const char *owner;
	json_t *out;
	const char *text, *found;
	size_t n;
};

/* Whether the monitor ID is gone, or will be after the transaction that is entered. *NAME gets its
 * last name, or NULL. */
static bool is_former(const struct walk *w, const char *id, const char **name)
{
	const struct registered *entry = find_registered(w->registry, id);

	/* Version 0.1 kept the id of a moved monitor, whose name now belongs to another
	 * organization and stays hidden. */
	if (entry && !registry_sees(w->owner, entry->m.organization)) {
		*name = NULL;
		return true;
	}
	*name = entry ? shown_monitor(&entry->m)->name : member_text(w->registry->listed, id);
	return !staged_has_monitor(w->registry, id);
}

static struct walk walk(struct walk w, const struct object_type *type, const void *object,
	void (*fn)(void *arg, const char *id))
{
	const struct referrer *row = row_of(type);

	w.owner = object_owner(type, object);
	if (row)
		referrer_each_name(row, object, fn, &w);
	return w;
}

static void count_former(void *arg, const char *id)
{
	struct walk *w = arg;
	const char *name;

	w->n += is_former(w, id, &name);
}

size_t listings_count_former(struct registry *r, const struct object_type *type, const void *object)
{
	return walk((struct walk){.registry = r}, type, object, count_former).n;
}

static void warn_of_former(void *arg, const char *id)
{
	const struct walk *w = arg;
	const char *name;
	char message[512];

	if (!is_former(w, id, &name))
		return;
	tr_format(message, sizeof(message),
		"monitor '%.200s' is removed or moved, so only its past counts", name ? name : id);
	json_add_warning(w->out, "monitors", json_string(message));
}

void listings_warn_of_former(
	struct registry *r, const struct object_type *type, const void *object, json_t *out)
{
	if (row_of(type) && row_of(type)->shows_past)
		(void)walk((struct walk){.registry = r, .out = out}, type, object, warn_of_former);
}

static void match_former(void *arg, const char *id)
{
	struct walk *w = arg;
	size_t n = w->owner ? strlen(w->owner) : 0;
	bool qualified = n > 0 && strncmp(w->text, w->owner, n) == 0 && w->text[n] == '/';
	const char *name;

	if (w->found || !is_former(w, id, &name))
		return;
	if (strcmp(id, w->text) == 0 ||
		(name && (name_same(name, w->text) ||
				 (qualified && name_same(name, w->text + n + 1)))))
		w->found = id;
}

const char *listings_find_former(
	struct registry *r, const struct object_type *type, const void *object, const char *text)
{
	return walk((struct walk){.registry = r, .text = text}, type, object, match_former).found;
}
