// SPDX-License-Identifier: MIT
#include "coordinator/registry/names/referrers.h"

#include "coordinator/registry/files/apply_internal.h"
#include "coordinator/registry/reporting/exclusions.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/maintenance.h"
#include "coordinator/registry/mutes.h"
#include "coordinator/registry/reporting/objectives.h"
#include "coordinator/registry/receivers/receivers.h"
#include "coordinator/registry/receivers/receivers_people.h"
#include "coordinator/registry/references.h"
#include "coordinator/registry/access/shared_graphs.h"
#include "coordinator/registry/status_pages/status_page.h"
#include "proto/base/i18n.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

/* Only parents and channels are stored by name. The others hold ids, which a rename keeps and a
 * move does not. */
// clang-format off
const struct referrer referrers[] = {
	{&monitor_type, &monitor_type, "parents", offsetof(struct monitor, parents), .prevents = FATE_REMOVED | FATE_MOVED | FATE_RENAMED},
	{&objective_type, &monitor_type, "monitors", offsetof(struct objective, about.monitors), .shows_past = true},
	{&status_page_type, &monitor_type, "components", offsetof(struct status_component, about.monitors),
	 .list = offsetof(struct status_page, components), .item_bytes = sizeof(struct status_component), .shows_past = true},
	/* A site is often removed during its maintenance. A moved one would alert, although the
	 * window goes on. */
	{&maintenance_type, &monitor_type, "monitors", offsetof(struct maintenance, about.monitors), .prevents = FATE_MOVED},
	/* The reports have the past of a former monitor under its id. */
	{&exclusion_type, &monitor_type, "monitors", offsetof(struct excluded_period, about.monitors), .prevents = 0},
	/* A mute expires, and mute_after_move() gives a moved monitor its own. */
	{&mute_type, &monitor_type, "monitors", offsetof(struct mute, about.monitors), .prevents = 0},
	/* The link stops working, and registry_expire_shared_graphs() removes it. */
	{&shared_graph_type, &monitor_type, "monitor", offsetof(struct shared_graph, monitor), .single = true, .prevents = 0},
	/* `formerly` keeps the old name working, so only a rename without it is a removal. */
	{&status_page_type, &receivers_type, "email_channel", offsetof(struct status_page, email_channel), .single = true,
	 .prevents = FATE_REMOVED},
	{0},
};
// clang-format on

void referrer_each_name(const struct referrer *row, const void *object,
	void (*fn)(void *arg, const char *name), void *arg)
{
	const struct list *list = row->list ? OBJECT_MEMBER(object, row->list) : NULL;

	for (size_t i = 0; i < (list ? list->n : 1); i++) {
		const void *item = list ? OBJECT_MEMBER(list->item, i * row->item_bytes) : object;
		void *member = OBJECT_MEMBER(item, row->names);
		struct strings names =
			row->single ? (struct strings){member, 1} : *(struct strings *)member;

		for (size_t k = 0; k < names.n; k++)
			if (names.item[k])
				fn(arg, names.item[k]);
	}
}

/* One object whose references are being checked. */
struct check {
	struct registry *registry;
	const struct referrer *row;
	const void *object;
	const char *path;
	struct problems *problems;
	const json_t *leaving;             /* the names of monitors, by their ids */
	const struct receivers *old, *now; /* for channels */
};

static void report_in_use(const struct check *c, const char *noun, const char *name)
{
	const char *user = object_name(c->row->from, c->object);
	char id[ID_TEXT_SIZE];

	problems_add(c->problems, c->path,
		"%s '%.64s' is in use: %s '%.64s' names it in '%s'; change that first", tr(noun),
		name, tr(c->row->from->noun), user ? user : id_format(c->object, id),
		c->row->member);
}

static bool applies(
	const struct referrer *row, const struct object_type *to, enum referent_fate fate)
{
	return row->to == to && (row->prevents & fate);
}

/* Within a transaction, the objects are those that it would leave. */
static void check_objects(struct check *c, const struct object_type *to, enum referent_fate fate,
	void (*check_name)(void *arg, const char *name))
{
	for (c->row = referrers; c->row->from; c->row++) {
		const struct object_type *from = c->row->from;

		if (from == &monitor_type || !applies(c->row, to, fate))
			continue;
		for (c->object = NULL; (c->object = objects_next(c->registry, from, c->object));)
			if (!from->is_over || !from->is_over(c->object, c->object))
				referrer_each_name(c->row, c->object, check_name, c);
	}
}

/* ---- monitors that other monitors name */

struct child_check {
	struct check check;
	const struct monitor *parent;
	enum referent_fate fate;
	struct mark *marks;
};

/* A new monitor may take the place of a removed one. After a rename, that would silently change the
 * parent. */
static void check_parent(void *arg, const char *text)
{
	const struct child_check *c = arg;
	const struct monitor *child = c->check.object, *after;
	const struct registered *before = registry_parent(c->check.registry, child, text);

	if (!before || &before->m != c->parent)
		return;
	after = c->marks ? registry_parent_after(c->check.registry, c->marks, child, text) : NULL;
	if (c->fate != FATE_RENAMED && !after)
		report_in_use(&c->check, monitor_type.noun, c->parent->name);
	else if (c->fate == FATE_RENAMED && (!after || !id_equal(&after->id, &c->parent->id)))
		problems_add(c->check.problems, c->check.path,
			"'%.64s' names this monitor as a parent, by its old name '%.64s'; change both in "
			"one request, or name parents by external_id",
			child->name, text);
}

