// SPDX-License-Identifier: MIT
/* Finds the items of a plan: by id, name and external_id. */
#include "coordinator/registry/internal.h"

#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* What an item is found by: its id, name and external_id, each in a set of its own. */
struct mark {
	char key[1 + ORGANIZATION_MAX_BYTES + 1 + NAME_MAX_BYTES * 2 + 8];
	const struct plan_item *item;
	UT_hash_handle hh;
};

static void mark_key(char out[sizeof(((struct mark *)0)->key)], char kind, const char *organization,
	const char *text)
{
	snprintf(out, sizeof(((struct mark *)0)->key), "%c%s/%s", kind,
		kind == 'i' || kind == 'r' ? "" : organization, text);
}

const struct plan_item *plan_marked(
	struct mark *marks, char kind, const char *organization, const char *text)
{
	struct mark *mark;
	char key[sizeof(mark->key)];

	mark_key(key, kind, organization, text);
	HASH_FIND_STR(marks, key, mark);
	return mark ? mark->item : NULL;
}

/* Returns the item that has the mark already, or else marks ITEM and returns NULL. */
const struct plan_item *plan_mark_text(struct mark **marks, char kind, const char *organization,
	const char *text, const struct plan_item *item)
{
	const struct plan_item *other = plan_marked(*marks, kind, organization, text);
	struct mark *mark;

	if (other)
		return other;
	mark = mem_alloc(sizeof(*mark));
	mark_key(mark->key, kind, organization, text);
	mark->item = item;
	HASH_ADD_STR(*marks, key, mark);
	return NULL;
}

const struct plan_item *plan_mark(
	struct mark **marks, char kind, const char *text, const struct plan_item *item)
{
	return plan_mark_text(marks, kind, item->m.organization, text, item);
}

void plan_marks_clear(struct mark **marks)
{
	struct mark *mark, *next;

	HASH_ITER (hh, *marks, mark, next) {
		HASH_DEL(*marks, mark);
		free(mark);
	}
}
