// SPDX-License-Identifier: MIT
/* A heartbeat stays down from one failed run to the next, so its votes cannot tell when a manual close stops covering it. */
#ifndef QUORATE_VERDICTS_DISMISSAL_H
#define QUORATE_VERDICTS_DISMISSAL_H

#include "coordinator/verdicts/verdicts.h"

struct alerts;

/* When the down alert of MONITOR was closed by hand; UNSET: no such close is in effect. */
int64_t dismissal_wall_ms(const struct alerts *a, const struct id *monitor);
/* Ends the effect of that close. The next alert opens like any other, so it waits for parents and maintenance. */
void dismissal_end(struct verdicts *v, const struct id *monitor);
/* Whether MONITOR is a heartbeat with such a close. Other monitors are checked anew after a pause, but a job does not run again. */
bool dismissal_outlasts_pause(const struct verdicts *v, const struct id *monitor);
/* Applies that close to the new watch that MONITOR has after a pause. */
void dismissal_resume(struct verdicts *v, const struct id *monitor);

#endif
