// SPDX-License-Identifier: MIT
/* Channels of coordinator.yml that name an unknown organization. That is only a warning, since it
 * may be created later. */
#ifndef QUORATE_NOTIFY_UNKNOWN_ORGANIZATIONS_H
#define QUORATE_NOTIFY_UNKNOWN_ORGANIZATIONS_H

#include "coordinator/notify/notify.h"

/* Returns a new array of at most 20 warnings. */
json_t *unknown_organizations_list(const struct notify *notify);
void unknown_organizations_log(const struct notify *notify);

#endif
