// SPDX-License-Identifier: MIT
/*
 * The probes. They have the real scheduler, but the world decides what their checks find.
 * Results that could not be sent are lost, since they would not vote.
 */
#ifndef QUORATE_TESTS_WHOLE_PROBES_H
#define QUORATE_TESTS_WHOLE_PROBES_H

#include "proto/base/loop.h"
#include "tests/whole/world.h"

#define PROBES_CONNECT_MAX_S 10
#define PROBES_TOKEN_SIZE    128

/* W and the tokens are borrowed. */
void probes_start(struct loop *loop, const struct world *w, char (*tokens)[PROBES_TOKEN_SIZE]);
/* To be called when the conduct of a probe has changed. */
void probes_follow(void);
void probes_stop(void);

#endif
