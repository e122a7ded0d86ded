// SPDX-License-Identifier: MIT
/* Plays a scenario against the coordinator's own main(), on the machine of tests/whole. */
#ifndef QUORATE_TESTS_SIM_PLAY_H
#define QUORATE_TESTS_SIM_PLAY_H

#include "tests/sim/outcome.h"

/* Plays S in the current directory, which is empty; once in a process. The same SEED gives the same run. */
void play(const struct scn *s, uint64_t seed, bool verbose, struct outcome *out);

#endif
