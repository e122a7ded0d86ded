// SPDX-License-Identifier: MIT
/* When a certificate is renewed, when a failed order is retried, and when people are notified. All follows from its lifetime. */
#ifndef QUORATE_ACME_SCHEDULE_H
#define QUORATE_ACME_SCHEDULE_H

#include "quorate/duration.h"

#include <stdbool.h>

struct acme_validity { /* both 0: there is no certificate */
	int64_t from_wall_ms, until_wall_ms;
};

/* A certificate is renewed when a third of its lifetime is left. */
static inline bool acme_is_due(struct acme_validity v, int64_t wall_ms)
{
	return wall_ms >= v.until_wall_ms - (v.until_wall_ms - v.from_wall_ms) / 3;
}

/* Failures are notified when a quarter is left, so that a short outage of the CA wakes nobody. */
static inline bool acme_is_urgent(struct acme_validity v, int64_t wall_ms)
{
	return wall_ms >= v.until_wall_ms - (v.until_wall_ms - v.from_wall_ms) / 4;
}

/* The delay after FAILURES orders in a row have failed. It allows five orders in the first hour, which is the limit of Let's
 * Encrypt for failed validations. A short-lived certificate gets several attempts before it expires. */
static inline int64_t acme_backoff_ms(struct acme_validity v, int failures)
{
	int64_t lifetime_ms = v.until_wall_ms - v.from_wall_ms;
	int64_t delay_ms = failures < 9 ? MINUTE_MS << failures : 6 * HOUR_MS;

	return lifetime_ms > 0 && lifetime_ms / 20 < delay_ms ? lifetime_ms / 20 : delay_ms;
}

#endif
