// SPDX-License-Identifier: MIT
/*
 * Records when the cause of an alert ended, while damping keeps the alert open. The time is stored
 * with the alert's history, so that it survives a restart.
 */
#ifndef QUORATE_ALERTS_CAUSE_END_H
#define QUORATE_ALERTS_CAUSE_END_H

#include "proto/alert.h"

struct alerts;

/*
 * Records that the cause of the alert of KIND about SUBJECT, if there is one, ended at AT_MS. 0:
 * the cause is seen again.
 */
void alerts_note_cause_end(
	struct alerts *a, enum alert_kind kind, const struct id *subject, int64_t at_ms);

#endif
