// SPDX-License-Identifier: MIT
/* Whether notifications would reach somebody: the member "notifications" of GET /api/v1/status. */
#ifndef QUORATE_API_REACH_H
#define QUORATE_API_REACH_H

#include "coordinator/api/handlers.h"

/* Takes STATUS, adds that member, at once or in later turns of the loop, and responds with it. May
 * replace the context of R. */
void reach_reply(struct api_request *r, json_t *status);

#endif
