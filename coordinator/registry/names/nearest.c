// SPDX-License-Identifier: MIT
/* Suggests the most similar existing name for one that was not found. */
#include "coordinator/registry/internal.h"

#include "coordinator/registry/shown.h"
#include "proto/base/nearest.h"
#include "proto/base/mem.h"

#include <stdlib.h>

#define AMONG_MAX 20000 /* names compared; a hint is not worth more work */
/* One object can have thousands of unknown names, and is validated in one turn of the loop. */
#define TRANSACTION_AMONG_MAX 40000

static const void *next_candidate(
	struct registry *r, const struct object_type *type, const char *scope, const void *after)
{
	return type == &monitor_type ? registry_follow_monitor_in(r, scope, after)
				     : objects_next(r, type, after);
}

const char *registry_nearest(
	struct registry *r, enum store_kind kind, const char *name, const char *scope)
{
	const struct object_type *const *type = object_types;
	size_t n = 0;

	if (r->entered && r->entered->n_hint_names >= TRANSACTION_AMONG_MAX)
		return NULL;
	const char **names = mem_array(AMONG_MAX, sizeof(*names)), *near;

	while ((*type)->kind != kind)
		type++;
	for (const void *object = NULL;
		n < AMONG_MAX && (object = next_candidate(r, *type, scope, object));)
		if (object_is_visible(*type, object, scope))
			names[n++] = *type == &monitor_type ? shown_monitor(object)->name
							    : object_name(*type, object);
	if (r->entered)
		r->entered->n_hint_names += n;
	near = nearest_name(name, names, n);
	free(names);
	return near;
}
