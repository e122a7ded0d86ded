// SPDX-License-Identifier: MIT
/* The reason of an alert in a few words, for an SMS, a call, a subject or a digest: "status 503".
 * It has no URL and no timestamp. */
#ifndef QUORATE_SHORT_REASON_H
#define QUORATE_SHORT_REASON_H

#include "coordinator/messages/notification.h"

/* The caller frees each text. NULL: the reason adds nothing to the kind of ALERT.
 * NOUN is the word for a seat; NULL: that which programs get. */

/* With the figures of the finding: "the response took 3200 ms". */
char *short_reason(
	const struct alert *alert, const char *noun, enum notification_language language);
/* Without figures that differ between monitors which fail in the same way. */
char *short_reason_shared(const struct alert *alert, enum notification_language language);
/* The same in all messages about ALERT, since mail programs start a new thread when the subject
 * changes. */
char *short_reason_constant(
	const struct alert *alert, const char *noun, enum notification_language language);

#endif
