// SPDX-License-Identifier: MIT
/* Arrays that are appended to. */
#ifndef QUORATE_BASE_GROW_H
#define QUORATE_BASE_GROW_H

#include "proto/base/mem.h"

/* Returns ITEMS, of which N are in use, with room for one more. The capacity *ROOM begins with
 * FIRST_ROOM, and then doubles. */
static inline void *mem_grow(
	void *items, size_t n, size_t *room, size_t first_room, size_t item_bytes)
{
	if (items && n < *room)
		return items;
	*room = *room ? 2 * *room : first_room;
	return mem_resize(items, *room, item_bytes);
}

#endif
