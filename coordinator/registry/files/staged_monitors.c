// SPDX-License-Identifier: MIT
/* Monitors as they would be after a transaction that a plan has joined. */
#include "coordinator/registry/internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

void transaction_join(struct transaction *t, struct plan *plan)
{
	ensure(!t->plan);
	t->plan = plan;
}

/* The index is made at its first use: most transactions with many monitors have nothing that refers
 * to one. */
static struct mark *marks_of(struct transaction *t)
{
	if (t && t->plan && !t->marks)
		plan_mark_all(&t->marks, t->plan);
	return t ? t->marks : NULL;
}

bool staged_supersedes(const struct registry *r, const struct monitor *m)
{
	char id[ID_TEXT_SIZE];

	return plan_marked(marks_of(r->entered), 'i', NULL, id_format(&m->id, id)) != NULL;
}

bool staged_has_monitor(struct registry *r, const char *id)
{
	const struct plan_item *item = plan_marked(marks_of(r->entered), 'i', NULL, id);

	return item ? item->kind != PLAN_REMOVE : registry_monitor_find(r, NULL, id) != NULL;
}

/* ---- the indexes of the plan */

static void add_position(json_t *index, const char *key, size_t i)
{
	json_array_append_new(member_or_add(index, key, json_array), json_integer((json_int_t)i));
}

/* NAME may be NULL. */
static void add_name(
	json_t *index, enum plan_key by, const struct monitor *m, const char *name, size_t i)
{
	char *whole =
		name && by == BY_WHOLE_NAME ? mem_printf("%s/%s", m->organization, name) : NULL;

	if (name)
		add_position(index, whole ? whole : name, i);
	free(whole);
}

static json_t *index_plan(const struct plan *plan, enum plan_key by)
{
	json_t *index = json_object();

	for (size_t i = 0; i < plan->n; i++) {
		const struct monitor *m = &plan->item[i].m;

		if (plan->item[i].kind == PLAN_REMOVE)
			continue;
		if (by == BY_ORGANIZATION) {
			add_position(index, m->organization, i);
			continue;
		}
		add_name(index, by, m, m->name, i);
		add_name(index, by, m, m->external_id, i);
	}
	return index;
}

void staged_each_planned(struct registry *r, enum plan_key by, const char *key,
	void (*visit)(void *arg, const struct monitor *m), void *arg)
{
	struct transaction *t = r->entered;
	const json_t *position;
	size_t i;

	if (!t || !t->plan)
		return;
	if (!t->positions[by])
		t->positions[by] = index_plan(t->plan, by);
	const json_t *positions = json_object_get(t->positions[by], key);

	json_array_foreach (positions, i, position)
		visit(arg, &t->plan->item[json_integer_value(position)].m);
}

const struct monitor *staged_planned(struct registry *r, const char *id)
{
	const struct plan_item *item = plan_marked(marks_of(r->entered), 'i', NULL, id);

	return item && item->kind != PLAN_REMOVE ? &item->m : NULL;
}

/* ---- finding a monitor by a text */

static bool is_called(const struct monitor *m, const char *text)
{
	size_t n = strlen(m->organization);

	return strcmp(m->name, text) == 0 ||
	       (m->external_id && strcmp(m->external_id, text) == 0) ||
	       (strncmp(text, m->organization, n) == 0 && text[n] == '/' &&
		       strcmp(text + n + 1, m->name) == 0);
}

struct name_search {
	const char *scope, *text;
	const struct monitor *found;
	bool is_ambiguous;
};

/* Several keys can lead to the same monitor. */
static void consider_named(void *search, const struct monitor *m)
{
	struct name_search *s = search;

	if (!is_called(m, s->text) || !registry_sees(s->scope, m->organization))
		return;
	s->is_ambiguous |= s->found && s->found != m;
	s->found = m;
}

const struct monitor *staged_monitor(struct registry *r, const char *scope, const char *text)
{
	const struct registered *entry = registry_monitor_find(r, scope, text);
	struct name_search s = {.scope = scope, .text = text};
	char *whole = scope_is_wide(scope) ? NULL : mem_printf("%s/%s", scope, text);
	const struct plan_item *item;
	char id[ID_TEXT_SIZE];

	if (entry && !staged_supersedes(r, &entry->m))
		s.found = &entry->m;
	staged_each_planned(
		r, whole ? BY_WHOLE_NAME : BY_NAME, whole ? whole : text, consider_named, &s);
	free(whole);
	if (strchr(text, '/'))
		staged_each_planned(r, BY_WHOLE_NAME, text, consider_named, &s);
	if (s.found || !entry)
		return s.is_ambiguous ? NULL : s.found;
	/* TEXT is an id, or a name that the monitor has had until now. */
	item = plan_marked(marks_of(r->entered), 'i', NULL, id_format(&entry->m.id, id));
	return item->kind == PLAN_REMOVE ? NULL : &item->m;
}

void staged_each_monitor(struct registry *r,
	void (*fn)(const struct monitor *m, bool in_flight, const char *name, struct problems *p),
	const char *name, struct problems *p)
{
	const struct plan *plan = r->entered ? r->entered->plan : NULL;
	const struct change *change;

	for (size_t i = 0; plan && i < plan->n; i++)
		if (plan->item[i].kind != PLAN_REMOVE)
			fn(&plan->item[i].m, false, name, p);
	DL_FOREACH (r->changes, change) {
		plan = change_plan(change);
		for (size_t i = 0; plan && i < plan->n; i++)
			if (plan->item[i].kind != PLAN_REMOVE && !plan->item[i].empty)
				fn(&plan->item[i].m, true, name, p);
	}
}
