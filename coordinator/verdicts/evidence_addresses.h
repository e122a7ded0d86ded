// SPDX-License-Identifier: MIT
/* What alerts say about results that have one entry for each address of a name. */
#ifndef QUORATE_VERDICTS_EVIDENCE_ADDRESSES_H
#define QUORATE_VERDICTS_EVIDENCE_ADDRESSES_H

#include "quorate/reason.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

/* Whether the addresses of RESULT give REASON, whatever the reason of RESULT itself is. */
bool evidence_addresses_show(const json_t *result, enum reason reason);
/* If one address of RESULT crossed a threshold with REASON, replaces TEXT by that address and its
 * detail. */
void evidence_addresses_text(const json_t *result, enum reason reason, char *text, size_t room);
/* Appends to TEXT how many of the SEATS report failing addresses in VOTES, if there is room. */
void evidence_addresses_add_seats(const json_t *votes, int seats, char *text, size_t room);

#endif
