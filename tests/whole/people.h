// SPDX-License-Identifier: MIT
/* What people do, as requests to the API. */
#ifndef QUORATE_TESTS_WHOLE_PEOPLE_H
#define QUORATE_TESTS_WHOLE_PEOPLE_H

#include "tests/whole/probes.h"

#include <jansson.h>

/* Sets up a new coordinator. TOKENS receives those of the probes. */
void people_install(const struct world *w, char (*tokens)[PROBES_TOKEN_SIZE]);
/* The shop's job reports success or failure. While the site `refuses`, it does not run. */
void people_run_job(const struct world *w);
/*
 * Does A in the world W, which is as it is before A. Returns what the person saw, as a new reference: the
 * alert that was acted on, or what `look` reads, or true. NULL: the action is not possible now.
 */
json_t *people_act(const struct world *w, const struct action *a);

#endif
