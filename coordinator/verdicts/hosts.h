// SPDX-License-Identifier: MIT
/* Indexes monitors by their host (messages/cause.h), so that its wake-up also finds outages that no alert reports yet. */
#ifndef QUORATE_VERDICTS_HOSTS_H
#define QUORATE_VERDICTS_HOSTS_H

#include "coordinator/verdicts/internal.h"

/* VOTER of WD has contacted ADDRESS, which may be NULL. */
void hosts_note_address(struct watched_monitor *wd, int voter, const char *address);
/* After each evaluation. When an outage begins, asks for checks of those monitors of its host that would notice a failure too late. */
void hosts_follow(struct watched_monitor *wd);
void hosts_leave(struct watched_monitor *wd);
/* An alert_invite_fn. */
void hosts_invite(void *verdicts, const struct id *monitor, bool all_organizations);

#endif
