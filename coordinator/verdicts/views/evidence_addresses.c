// SPDX-License-Identifier: MIT
/* The text of an alert about several addresses or hosts. A result has one reason, but its parts
 * may cross several thresholds, and the alert of each has to name its own server. */
#include "coordinator/verdicts/views/evidence_addresses.h"

#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/sentence.h"
#include "proto/base/utf8.h"

#include <stdio.h>
#include <string.h>

static const json_t *find_address(const json_t *result, enum reason reason)
{
	const json_t *one;
	size_t i;

	json_array_foreach (json_object_get(result, "addresses"), i, one)
		if (strcmp(member_text_or_empty(one, "reason"), reason_code(reason)) == 0)
			return one;
	return NULL;
}

bool evidence_addresses_have_reason(const json_t *result, enum reason reason)
{
	if (reason == REASON_ADDRESSES_FAILING)
		return json_object_get(json_object_get(result, "severity"), "addresses") != NULL;
	return find_address(result, reason) != NULL;
}

void evidence_addresses_format_reason(
	const json_t *result, enum reason reason, char *text, size_t text_size)
{
	const json_t *one = find_address(result, reason);

	if (one == NULL || reason_class(reason) != REASON_CLASS_WARNING)
		return;
	snprintf(text, text_size, "%s: %s",
		value_text(one, "host", member_text_or_empty(one, "address")),
		member_text_or_empty(one, "detail"));
	utf8_trim(text);
}

/* Counts the seats whose valid vote reports failing addresses. */
static int count_seats(const json_t *votes)
{
	uint32_t seen = 0;
	const json_t *vote;
	size_t i;

	json_array_foreach (votes, i, vote) {
		json_int_t seat = json_integer_value(json_object_get(vote, "seat"));
		if (strcmp(member_text_or_empty(vote, "fate"), "counted") == 0 && seat >= 0 &&
			seat < 32 && json_object_get(json_object_get(vote, "crossed"), "addresses"))
			seen |= UINT32_C(1) << seat;
	}
	return __builtin_popcount(seen);
}

void evidence_addresses_append_seat_count(
	const json_t *votes, int seats, char *text, size_t text_size)
{
	int n = count_seats(votes);
	size_t used = strlen(text);
	int wanted = snprintf(text + used, text_size - used, SAY_SEAT_COUNT, n, seats);

	if (n == 0 || (size_t)wanted >= text_size - used)
		text[used] = '\0';
}
