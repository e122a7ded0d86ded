// SPDX-License-Identifier: MIT
/* The monitors that the targets of a source ask for. */
#ifndef QUORATE_DISCOVER_MONITORS_H
#define QUORATE_DISCOVER_MONITORS_H

#include "cli/discover/conf.h"
#include "cli/discover/targets.h"

#include <stdbool.h>
#include <stdint.h>

struct made_monitor {
	json_t *monitor; /* owned; with name and external_id */
	/* Whether the coordinator can take it. One that it cannot is not sent, but its target exists. */
	bool valid;
};
struct made_monitors {
	struct made_monitor *item;
	size_t n;
};

/* Gets a sentence about each target that becomes no monitor. */
typedef void (*made_complain_fn)(void *arg, const char *name, const char *why);

/*
 * Each target becomes one monitor; the same monitor twice is one. Without an external_id of its own a
 * monitor gets "discover/SOURCE/ADDRESS", by which it is found again when its name has changed.
 */
void monitors_make(const struct discover_source *source, const struct targets *targets,
	struct made_monitors *out, made_complain_fn complain, void *arg);
void monitors_clear(struct made_monitors *made);
const char *made_text(const struct made_monitor *made, const char *member);

#endif
