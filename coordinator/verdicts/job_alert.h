// SPDX-License-Identifier: MIT
/* A heartbeat stays down from one failed run to the next, so its votes cannot tell when its open alert has to change. */
#ifndef QUORATE_VERDICTS_JOB_ALERT_H
#define QUORATE_VERDICTS_JOB_ALERT_H

#include "coordinator/verdicts/verdicts.h"

/* Follows each verdicts_witness() for MONITOR. IS_EXCUSED: its failure only informs. HAS_NEWS: the recipients get an update. */
void job_alert_follow(struct verdicts *v, const struct id *monitor, bool is_excused, bool has_news);

#endif
