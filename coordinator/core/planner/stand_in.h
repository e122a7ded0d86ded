// SPDX-License-Identifier: MIT
/*
 * Keeps a pager from opening an incident for each monitor that is undetermined. Pure. A pager has
 * no digests, so the first such alert that it gets *stands in* for the others.
 *
 * 1. The stand-in covers the alerts that have opened before it, or up to STAND_IN_MS after it. A
 *    later one is sent, and becomes the stand-in. So a monitor that stays undetermined cannot hide
 *    a later fault.
 * 2. When the stand-in ends, it covers the alerts that were open then for another STAND_IN_MS, in
 *    which they normally close too. After that, one of them is sent.
 */
#ifndef QUORATE_CORE_STAND_IN_H
#define QUORATE_CORE_STAND_IN_H

#include <stdint.h>

/* A longer time would group monitors with longer intervals, but hide a new fault for longer. */
#define STAND_IN_MS 300000

/* The stand-in of one channel. All zero: it has none. */
struct stand_in {
	int64_t opened_wall_ms;
	int64_t ended_wall_ms; /* 0: its alert is still open */
};

/* Whether S covers another alert, which opened at OPENED_WALL_MS. */
bool stand_in_covers(const struct stand_in *s, int64_t opened_wall_ms, int64_t now_wall_ms);

#endif
