// SPDX-License-Identifier: MIT
/* The time zone and the next run of a schedule that is being edited: a cron job, the hours of a
 * route, a recurring maintenance. */
#ifndef QUORATE_API_NEXT_RUN_H
#define QUORATE_API_NEXT_RUN_H

#include "coordinator/api/api.h"

extern const struct schema schedule_draft_schema;

#endif
