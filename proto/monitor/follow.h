// SPDX-License-Identifier: MIT
/* What "follow: true" implies, for programs that change or validate a monitor in its input form. */
#ifndef QUORATE_PROTO_FOLLOW_H
#define QUORATE_PROTO_FOLLOW_H

#include <jansson.h>
#include <stdbool.h>

/* Whether the http monitor MONITOR follows redirects. */
bool follow_is_on(const json_t *monitor);
/* Whether MONITOR keeps cookies, explicitly or by default. */
bool follow_keeps_cookies(const json_t *monitor);
/* Whether MONITOR omits expect.follow, and is valid with it. Only the coordinator knows whether the
 * organization's defaults set it. */
bool follow_would_make_valid(const json_t *monitor);

#endif
