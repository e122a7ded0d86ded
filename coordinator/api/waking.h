// SPDX-License-Identifier: MIT
/* The member "waking" of a monitor's explanation. A caller gets only the recipients that it may
 * read. */
#ifndef QUORATE_API_WAKING_H
#define QUORATE_API_WAKING_H

#include "coordinator/api/handlers.h"

/* Adds it to EXPLANATION if checks of M fail, or if M has an undetermined alert. */
void api_add_waking(struct api_request *r, const struct api_view *view, const struct monitor *m,
	json_t *explanation);

#endif
