// SPDX-License-Identifier: MIT
/* Monitors whose probes are out of service on purpose. */
#ifndef QUORATE_VERDICTS_DRAIN_H
#define QUORATE_VERDICTS_DRAIN_H

#include "coordinator/verdicts/verdicts.h"

struct watched_monitor;

/* Whether probes may check WD, but each is drained, has never joined, or has had no time for its first result. */
bool drain_is_unattended(const struct watched_monitor *wd);
/* Adds to OUT the monitors that lose a seat, or all checks, without the N probes KEYS. */
void drain_add_losses(struct verdicts *v, const uint32_t *keys, size_t n, json_t *out);

#endif
