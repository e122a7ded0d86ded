// SPDX-License-Identifier: MIT
/* Monitors as they would be after a transaction that a plan has joined. */
#include "coordinator/registry/internal.h"

#include "proto/base/mem.h"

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

const struct monitor *transaction_monitor(struct transaction *t, const struct monitor *m)
{
	char id[ID_TEXT_SIZE];
	const struct plan_item *item = plan_marked(marks_of(t), 'i', NULL, id_format(&m->id, id));

	return !item ? m : item->kind == PLAN_REMOVE ? NULL : &item->m;
}

bool staged_has_monitor(struct registry *r, const char *id)
{
	const struct plan_item *item = plan_marked(marks_of(r->entered), 'i', NULL, id);

	return item ? item->kind != PLAN_REMOVE : registry_monitor_find(r, NULL, id) != NULL;
}

static bool is_called(const struct monitor *m, const char *text)
{
	size_t n = strlen(m->organization);

	return strcmp(m->name, text) == 0 ||
	       (m->external_id && strcmp(m->external_id, text) == 0) ||
	       (strncmp(text, m->organization, n) == 0 && text[n] == '/' &&
		       strcmp(text + n + 1, m->name) == 0);
}

const struct monitor *staged_monitor(struct registry *r, const char *scope, const char *text)
{
	const struct plan *plan = r->entered ? r->entered->plan : NULL;
	const struct registered *entry = registry_monitor_find(r, scope, text);
	const struct monitor *found = NULL;
	const struct plan_item *item;
	char id[ID_TEXT_SIZE];
	int n = 0;

	if (entry && !staged_supersedes(r, &entry->m)) {
		found = &entry->m;
		n++;
	}
	for (size_t i = 0; plan && i < plan->n; i++)
		if (plan->item[i].kind != PLAN_REMOVE && is_called(&plan->item[i].m, text) &&
			registry_sees(scope, plan->item[i].m.organization)) {
			found = &plan->item[i].m;
			n++;
		}
	if (n > 0 || !entry)
		return n == 1 ? found : NULL;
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
