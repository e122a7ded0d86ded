// SPDX-License-Identifier: MIT
/*
 * Learns how long a target usually takes, and computes when a check counts as late. The probe
 * then reports its suspicion at once, so that other probes run a check while this one still
 * waits for its timeout. Pure functions.
 */
#ifndef QUORATE_PROBE_USUAL_TIME_H
#define QUORATE_PROBE_USUAL_TIME_H

#include <stdint.h>

/* A lost packet is sent again after a second, which is no sign of an outage. */
#define USUAL_TIME_LATE_MIN_US 1500000

/* Mean and deviation, smoothed as TCP does it for round trips (RFC 6298). */
struct usual_time {
	int64_t mean_us, deviation_us;
	int64_t n; /* number of checks that the values come from */
};

/* Learns from a successful check that took TOOK_US. */
void usual_time_learn(struct usual_time *h, int64_t took_us);
/* The time after which a running check is late. 0: too few checks are known, or the report would
 * come less than a second before the time-out TIMEOUT_US. */
int64_t usual_time_late_us(const struct usual_time *h, int64_t timeout_us);

#endif
