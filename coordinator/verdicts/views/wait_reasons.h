// SPDX-License-Identifier: MIT
/*
 * Explains why the alerts of a monitor, or the checks that would confirm them, are delayed. Each
 * reason has one sentence, and its end time if that is known.
 */
#ifndef QUORATE_WAIT_REASONS_H
#define QUORATE_WAIT_REASONS_H

#include <jansson.h>
#include <stdint.h>

struct watched_monitor;

/* Returns [{"why": "mass_flip", "until": time or null, "words": "…"}], a new reference. The list is
 * usually empty. */
json_t *wait_reasons_explain(struct watched_monitor *wd, int64_t now_ms);
/*
 * Predicts when the down alert opens if a quorum keeps failing. The few seconds for its
 * confirmation are not included.
 */
int64_t wait_reasons_down_at(struct watched_monitor *wd, int64_t now_ms);

#endif
