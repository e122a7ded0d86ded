// SPDX-License-Identifier: MIT
/*
 * When a certificate is renewed, when a failed order is retried, and when people are notified. All
 * follows from its lifetime, and from the renewal window that the CA suggests (RFC 9773).
 */
#ifndef QUORATE_ACME_SCHEDULE_H
#define QUORATE_ACME_SCHEDULE_H

#include "quorate/duration.h"

#define ACME_BACKOFF_MAX_FAILURES 9 /* from here on, the delay does not grow */

struct acme_window { /* both 0: the CA has suggested none */
	int64_t start_wall_ms, end_wall_ms;
};

struct acme_validity { /* all 0: there is no certificate */
	int64_t from_wall_ms, until_wall_ms;
	struct acme_window window;
	int64_t chosen_wall_ms; /* a random time in the window */
};

static inline bool acme_has_window(struct acme_window w)
{
	return w.start_wall_ms < w.end_wall_ms;
}

/* The time at which 1/PARTS of the lifetime is left. */
static inline int64_t acme_left_wall_ms(struct acme_validity v, int parts)
{
	return v.until_wall_ms - (v.until_wall_ms - v.from_wall_ms) / parts;
}

/* Without a window, a certificate is renewed when a third of its lifetime is left. No window delays
 * it beyond a quarter. */
static inline int64_t acme_renewal_wall_ms(struct acme_validity v)
{
	int64_t latest_wall_ms = acme_left_wall_ms(v, 4);

	if (!acme_has_window(v.window))
		return acme_left_wall_ms(v, 3);
	return v.chosen_wall_ms < latest_wall_ms ? v.chosen_wall_ms : latest_wall_ms;
}

static inline bool acme_is_due(struct acme_validity v, int64_t wall_ms)
{
	return wall_ms >= acme_renewal_wall_ms(v);
}

/* Failures are notified when a quarter is left, so that a short outage of the CA wakes nobody.
 * After the window, the certificate may be revoked, so they are notified then too. */
static inline bool acme_is_urgent(struct acme_validity v, int64_t wall_ms)
{
	return wall_ms >= acme_left_wall_ms(v, 4) ||
	       (acme_has_window(v.window) && wall_ms >= v.window.end_wall_ms);
}

/* The delay until the renewal information is read again (RFC 9773, 4.3). RETRY_AFTER_MS is 0 if the
 * CA has sent none. */
static inline int64_t acme_query_delay_ms(int64_t retry_after_ms, int temporary_failures)
{
	bool soon = temporary_failures > 0 ? temporary_failures <= 3 : retry_after_ms > 0;
	int64_t delay_ms = soon ? MINUTE_MS << temporary_failures : 6 * HOUR_MS;

	return delay_ms > retry_after_ms ? delay_ms : retry_after_ms;
}

/*
 * The delay after FAILURES orders in a row have failed. It allows five orders in the first hour,
 * which is the limit of Let's Encrypt for failed validations. A short-lived certificate gets
 * several attempts before it expires.
 */
static inline int64_t acme_backoff_ms(struct acme_validity v, int failures)
{
	int64_t lifetime_ms = v.until_wall_ms - v.from_wall_ms;
	int64_t delay_ms =
		failures < ACME_BACKOFF_MAX_FAILURES ? MINUTE_MS << failures : 6 * HOUR_MS;

	return lifetime_ms > 0 && lifetime_ms / 20 < delay_ms ? lifetime_ms / 20 : delay_ms;
}

#endif
