// SPDX-License-Identifier: MIT
/*
 * Reports the mails to subscribers that a limit delays: that of their page, or the daily one of its
 * channel. A channel that fails is not considered, because it is reported as such.
 */
#ifndef QUORATE_STATUSPAGES_MAIL_DELAYS_H
#define QUORATE_STATUSPAGES_MAIL_DELAYS_H

#include "coordinator/statuspages/statuspages.h"

/* Adds "mail_delays" to OUT, unless all subscribers of PAGE get its news at once. */
void mail_delays_describe(struct statuspages *s, const struct status_page *page, json_t *out);
/* A new list of {"page", "mails", "until"} for the pages in SCOPE whose mails wait; NULL: none. */
json_t *mail_delays_list(struct statuspages *s, const char *scope);

#endif
