// SPDX-License-Identifier: MIT
/*
 * The member "paths" of an alert: the traces of one or two probes that vote down, and of one that
 * does not. `openapi.json` describes it, and each path in it. Pure.
 */
#ifndef QUORATE_PATHS_H
#define QUORATE_PATHS_H

#include "coordinator/explain/language.h"
#include "quorate/reason.h"

#include <jansson.h>

extern const char *const path_finding_names[]; /* reached common apart silent unclear */

/* Whether REASON says that a connection timed out or found no route, which a trace by TCP can
 * locate. */
bool paths_can_locate(enum reason reason);

/* Whether PATH, which may be NULL, was traced by TCP to its end. */
bool path_is_complete_tcp(const json_t *path);
/* The address of the hop at position PLACE, counted from 1; NULL: it did not respond. */
const char *path_address_at(const json_t *path, size_t place);
/* The first position of ADDRESS on PATH; 0: it is not on it. */
size_t path_place_of(const json_t *path, const char *address);

/*
 * Returns the member as a new reference. Each path is borrowed, and is NULL if its probe was not
 * asked or did not respond. ALSO_FAILING is kept only as a complete trace by TCP. The finding is:
 *
 *   reached    pings of the failing probe reach the target; a router may still drop the checks
 *   common     last_common is the last router on both paths
 *   apart      the paths have no router in common
 *   silent     no router responds to the failing probe
 *   unclear    anything else, such as a missing path, or two that end at the same router
 */
json_t *paths_compare(json_t *failing, json_t *also_failing, json_t *passing);
/* Sets the members "stop" and "words" of PATHS, if it has a complete trace by TCP. */
void paths_set_stop(json_t *paths, enum notification_language language);
/*
 * Versions up to 0.8.0 stored a false conclusion with the finding "reached". Returns PATHS without
 * it, as a new reference. NULL: PATHS, which may be NULL, needs no correction.
 */
json_t *paths_correct(const json_t *paths);

#endif
