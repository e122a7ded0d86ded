// SPDX-License-Identifier: MIT
/* Plays phone calls as Twilio does: with signed requests to the API. A call ends with the run of the coordinator. */
#ifndef QUORATE_TESTS_LAST_MILE_CALLS_H
#define QUORATE_TESTS_LAST_MILE_CALLS_H

#include "proto/base/loop.h"
#include "tests/whole/world.h"

/* W is borrowed. */
void calls_start(struct loop *loop, const struct world *w);
void calls_ring(int person, const char *url);
/* Sends the requests that are due. These run the loop, so no callback may call this. */
void calls_go_on(void);
void calls_stop(void);

#endif
