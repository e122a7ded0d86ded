// SPDX-License-Identifier: MIT
/*
 * Status pages and objectives show the past of the monitors that they list. When such a monitor is
 * removed or moved, its id stays in their selectors: without it, the past would change, and an
 * empty selector would select more monitors.
 */
#ifndef QUORATE_REGISTRY_LISTINGS_H
#define QUORATE_REGISTRY_LISTINGS_H

#include "coordinator/registry/object.h"

/* Adds a warning at PATH to OUT for each status page and objective that lists the monitor ID. */
void listings_warn(struct registry *r, const struct id *id, const char *path, json_t *out);
/* Adds a warning to OUT for each monitor that OBJECT lists although it is gone. */
void listings_warn_of_former(
	struct registry *r, const struct object_type *type, const void *object, json_t *out);
/* The number of monitors that OBJECT names in a selector although they are gone. */
size_t listings_count_former(
	struct registry *r, const struct object_type *type, const void *object);
/*
 * The id in a selector of OBJECT that TEXT means, if that monitor is gone or is being pruned; else
 * NULL. TEXT is the id, or for status pages and objectives also the last name, so that their files
 * stay valid. Borrowed from OBJECT.
 */
const char *listings_find_former(
	struct registry *r, const struct object_type *type, const void *object, const char *text);

/* ---- for the registry, which keeps the last names of listed monitors in memory */

void listings_add(struct registry *r, const struct object_type *type, const void *object);
void listings_note_removal(struct registry *r, const struct monitor *m);
/* To be called after all objects are loaded. */
MUST_CHECK int listings_load(struct registry *r);

#endif
