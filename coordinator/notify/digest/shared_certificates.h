// SPDX-License-Identifier: MIT
/* Groups the open alerts of a digest by the certificate that their monitors share. Pure. */
#ifndef QUORATE_NOTIFY_SHARED_CERTIFICATES_H
#define QUORATE_NOTIFY_SHARED_CERTIFICATES_H

#include "coordinator/notify/digest/digest.h"

#define SHARED_CERTIFICATES_MAX 5

/*
 * Sets the members "certificates" and "more_certificates" of DATA, if one of the N ITEMS has a
 * certificate. The list has those that expire first, confirmed ones before the others:
 * [{"certificate": {…}, "alerts": 10}, …].
 */
void shared_certificates_add(json_t *data, const struct digest_item *items, size_t n);
/* What a digest has of the certificate of ALERT, a document; a new reference. NULL: it has none. */
json_t *shared_certificates_pick(const json_t *alert);

#endif
