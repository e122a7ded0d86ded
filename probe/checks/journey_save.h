// SPDX-License-Identifier: MIT
/* Saves values from a response for the steps that follow. */
#ifndef QUORATE_PROBE_JOURNEY_SAVE_H
#define QUORATE_PROBE_JOURNEY_SAVE_H

#include "probe/checks/journey_values.h"
#include "probe/http/http_chain.h"

/* Saves the values of STEP from the last response in CHAIN, and redacts them in the result.
 * Returns OK, or the reason why a value is unavailable, with a DETAIL. */
enum reason journey_save(struct http_chain *chain, const struct journey_step *step,
	struct journey_values *values, char detail[RESULT_DETAIL_MAX_BYTES]);

/* Hides the values of all cookies, which may be the keys to a session. */
void journey_hide_cookies(struct http_chain *chain);
/* Whether STEP saves a value for which the body has to be kept. */
bool journey_saves_from_body(const struct journey_step *step);

#endif
