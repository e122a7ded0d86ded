// SPDX-License-Identifier: MIT
/*
 * Adds to the member "observed" of an alert what helps to find the server that has failed. No
 * decision reads these additions.
 */
#ifndef QUORATE_VERDICTS_FAILED_RESPONSE_H
#define QUORATE_VERDICTS_FAILED_RESPONSE_H

#include "coordinator/verdicts/internal.h"

/*
 * Keeps the result in NEWEST if it is a failure, and R, which is about to replace it, is none. In a
 * partial outage, the newest results of all voters are often successes.
 */
void failed_response_keep(
	struct watched_monitor *wd, struct evidence *newest, const struct result *r);
/* Adds "excerpt_public", "title" and "address_count" to OBSERVED, if RESULT, which may be NULL,
 * gives them. */
void failed_response_describe(
	const struct watched_monitor *wd, const json_t *result, json_t *observed);

#endif