/* The plan checks the parents of its own monitors. One problem is enough for a parent with many
 * children. */
static void check_children(struct child_check *c, const char *text, size_t problems_before)
{
	char id[ID_TEXT_SIZE];

	for (const struct reference *at =
			references_first(c->check.registry, REFERENT_PARENT, text);
		at && c->check.problems->total == problems_before; at = at->next) {
		c->check.object = &at->entry->m;
		if (!plan_marked(c->marks, 'i', NULL, id_format(&at->entry->m.id, id)) &&
			!plan_marked(c->marks, 'r', NULL, id))
			referrer_each_name(c->check.row, c->check.object, check_parent, c);
	}
}

void referrers_check_monitors(struct registry *r, const struct monitor *old,
	enum referent_fate fate, struct mark *marks, const char *path, struct problems *p)
{
	struct child_check c = {
		.check = {.registry = r, .row = referrers, .path = path, .problems = p},
		.parent = old,
		.fate = fate,
		.marks = marks};
	char id[ID_TEXT_SIZE];
	const char *texts[] = {id_format(&old->id, id), old->name, old->external_id};
	size_t before = p->total;

	for (size_t i = 0; applies(c.check.row, &monitor_type, fate) && i < ARRAY_LEN(texts); i++) {
		if (!texts[i])
			continue;
		char *qualified = mem_printf("%s/%s", old->organization, texts[i]);

		check_children(&c, texts[i], before);
		check_children(&c, qualified, before);
		free(qualified);
	}
}

static void add_children(
	struct registry *r, const struct monitor *parent, const char *text, json_t *out)
{
	char id[ID_TEXT_SIZE];

	for (const struct reference *at = references_first(r, REFERENT_PARENT, text); at;
		at = at->next) {
		const struct monitor *child = &at->entry->m;
		const struct registered *found = registry_parent(r, child, text);

		if (found && &found->m == parent)
			json_object_set_new(
				out, id_format(&child->id, id), json_string(child->name));
	}
}

json_t *referrers_children(struct registry *r, const struct monitor *parent)
{
	char id[ID_TEXT_SIZE];
	const char *texts[] = {id_format(&parent->id, id), parent->name, parent->external_id};
	json_t *out = json_object();

	for (size_t i = 0; i < ARRAY_LEN(texts) && texts[i]; i++) {
		char *qualified = mem_printf("%s/%s", parent->organization, texts[i]);

		add_children(r, parent, texts[i], out);
		add_children(r, parent, qualified, out);
		free(qualified);
	}
	return out;
}

/* ---- monitors that other objects name */

static void check_monitor(void *arg, const char *id)
{
	const struct check *c = arg;
	const char *name = member_text(c->leaving, id);

	if (name)
		report_in_use(c, monitor_type.noun, name);
}

void referrers_check_objects(struct registry *r, const struct plan_item *items, size_t n,
	enum referent_fate fate, const char *path, struct problems *p)
{
	json_t *leaving = json_object();
	struct check c = {.registry = r, .path = path, .problems = p, .leaving = leaving};
	char id[ID_TEXT_SIZE];

	for (size_t i = 0; i < n; i++)
		if (items[i].kind == PLAN_REMOVE)
			json_object_set_new(leaving, id_format(&items[i].m.id, id),
				json_string(items[i].m.name));
	if (json_object_size(leaving) > 0)
		check_objects(&c, &monitor_type, fate, check_monitor);
	json_decref(leaving);
}

void referrers_check_removal(struct registry *r, const struct monitor *m, struct problems *p)
{
	const struct plan_item item = {.kind = PLAN_REMOVE, .m = {.id = m->id, .name = m->name}};

	referrers_check_monitors(r, m, FATE_REMOVED, NULL, "name", p);
	referrers_check_objects(r, &item, 1, FATE_REMOVED, "name", p);
}

/* ---- channels */

bool referrers_find_email(const struct receivers *rc, const char *name)
{
	size_t n = rc ? strlen(rc->organization) : 0;

	if (strcmp(name, EMAIL_SENDER) == 0)
		return receivers_sender(rc, &person_ways[WAY_EMAIL]) != NULL;
	if (!rc || strncmp(name, rc->organization, n) != 0 || name[n] != '/')
		return false;
	char *present = receivers_present_name(rc, name + n + 1);
	const json_t *channel = item_with(rc->channels, "name", present);

	free(present);
	return json_object_get(channel, "email") != NULL;
}

static void check_channel(void *arg, const char *name)
{
	const struct check *c = arg;
	const struct status_page *page = c->object;
	bool sender = strcmp(name, EMAIL_SENDER) == 0;

	if (!referrers_find_email(c->old, name) || referrers_find_email(c->now, name))
		return;
	if (!sender)
		report_in_use(c, "channel", name);
	else if (strcmp(page->organization, c->old->organization) == 0)
		problems_add(c->problems, "senders",
			"status page '%.64s' sends its emails through the mail server; change that first",
			page->name);
}

void referrers_check_channels(struct registry *r, const struct receivers *old,
	const struct receivers *now, struct problems *p)
{
	struct check c = {.registry = r, .path = "channels", .problems = p, .old = old, .now = now};

	check_objects(&c, &receivers_type, FATE_REMOVED, check_channel);
}
