// SPDX-License-Identifier: MIT
/* Finds recipients for a problem of the coordinator, such as a full disk, in an installation whose channels are all in the registry. */
#ifndef QUORATE_ALERTS_OWN_RECIPIENTS_H
#define QUORATE_ALERTS_OWN_RECIPIENTS_H

#include "coordinator/alerts/internal.h"

/* If no channel of coordinator.yml takes the problem in DATA, adds "recipients": the channels of `default` that get its warnings.
 * A failing channel and overdue notifications can name a customer's alert, and are left alone. */
void own_recipients_add(const struct alerts *a, json_t *data);

#endif
