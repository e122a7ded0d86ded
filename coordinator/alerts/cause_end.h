// SPDX-License-Identifier: MIT
/* Keeps the end of a cause across a restart, while damping holds its alert open. It is stored with the alert's history. */
#ifndef QUORATE_ALERTS_CAUSE_END_H
#define QUORATE_ALERTS_CAUSE_END_H

#include "proto/alert.h"

struct alerts;

/* Records that the cause of the alert of KIND about SUBJECT, if there is one, ended at AT_MS. 0: the cause is seen again. */
void alerts_note_cause_end(
	struct alerts *a, enum alert_kind kind, const struct id *subject, int64_t at_ms);

#endif
