// SPDX-License-Identifier: MIT
/* The programs that run with another configuration than their files have. Only for the operator. */
#ifndef QUORATE_API_RELOADS_H
#define QUORATE_API_RELOADS_H

#include "coordinator/coordinator.h"

struct probe;

/* The result of reload_state_json() for PROBE. */
json_t *reloads_of_probe(const struct coordinator *c, const struct probe *probe);
/* [{"program", "name", "refused", "needs_restart"}] as a new reference. NULL: there are none. */
json_t *reloads_list(const struct coordinator *c);

#endif
