// SPDX-License-Identifier: MIT
/*
 * Detects notifications that are overdue although nothing is known to be wrong, which means a fault
 * of the coordinator itself. It announces that as a problem, and for a critical alert withholds the
 * heartbeats, because the announcement may be lost in the same way. It reads only what the planner
 * and the outbox have recorded, so that their faults cannot hide from it, and it repairs nothing.
 */
#ifndef QUORATE_WATCHDOG_H
#define QUORATE_WATCHDOG_H

struct coordinator;
struct watchdog;

/* C is borrowed until watchdog_close(); its outbox, alerts and heartbeats must be open until
 * then. */
struct watchdog *watchdog_open(struct coordinator *c);
void watchdog_close(struct watchdog *watchdog); /* accepts NULL */

#endif
