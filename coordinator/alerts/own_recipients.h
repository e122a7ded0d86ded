// SPDX-License-Identifier: MIT
/*
 * Finds recipients for a problem of the coordinator, such as a full disk, in an installation that
 * has no suitable channel in coordinator.yml.
 */
#ifndef QUORATE_ALERTS_OWN_RECIPIENTS_H
#define QUORATE_ALERTS_OWN_RECIPIENTS_H

#include "coordinator/alerts/internal.h"

/*
 * If no channel of coordinator.yml accepts the problem in DATA, adds the field "recipients": the
 * channels of the organization `default` that receive warnings. Problems about a failing channel or
 * overdue notifications are skipped, because they can name a customer's alert.
 */
void own_recipients_add(const struct alerts *a, json_t *data);

#endif
