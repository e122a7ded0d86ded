// SPDX-License-Identifier: MIT
/* Translates the settings of a monitor into the rule of its watch. */
#ifndef QUORATE_RULE_H
#define QUORATE_RULE_H

#include "coordinator/core/watch.h"

/*
 * Writes the rule of monitor M with N_SEATS seats to RULE. N_SEATS is 0 when no probe may check M.
 */
void rule_of(const struct monitor *m, int n_seats, struct watch_rule *rule);

#endif
