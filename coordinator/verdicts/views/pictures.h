// SPDX-License-Identifier: MIT
/* Fetches screenshots for alerts. internal.h and verdicts.h declare the other functions. */
#ifndef QUORATE_VERDICTS_PICTURES_H
#define QUORATE_VERDICTS_PICTURES_H

#include "coordinator/verdicts/internal.h"

/*
 * At startup, requests the screenshot for the open ALERT of WD if it is still missing. VOTES are
 * the alert's votes.
 */
void pictures_restore(struct watched_monitor *wd, const struct alert *alert, json_t *votes);

#endif
