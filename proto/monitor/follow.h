// SPDX-License-Identifier: MIT
/* What "follow: true" implies, for programs that change or validate a monitor in its input form. */
#ifndef QUORATE_PROTO_FOLLOW_H
#define QUORATE_PROTO_FOLLOW_H

#include <jansson.h>

/* Whether the page behind a redirect can meet what MONITOR expects. An http monitor that omits
 * expect.follow then follows redirects. */
bool follow_can_succeed(const json_t *monitor);
/* Whether MONITOR is an http monitor that follows redirects, explicitly or by default. */
bool follow_is_on(const json_t *monitor);
/* Whether MONITOR keeps cookies, explicitly or by default. */
bool follow_keeps_cookies(const json_t *monitor);

#endif
