// SPDX-License-Identifier: MIT
/* Says when a certificate expires, as of the time of a bulletin and in its time zone. The caller frees each text. */
#ifndef QUORATE_BULLETIN_CERTIFICATE_H
#define QUORATE_BULLETIN_CERTIFICATE_H

#include "coordinator/explain/bulletin.h"

/* False for other kinds, and for an alert that an earlier version has stored. */
bool bulletin_knows_expiry(const struct alert *alert);
/* What follows the name of the certificate: " expires in 5 days, on 3 January". It names the seat that alone has seen it. */
char *bulletin_expiry(const struct bulletin *n, const struct alert_certificate *c);
/* For a subject, which has to stay the same before and after that day: "certificate expiry 2027-01-03". */
char *bulletin_expiry_noun(const struct bulletin *n, const struct alert_certificate *c);

#endif
