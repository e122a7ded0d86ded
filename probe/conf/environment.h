// SPDX-License-Identifier: MIT
/*
 * Keys of probe.yml from the environment. The name of a variable is QUORATE_PROBE_ and the path of
 * its key in capitals: QUORATE_PROBE_COORDINATOR_PROXY sets coordinator.proxy. A variable replaces
 * the value in the file, unless it is empty.
 */
#ifndef QUORATE_PROBE_ENVIRONMENT_H
#define QUORATE_PROBE_ENVIRONMENT_H

#include "proto/schema/schema.h"

#include <stdio.h>

/*
 * Like conf_load_to(). A problem with the value of a variable names the variable, and an unknown
 * variable is a problem. On success *GIVEN is a new reference to the keys that the file and the
 * variables have set.
 */
MUST_CHECK int environment_load(const char *path, bool missing_ok, const struct schema *schema,
	void *object, json_t **given, FILE *out);

#endif
