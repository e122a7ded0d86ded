// SPDX-License-Identifier: MIT
/* A monitor with a long interval would notice the failure of its server too late to join the wake-up (alerts/companions.h). */
#ifndef QUORATE_VERDICTS_SAME_ADDRESS_H
#define QUORATE_VERDICTS_SAME_ADDRESS_H

#include "coordinator/verdicts/internal.h"

/* The down alert of WD has opened. Asks for checks of such monitors of its address and organization. */
void same_address_ask(const struct watched_monitor *wd);

#endif
