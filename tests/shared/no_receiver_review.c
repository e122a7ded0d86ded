// SPDX-License-Identifier: MIT
/* The simulations call this instead of forbidden_receivers_review_all(), whose lookups need a name server and real time. */
#include "coordinator/notify/notify.h"
#include "quorate/attr.h"

void no_receiver_review(struct notify *notify);

void no_receiver_review(struct notify *notify UNUSED)
{
}
