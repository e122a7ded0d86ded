// SPDX-License-Identifier: MIT
/* A step of a journey with saved values in its expectations. journey_request.h makes its
 * request. */
#ifndef QUORATE_PROBE_JOURNEY_STEP_H
#define QUORATE_PROBE_JOURNEY_STEP_H

#include "probe/checks/journey_values.h"
#include "quorate/reason.h"

/* Embedded in the state of a check, and zeroed before its use. */
struct filled_step {
	/* `copy`, or the monitor's own if nothing had to be replaced */
	const struct journey_step *step;
	/* borrows from `step`; in the last step it also has the monitor's number */
	struct expect expect;
	struct journey_step copy;
	char *value_json, *value_regex;
};

/* Prepares the step INDEX of M. Returns OK, or why its values cannot be used, with a DETAIL. */
enum reason filled_step_make(struct filled_step *out, const struct monitor *m, size_t index,
	const struct journey_values *values, char detail[RESULT_DETAIL_MAX_BYTES]);
void filled_step_clear(struct filled_step *filled);

#endif
