// SPDX-License-Identifier: MIT
/* Says that the seats of a monitor have checked different addresses. After a change in DNS, this is
 * why they disagree. */
#ifndef QUORATE_TARGET_ADDRESSES_H
#define QUORATE_TARGET_ADDRESSES_H

#include <jansson.h>

/* A sentence about VOTES, as an explanation has them; NULL: the counted votes have fewer than two
 * addresses. */
json_t *target_addresses_words(const json_t *votes);

#endif
