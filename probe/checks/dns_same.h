// SPDX-License-Identifier: MIT
#ifndef QUORATE_PROBE_DNS_SAME_H
#define QUORATE_PROBE_DNS_SAME_H

#include "probe/checks/dns_message.h"
#include "probe/engine/check.h"

/* Records the answer A as the value of expect.same: its records, or its response code if it has
 * none. */
void dns_same_record(struct check *check, enum dns_record record, const struct dns_answer *a);

#endif
