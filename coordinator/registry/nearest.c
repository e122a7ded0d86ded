// SPDX-License-Identifier: MIT
/* Suggests the most similar existing name for one that was not found. */
#include "coordinator/registry/internal.h"

#include "proto/base/nearest.h"
#include "proto/base/mem.h"

#include <stdlib.h>

#define AMONG_MAX 20000 /* names compared; a hint is not worth more work */

const char *registry_nearest(
	struct registry *r, enum store_kind kind, const char *name, const char *scope)
{
	const struct object_type *const *type = object_types;
	const char **names = mem_array(AMONG_MAX, sizeof(*names)), *near;
	size_t n = 0;

	while ((*type)->kind != kind)
		type++;
	OBJECTS_FOREACH (r, *type, const void, object) {
		if (object_is_visible(*type, object, scope))
			names[n++] = object_name(*type, object);
		if (n == AMONG_MAX)
			break;
	}
	near = nearest_name(name, names, n);
	free(names);
	return near;
}
