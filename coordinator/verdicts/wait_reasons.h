// SPDX-License-Identifier: MIT
/*
 * Explains why the alerts of a monitor, or the checks that would confirm them, have to wait: one
 * sentence for each reason, and the instant at which it ends, if time ends it.
 */
#ifndef QUORATE_WAIT_REASONS_H
#define QUORATE_WAIT_REASONS_H

#include <jansson.h>
#include <stdint.h>

struct watched_monitor;

/* Returns [{"why": "mass_flip", "until": time or null, "words": "…"}], a new reference. The list is
 * usually empty. */
json_t *wait_reasons_explain(struct watched_monitor *wd, int64_t now_ms);
/* When the down alert opens if a quorum keeps failing, apart from the seconds of a confirmation. */
int64_t wait_reasons_down_at(struct watched_monitor *wd, int64_t now_ms);

#endif
