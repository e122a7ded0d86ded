// SPDX-License-Identifier: MIT
/*
 * Handles the manual close (dismissal) of a heartbeat monitor's alert. Such a monitor stays down
 * from one failed run to the next, so its votes do not show when the dismissal should end.
 */
#ifndef QUORATE_VERDICTS_DISMISSAL_H
#define QUORATE_VERDICTS_DISMISSAL_H

#include "coordinator/verdicts/verdicts.h"

struct alerts;

/* When the down alert of MONITOR was closed manually; UNSET: no dismissal is in effect. */
int64_t dismissal_wall_ms(const struct alerts *a, const struct id *monitor);
/* Ends the dismissal. The next alert opens like any other, subject to parents and maintenance. */
void dismissal_end(struct verdicts *v, const struct id *monitor);
/*
 * Whether MONITOR is a heartbeat with a dismissed alert. That dismissal survives a pause: other
 * monitors are checked again when resumed, but a job does not run again.
 */
bool dismissal_outlasts_pause(const struct verdicts *v, const struct id *monitor);
/* Restores the dismissal in the new watch that MONITOR gets after a pause. */
void dismissal_restore_after_pause(struct verdicts *v, const struct id *monitor);

#endif
