// SPDX-License-Identifier: MIT
/* What the merging of results has in common, for the two families of `family: both` (dual_stack.h)
 * and for the addresses of `addresses: all` (address_merge.h). */
#ifndef QUORATE_PROBE_PARTS_H
#define QUORATE_PROBE_PARTS_H

#include "quorate/result.h"

/* The order is: down, could not check, warning, up; then the worse severity; then the slower. */
bool part_is_worse(const struct result *a, const struct result *b);
/* The detail of R, or the text of its reason; borrowed. */
const char *part_text(const struct result *r);
/* Fills F with copies of the facts of R. */
void part_summarize(struct family_finding *f, int family, const struct result *r);
/* Raises the severities of OUT to those of OTHER. */
void part_add_severities(struct result *out, const struct result *other);
/* Gives OUT the longer duration and lag of the two, and the certificate that ends first. OTHER gets
 * the certificate that OUT had. */
void part_add_evidence(struct result *out, struct result *other);
void part_swap(struct result *a, struct result *b);

#endif
