// SPDX-License-Identifier: MIT
#ifndef QUORATE_PROBE_DNS_SAME_H
#define QUORATE_PROBE_DNS_SAME_H

#include "probe/checks/dns_message.h"
#include "probe/engine/check.h"

/* Takes the records of A as the value of expect.same; without records, its response code. */
void dns_same_take(struct check *check, enum dns_record record, const struct dns_answer *a);

#endif
