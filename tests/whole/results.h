// SPDX-License-Identifier: MIT
/* The results that checks have in the world. */
#ifndef QUORATE_TESTS_WHOLE_RESULTS_H
#define QUORATE_TESTS_WHOLE_RESULTS_H

#include "quorate/result.h"
#include "tests/whole/world.h"

/* Sets the finding and the evidence of R, which has its start time. */
void results_fill(
	struct result *r, const struct world *w, int probe, int monitor, enum finding finding);

#endif
