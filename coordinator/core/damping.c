// SPDX-License-Identifier: MIT
#include "coordinator/core/damping.h"

/* The least number of findings in the hold-down time. Fewer would often agree by chance. */
#define HOLD_DOWN_FINDINGS 3

struct damping damping_of(int changes, int64_t window_ms, int64_t interval_ms)
{
	int64_t least_ms = interval_ms * HOLD_DOWN_FINDINGS * DAMPING_HOLD_DOWN_DIVISOR;

	if (changes <= 0)
		return (struct damping){0};
	if (window_ms < least_ms)
		window_ms = least_ms;
	/* Every second change is a fall. */
	return (struct damping){
		(changes + 1) / 2, window_ms, window_ms / DAMPING_HOLD_DOWN_DIVISOR};
}

enum severity damper_step(struct damper *d, const struct damping *rule, enum severity shown,
	enum severity found, int64_t now_ms)
{
	if (found < shown && !d->holds) {
		if (now_ms - d->fell_at_ms >= rule->window_ms)
			d->falls = 0;
		if (d->falls < rule->falls)
			d->falls++;
		d->fell_at_ms = now_ms;
	}
	d->holds =
		found < shown && d->falls >= rule->falls && now_ms - d->fell_at_ms < rule->calm_ms;
	return d->holds ? shown : found;
}

int64_t damper_ends_at(const struct damper *d, const struct damping *rule)
{
	return d->holds ? d->fell_at_ms + rule->calm_ms : INT64_MAX;
}
