// SPDX-License-Identifier: MIT
/* The effect on monitors of drained probes, which are deliberately out of service. */
#ifndef QUORATE_VERDICTS_DRAIN_H
#define QUORATE_VERDICTS_DRAIN_H

#include "coordinator/verdicts/verdicts.h"

struct watched_monitor;

/*
 * Whether WD has eligible probes, but each is drained, has never joined, or joined too recently to
 * have a result.
 */
bool drain_no_probe_in_service(const struct watched_monitor *wd);
/*
 * Adds to OUT the monitors that would lose a seat, or all checks, if the N probes in KEYS were
 * drained.
 */
void drain_list_affected_monitors(struct verdicts *v, const uint32_t *keys, size_t n, json_t *out);

#endif
