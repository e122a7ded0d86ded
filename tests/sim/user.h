// SPDX-License-Identifier: MIT
/* The user of a scenario, who runs commands, calls the API, and reads messages. */
#ifndef QUORATE_TESTS_SIM_USER_H
#define QUORATE_TESTS_SIM_USER_H

#include "proto/base/loop.h"
#include "tests/sim/outcome.h"

/*
 * Takes STEP of S while the coordinator's LOOP runs, and notes in OUT which of its expectations are met.
 * A command or a request that fails ends the process.
 */
void user_take_step(
	struct loop *loop, const struct scn *s, const struct scn_step *step, struct outcome *out);

#endif
