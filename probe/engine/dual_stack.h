// SPDX-License-Identifier: MIT
/*
 * Merges the two results of a monitor with `family: both`, which is checked over IPv4 and over IPv6
 * and has to succeed over each.
 *
 * The worse result gives phases, address, status, hops and pings. The order is: down, could not
 * check, warning, up; of two equal ones the slower is taken. Thresholds are evaluated for each
 * family, and the worst severity counts. The certificate that ends first is kept. The detail names
 * the family, and the state of the other one.
 */
#ifndef QUORATE_PROBE_DUAL_STACK_H
#define QUORATE_PROBE_DUAL_STACK_H

#include "quorate/result.h"

/* Writes the merged result to *V4. Parts of *V6 may have moved there; *V6 must still be cleared. */
void dual_stack_merge(struct result *v4, struct result *v6);
const char *dual_stack_label(int family); /* "IPv4", "IPv6" */

#endif
