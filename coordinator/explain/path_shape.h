// SPDX-License-Identifier: MIT
/* Recognizes the traces (paths.h) whose last hop is not where packets stop. Pure. */
#ifndef QUORATE_EXPLAIN_PATH_SHAPE_H
#define QUORATE_EXPLAIN_PATH_SHAPE_H

#include <jansson.h>

/*
 * Whether the hop at PLACE belongs to the probe's own network, like a container's bridge: it is
 * the first hop, or it precedes every public address on the way to a public destination.
 */
bool path_shape_is_local_hop(const json_t *path, size_t place);
/*
 * Whether no hop beyond the probe's own network has responded. That network may drop all ICMP, so
 * neither the last hop nor an unanswered ping says anything about the target.
 */
bool path_shape_is_local(const json_t *path);

/* The addresses are borrowed from the path, and sorted, so that two traces of one loop agree. */
struct path_loop {
	const char *router[2]; /* the first is NULL without a loop; the second may be NULL */
};
struct path_loop path_shape_find_loop(const json_t *path);

#endif
