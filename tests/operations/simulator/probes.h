// SPDX-License-Identifier: MIT
/* Probes with the real scheduler and protocol, which accept any monitor. The "siteN" in its target selects the result. */
#ifndef QUORATE_TESTS_OPERATIONS_PROBES_H
#define QUORATE_TESTS_OPERATIONS_PROBES_H

#include "proto/base/loop.h"

#include <jansson.h>

void probes_start(struct loop *loop);
void probes_stop(void);
/* COMMAND has the number `probe`, its `name` and `token`, and a `conduct` from world.py. The probe connects again. */
void probes_set(json_t *command);
/* COMMAND has the number `site`, and the fields of Condition in world.py. */
void probes_set_site(json_t *command);

#endif
