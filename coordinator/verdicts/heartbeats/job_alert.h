// SPDX-License-Identifier: MIT
/*
 * Updates the open alert of a heartbeat monitor. Such a monitor stays down from one failed run to
 * the next, so its votes do not show when the alert has to change.
 */
#ifndef QUORATE_VERDICTS_JOB_ALERT_H
#define QUORATE_VERDICTS_JOB_ALERT_H

#include "coordinator/verdicts/verdicts.h"

/*
 * Call after each verdicts_handle_local_result() for MONITOR. IS_EXCUSED means that the job's
 * missing report is excused (docs/heartbeats.md), so its alert must not page. FORCE_UPDATE sends
 * the recipients an update even if IS_EXCUSED is unchanged.
 */
void job_alert_update(
	struct verdicts *v, const struct id *monitor, bool is_excused, bool force_update);

#endif
