// SPDX-License-Identifier: MIT
/*
 * What a running program has not taken over from its configuration file. It names keys, never their
 * values. It is only shown to the operator, and causes no event.
 */
#ifndef QUORATE_PROTO_RELOAD_STATE_H
#define QUORATE_PROTO_RELOAD_STATE_H

#include "proto/schema/schema.h"
#include "quorate/list.h"

struct reload_state {
	bool refused;                 /* the last reload found errors, and changed nothing */
	struct strings needs_restart; /* the keys that still have their earlier values */
};
extern const struct schema reload_state_schema;

/* {"refused", "needs_restart"} as a new reference. NULL: nothing is pending, or STATE is NULL. */
json_t *reload_state_json(const struct reload_state *state);

#endif
