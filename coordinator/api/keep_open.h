// SPDX-License-Identifier: MIT
/* Exempts a request from the API's timeout while it waits for work that has a timeout of its
 * own. */
#ifndef QUORATE_API_KEEP_OPEN_H
#define QUORATE_API_KEEP_OPEN_H

#include "coordinator/api/api.h"

/* Lasts until the response. Replaces the context of R, see api_keep(). */
void api_keep_open(struct api_request *r);

#endif
