// SPDX-License-Identifier: MIT
/*
 * The screenshot of each monitor's last failed browser check, until the coordinator asks for it.
 * They are kept in memory only, and the oldest ones are dropped when they exceed
 * SCREENSHOTS_MAX_BYTES together.
 */
#ifndef QUORATE_PROBE_SCREENSHOTS_H
#define QUORATE_PROBE_SCREENSHOTS_H

#include "proto/picture.h"

#include <stddef.h>
#include <stdint.h>

#define SCREENSHOTS_MAX_BYTES 4000000

struct engine;

struct screenshot {
	struct screenshot *prev, *next;
	struct id monitor;
	int64_t taken_wall_ms;
	size_t size_bytes;
	unsigned char jpeg[];
};

/* Replaces the screenshot of MONITOR with a copy of JPEG. With NULL, with more than
 * PICTURE_MAX_BYTES, or with data that is not a JPEG, the monitor has none afterwards. */
void screenshots_set(
	struct engine *engine, const struct id *monitor, const void *jpeg, size_t size_bytes);
/* The result is borrowed until the next screenshots_set(). NULL: there is none. */
const struct screenshot *screenshots_find(const struct engine *engine, const struct id *monitor);
/* The caller frees the member jpeg of the result. */
struct picture screenshots_response(const struct engine *engine, const struct picture_order *order);
void screenshots_clear(struct engine *engine);

#endif
