// SPDX-License-Identifier: MIT
/* The pause that `quorate discover` adds when a target disappears. Only its reason identifies it,
 * also in released versions. */
#ifndef QUORATE_DISCOVERY_PAUSE_H
#define QUORATE_DISCOVERY_PAUSE_H

#include <string.h>

#define DISCOVERY_PAUSE_PREFIX "its target is not in discover/"
#define DISCOVERY_PAUSE_FORMAT DISCOVERY_PAUSE_PREFIX "%s any more" /* the name of the source */

/* The label of a monitor whose target has disappeared with too many others. It gets that pause only
 * when a check finds it up, or the user accepts the loss. */
#define DISCOVERY_MISSING_LABEL "quorate_discovery"
#define DISCOVERY_MISSING_VALUE "target-missing"
#define DISCOVERY_SOURCE_PREFIX "discover/"

/* REASON may be NULL. */
static inline bool is_discovery_pause(const char *reason)
{
	return reason &&
	       strncmp(reason, DISCOVERY_PAUSE_PREFIX, strlen(DISCOVERY_PAUSE_PREFIX)) == 0;
}

#endif
