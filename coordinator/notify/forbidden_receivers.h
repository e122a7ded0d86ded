// SPDX-License-Identifier: MIT
/*
 * Finds the channels of organizations whose receiver the address policy forbids, before a message
 * fails. It resolves one name at a time, and never connects. The result is only a warning, since
 * the addresses of a name can change.
 */
#ifndef QUORATE_NOTIFY_FORBIDDEN_RECEIVERS_H
#define QUORATE_NOTIFY_FORBIDDEN_RECEIVERS_H

#include "coordinator/notify/notify.h"

struct channel;

/* Reviews all channels of NOTIFY, which needs a registry. Call it again when the policy has
 * changed. */
void forbidden_receivers_review_all(struct notify *notify);
/* Reviews C, whose configuration is new. It does nothing before the first
 * forbidden_receivers_review_all(). */
void forbidden_receivers_review(struct channel *c);
void forbidden_receivers_close(struct notify *notify);

#endif
