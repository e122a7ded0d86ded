// SPDX-License-Identifier: MIT
/*
 * Keeps a condition that comes and goes from opening alert after alert. Pure.
 *
 * The *finding* is the severity that the votes justify now. A *fall* is a change of the finding
 * from the severity of the open alert to a lower one, or to none. The first falls take effect at
 * once. After enough falls to count as flapping, each within the window of the previous one, a fall
 * takes effect only when it has lasted for a hold-down time (calm_ms). Damping never delays an
 * opening or a higher severity.
 *
 * Every alert about a monitor is damped in this way, unless its finding has a memory of its own:
 * `down` is replaced by the alert `flapping`, `failures` counts in a window (both in watch.h), and
 * `changed` knows which values alternate (agreement.h). tests/unit/damping_test.c has a row for
 * each kind.
 */
#ifndef QUORATE_CORE_DAMPING_H
#define QUORATE_CORE_DAMPING_H

#include "quorate/verdict.h"

#include <stdint.h>

/*
 * The hold-down time is the window divided by this. A longer time merges more alerts, but delays
 * the recovery.
 */
#define DAMPING_HOLD_DOWN_DIVISOR 6

/* All members 0: nothing is damped. */
struct damping {
	int falls;
	int64_t window_ms, calm_ms;
};

/* The damping state of one alert, which is kept after it closes. Initially all zero. */
struct damper {
	int64_t fell_at_ms; /* start of the newest fall */
	uint8_t falls;
	bool holds; /* the newest fall continues, and has not taken effect yet */
};

/*
 * The rule for the settings of alert.flapping, and a finding that is renewed every INTERVAL_MS. The
 * hold-down time covers several findings, so a long interval extends the window.
 */
struct damping damping_of(int changes, int64_t window_ms, int64_t interval_ms);
/*
 * Returns the new severity of an alert, given its current severity SHOWN (NONE: it is not open) and
 * the finding FOUND.
 */
enum severity damper_step(struct damper *d, const struct damping *rule, enum severity shown,
	enum severity found, int64_t now_ms);
/* When the fall that D holds back takes effect; INT64_MAX: there is none. */
int64_t damper_ends_at(const struct damper *d, const struct damping *rule);

#endif
