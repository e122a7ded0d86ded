// SPDX-License-Identifier: MIT
/*
 * Finds the routes that the form of a monitor can show as check boxes. A box sets a label, so that
 * label must have no other effect than to select the route.
 */
#ifndef QUORATE_REGISTRY_LABEL_ROUTES_H
#define QUORATE_REGISTRY_LABEL_ROUTES_H

#include "coordinator/registry/receivers/receivers.h"

/*
 * The names of the routes of RC (may be NULL) that notify, select by one label alone, and share the
 * name of that label with no other selector for the same organization. A new reference.
 */
json_t *label_routes_find(struct registry *r, const struct receivers *rc);

#endif
