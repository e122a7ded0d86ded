// SPDX-License-Identifier: MIT
/* The HTML part of a mail. It loads nothing, and follows the reader's choice of light or dark
 * colours. */
#ifndef QUORATE_NOTIFY_MAIL_HTML_H
#define QUORATE_NOTIFY_MAIL_HTML_H

#include "coordinator/messages/notification.h"

/* Renders NOTIFICATION as HTML. The caller frees the result. */
char *mail_html(const struct notification *notification);
/* The result of the channel's own TEMPLATE, as of notification_fill(). */
char *mail_html_fill(const struct notification *notification, const char *template);

#endif
