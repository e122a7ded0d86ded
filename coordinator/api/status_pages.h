// SPDX-License-Identifier: MIT
/* What the routes of status pages and those of their notices share. */
#ifndef QUORATE_API_STATUS_PAGES_H
#define QUORATE_API_STATUS_PAGES_H

#include "coordinator/api/objects.h"

extern const struct object_view status_page_view;

/* The unresolved notices of the pages that the caller may see; a new reference. */
json_t *status_notices_open(struct api_request *r);

#endif
