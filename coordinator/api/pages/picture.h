// SPDX-License-Identifier: MIT
/* Serves the screenshot of an alert, to API clients and to the page of an acknowledgement link. */
#ifndef QUORATE_API_PAGES_PICTURE_H
#define QUORATE_API_PAGES_PICTURE_H

#include "coordinator/api/api.h"

/* Responds with the screenshot of the alert with this ID, which the caller may see. ONLY_PUBLIC is
 * for callers without a login. Replaces the context of R. */
void reply_alert_picture(struct api_request *r, const char *id, bool only_public);

#endif
