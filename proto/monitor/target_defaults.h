// SPDX-License-Identifier: MIT
/*
 * The defaults of a monitor that depend on its target or other options. They are stored like given
 * values, and every read states them, so an edit sends them back and has to derive them again.
 */
#ifndef QUORATE_PROTO_TARGET_DEFAULTS_H
#define QUORATE_PROTO_TARGET_DEFAULTS_H

#include "proto/monitor/monitor.h"

/* Adds those that MONITOR, as people write it, omits. Objects inside it are copied first. */
void target_defaults_fill_in(json_t *monitor);
/* Like target_defaults_fill_in(), but adds the empty values that turn them off. */
void target_defaults_turn_off(json_t *monitor);
/* Removes from EDITED each default of STORED that it has kept, but that is no longer its default.
 * Objects inside it are copied first. */
void target_defaults_drop_outdated(json_t *edited, const struct monitor *stored);
/* Returns a new object with the values of NOW, by path, that have followed an edit of OLD. */
json_t *target_defaults_changed(const struct monitor *old, const struct monitor *now);

#endif
