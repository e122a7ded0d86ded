// SPDX-License-Identifier: MIT
/* The monitors that need somebody's attention most, with the votes about them. */
#ifndef QUORATE_API_OVERVIEW_ATTENTION_H
#define QUORATE_API_OVERVIEW_ATTENTION_H

#include "coordinator/verdicts/verdicts.h"

#include <jansson.h>

#define ATTENTION_MAX 40

struct attention {
	struct ill_monitor {
		struct id id;
		int rank; /* the lower, the worse */
		int64_t since_wall_ms;
	} worst[ATTENTION_MAX]; /* the worst first, then the newest */
	size_t n, next;
};

/* Adds MONITOR if its state is bad, unless the list is full of worse ones. */
void attention_consider(struct attention *a, const struct id *monitor, enum monitor_state state,
	int64_t since_wall_ms);
/* Like attention_consider(), for the monitor of an open ALERT, whose state may be up. */
void attention_add_alert(struct attention *a, const json_t *alert);
/* Returns the votes on the next monitor that are visible in SCOPE, as a new reference. NULL: there
 * are no more. */
json_t *attention_next(struct attention *a, struct verdicts *verdicts, const char *scope);

#endif
