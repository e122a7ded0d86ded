// SPDX-License-Identifier: MIT
/* Says when a certificate expires, as of the time of a notification and in its time zone. The
 * caller frees each text. */
#ifndef QUORATE_NOTIFICATION_CERTIFICATE_H
#define QUORATE_NOTIFICATION_CERTIFICATE_H

#include "coordinator/messages/notification.h"

/* False for other kinds, and for an alert that an earlier version has stored. */
bool notification_knows_expiry(const struct alert *alert);
/* What follows the name of the certificate: " expires in 5 days, on 3 January". If only one region
 * saw it, that region is named. */
char *notification_expiry(const struct notification *n, const struct alert_certificate *c);
/* For a subject, which has to stay the same before and after the expiry: "certificate expiry
 * 2027-01-03". */
char *notification_expiry_noun(const struct notification *n, const struct alert_certificate *c);
/* "the new certificate is valid until 3 April". NULL: the alert of N has not closed with a
 * renewal. */
char *notification_renewal(const struct notification *n);

#endif
