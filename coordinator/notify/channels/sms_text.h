// SPDX-License-Identifier: MIT
/* A notification as an SMS of two segments at most, since each segment is paid for. */
#ifndef QUORATE_NOTIFY_SMS_TEXT_H
#define QUORATE_NOTIFY_SMS_TEXT_H

#include "coordinator/messages/notification.h"

/*
 * The short text and the case of NOTIFICATION, with the link that acknowledges it if that fits; or
 * the result of its template. LAST adds that the limit of the day is reached. The caller frees the
 * text.
 */
char *sms_text(const struct notification *notification, bool last);
/* The same without the link. A template's result is not changed. */
char *sms_text_unlinked(const struct notification *notification, bool last);

#endif
