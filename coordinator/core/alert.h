// SPDX-License-Identifier: MIT
/*
 * One alert of one monitor and kind: when it opens, changes and closes. Pure. The quorum's finding
 * arrives as a signal, and `after` says how long the signal must last before the alert opens. The
 * time during which the alert is held back counts, too. Missing votes never close an alert; only
 * a signal with `clear` set does.
 */
#ifndef QUORATE_CORE_ALERT_H
#define QUORATE_CORE_ALERT_H

#include "quorate/verdict.h"

#include <stdint.h>

struct alert_slot {
	bool open;
	bool frozen;            /* a change would open a new alert, so `held` prevents that too */
	enum severity severity; /* of the open alert */
	int64_t since_ms;       /* start of the signal; 0: it is off */
	int64_t clear_since_ms; /* while open: when the signal became surely off; 0: it is not */
	int64_t opened_at_ms;
};

struct alert_signal {
	enum severity severity; /* NONE: the signal is off */
	bool clear; /* surely off; a signal that is off but not clear leaves an open alert open */
	bool held;  /* the alert must not open now; it may still change and close */
	bool superseded; /* clear because another alert reports the cause, so damping does not apply */
	int64_t clear_after_ms; /* how long the signal must be clear before the alert closes */
};

enum alert_step { ALERT_STEP_NONE, ALERT_STEP_OPEN, ALERT_STEP_CHANGE, ALERT_STEP_CLOSE };

/* Applies SIGNAL at NOW_MS. CHANGE means that the severity of an open alert has changed. */
enum alert_step alert_step(struct alert_slot *slot, const struct alert_signal *signal,
	int64_t after_ms, int64_t now_ms);
/* The instant at which the passing of time alone would open or close the alert; INT64_MAX: none. */
int64_t alert_next_at(const struct alert_slot *slot, int64_t after_ms, int64_t clear_after_ms);

#endif
