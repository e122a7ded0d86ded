// SPDX-License-Identifier: MIT
/* Alert texts for results that have one entry for each address of a host name. */
#ifndef QUORATE_VERDICTS_EVIDENCE_ADDRESSES_H
#define QUORATE_VERDICTS_EVIDENCE_ADDRESSES_H

#include "quorate/reason.h"

#include <jansson.h>
#include <stdint.h>

/* Whether an address in RESULT has REASON, regardless of the overall reason of RESULT. */
bool evidence_addresses_have_reason(const json_t *result, enum reason reason);
/* If one address of RESULT crossed a threshold with REASON, replaces TEXT by that address and its
 * detail. */
void evidence_addresses_format_reason(
	const json_t *result, enum reason reason, char *text, size_t text_size);
/* Appends to TEXT how many of the SEATS report failing addresses in VOTES, if that fits. */
void evidence_addresses_append_seat_count(
	const json_t *votes, int seats, char *text, size_t text_size);

#endif
