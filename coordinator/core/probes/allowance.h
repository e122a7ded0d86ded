// SPDX-License-Identifier: MIT
/*
 * Rate limits for the messages, bytes and results of an authenticated probe.
 * Pure. The allowance belongs to the probe, not to a session or connection, so
 * connecting again does not renew it.
 *
 * Each kind has a token bucket that holds ALLOWANCE_BURST_MS worth of its rate. A probe that sends
 * more gets into debt, which is paid off by time. Until then it is throttled: the coordinator
 * neither reads nor responds to its messages. ALLOWANCE_HOLD_MAX_MS limits the debt. A probe whose
 * debt exceeds ALLOWANCE_REFUSE_MS gets an error at once instead of a late response.
 */
#ifndef QUORATE_ALLOWANCE_H
#define QUORATE_ALLOWANCE_H

#include <stdint.h>

/* A larger burst tolerates more uneven traffic, but lets one probe occupy the loop for longer. */
#define ALLOWANCE_BURST_MS 2000
/* Less than HEARTBEAT_MS, so that throttling does not make a probe look silent. */
#define ALLOWANCE_HOLD_MAX_MS 8000
/* More than the longest delay of a receipt (fleet/report.c), so slowing down comes first. */
#define ALLOWANCE_REFUSE_MS 4000
/* The window of allowance_is_often_exceeded(). A shorter one would also report brief backlogs. */
#define ALLOWANCE_WINDOW_MS 30000

enum allowance_kind { ALLOWANCE_MESSAGES, ALLOWANCE_BYTES, ALLOWANCE_RESULTS, ALLOWANCE_COUNT };
extern const char *const allowance_names[]; /* messages bytes results */

/* Limits per second; 0: no limit. */
struct allowance_rates {
	int64_t per_second[ALLOWANCE_COUNT];
};

struct allowance {
	/* When the bucket will be full again if nothing more arrives. */
	int64_t full_at_ns[ALLOWANCE_COUNT];
	/* The probe is throttled until this time. */
	int64_t held_until_ms;
	/* The total time of throttling, including the remainder of the current period. */
	int64_t held_ms;
	/* The start of the current window, and `held_ms` at that time. */
	int64_t window_at_ms, window_held_ms;
	bool was_often_exceeded;
};

/*
 * Charges N units of KIND. Returns how long the probe is throttled from now on, for any kind; 0: it
 * is not.
 */
int64_t allowance_charge(struct allowance *a, const struct allowance_rates *rates,
	enum allowance_kind kind, int64_t n, int64_t now_ms);
int64_t allowance_wait_ms(const struct allowance *a, int64_t now_ms);
/*
 * Whether the probe was throttled for half of the last complete window of ALLOWANCE_WINDOW_MS. Call
 * about once a second.
 */
bool allowance_is_often_exceeded(struct allowance *a, int64_t now_ms);

#endif
