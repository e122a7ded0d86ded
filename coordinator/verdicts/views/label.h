// SPDX-License-Identifier: MIT
/* Collects the inputs from which core/views/label.h chooses the status label of a monitor. */
#ifndef QUORATE_VERDICTS_LABEL_H
#define QUORATE_VERDICTS_LABEL_H

#include "coordinator/core/views/label.h"
#include "coordinator/verdicts/verdicts.h"

/* STATE is the result of verdicts_state() for M. */
enum monitor_label verdicts_label(
	const struct verdicts *v, const struct monitor *m, enum monitor_state state);

#endif
