// SPDX-License-Identifier: MIT
/* The actions that the API offers on monitors and alerts. */
#ifndef QUORATE_API_ACTIONS_H
#define QUORATE_API_ACTIONS_H

#include "coordinator/api/api.h"

extern const char *const action_names[]; /* NULL ends them */

/* routes.c: whether the key of R passes the checks of the route with the id OPERATION, which must
 * exist. */
bool api_permits(const struct api_request *r, const char *operation);

#endif
