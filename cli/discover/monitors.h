// SPDX-License-Identifier: MIT
/* Generates the monitors for the targets of a source. */
#ifndef QUORATE_DISCOVER_MONITORS_H
#define QUORATE_DISCOVER_MONITORS_H

#include "cli/discover/conf.h"
#include "cli/discover/targets.h"

#include <stdint.h>

struct made_monitor {
	json_t *monitor; /* owned; with name and external_id */
	/* Whether the monitor passes validation. An invalid one is not sent, but its target counts
	 * as present. */
	bool valid;
};
struct made_monitors {
	struct made_monitor *item;
	size_t n;
};

/* Receives the error for each target that yields no monitor. */
typedef void (*made_error_fn)(void *arg, const char *name, const char *why);

/*
 * Each target becomes one monitor; duplicates are dropped. Without an external_id of its own a
 * monitor gets "discover/SOURCE/ADDRESS", by which it is found again when its name has changed.
 */
void monitors_make(const struct discover_source *source, const struct targets *targets,
	struct made_monitors *out, made_error_fn on_error, void *arg);
void monitors_clear(struct made_monitors *made);
const char *made_text(const struct made_monitor *made, const char *member);

#endif
