// SPDX-License-Identifier: MIT
#include "coordinator/core/refresh_outcome.h"

#include <stddef.h>

const char *const refresh_outcome_names[] = {"requested", "unchanged", "no_results", "inactive",
	"confirming", "no_rounds", "sends_data", "limited", "long_interval", NULL};
