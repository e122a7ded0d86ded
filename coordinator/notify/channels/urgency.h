// SPDX-License-Identifier: MIT
/* How urgent a message is, for receivers that can be loud or silent. */
#ifndef QUORATE_NOTIFY_URGENCY_H
#define QUORATE_NOTIFY_URGENCY_H

#include "coordinator/messages/notification.h"

enum urgency {
	URGENCY_OVER,     /* silent on every channel */
	URGENCY_WARNING,  /* without wake_after: warnings, and what informs of a lasting problem */
	URGENCY_NOTICE,   /* without wake_after: a message about quorate itself */
	URGENCY_CRITICAL, /* loud on every channel */
};

/* With wake_after, the planner alone decides. Without it even warnings wake, so the highest
 * severity in the message counts too. */
enum urgency urgency_of(const struct notification *notification);

#endif
