// SPDX-License-Identifier: MIT
/* The committed objects of each organization, so that the work for one of its monitors does not
 * grow with the objects of the others. */
#include "coordinator/registry/internal.h"

#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

struct owned_list {
	struct entry *entries; /* in the order of creation */
	UT_hash_handle hh;
	char owner[]; /* "": none */
};

static struct owned_list *find_owned_list(const struct collection *c, const char *owner)
{
	struct owned_list *list;

	HASH_FIND_STR(c->by_owner, owner ? owner : "", list);
	return list;
}

static int creation_order(const struct entry *a, const struct entry *b)
{
	return a->number < b->number ? -1 : 1;
}

void owned_add(struct collection *c, const struct object_type *type, void *object)
{
	const char *owner = object_owner(type, object) ? object_owner(type, object) : "";
	struct owned_list *list = find_owned_list(c, owner);
	struct entry *e = entry_of(object);

	if (!list) {
		list = mem_alloc(sizeof(*list) + strlen(owner) + 1);
		memcpy(list->owner, owner, strlen(owner));
		HASH_ADD_STR(c->by_owner, owner, list);
	}
	if (!list->entries || list->entries->prev_owned->number < e->number)
		DL_APPEND2(list->entries, e, prev_owned, next_owned);
	else
		DL_INSERT_INORDER2(list->entries, e, creation_order, prev_owned, next_owned);
}

void owned_remove(struct collection *c, const struct object_type *type, void *object)
{
	struct owned_list *list = find_owned_list(c, object_owner(type, object));
	struct entry *e = entry_of(object);

	ensure(list);
	DL_DELETE2(list->entries, e, prev_owned, next_owned);
	if (list->entries)
		return;
	HASH_DEL(c->by_owner, list);
	free(list);
}

void owned_clear(struct collection *c)
{
	struct owned_list *list, *next;

	HASH_ITER (hh, c->by_owner, list, next) {
		HASH_DEL(c->by_owner, list);
		free(list);
	}
}

struct owned_walk owned_walk(
	struct registry *r, const struct object_type *type, const char *organization)
{
	const struct collection *c = &r->collection[type->kind];
	const struct owned_list *shared = find_owned_list(c, NULL),
				*own = find_owned_list(
					c, organization ? organization : ORGANIZATION_DEFAULT);

	if (r->entered)
		return (struct owned_walk){.registry = r, .type = type};
	return (struct owned_walk){.own = own ? own->entries : NULL,
		.shared = shared && shared != own ? shared->entries : NULL};
}

void *owned_next(struct owned_walk *w)
{
	if (w->registry)
		return w->last = objects_next(w->registry, w->type, w->last);
	struct entry **first =
		!w->shared || (w->own && w->own->number < w->shared->number) ? &w->own : &w->shared;
	struct entry *e = *first;

	if (!e)
		return NULL;
	*first = e->next_owned;
	return e->object;
}
