// SPDX-License-Identifier: MIT
/* The receivers of all channels. They take the place of HTTP and SMTP, and record each request. Only those of last_mile/ and waking/ can fail. */
#ifndef QUORATE_TESTS_WHOLE_RECIPIENTS_H
#define QUORATE_TESTS_WHOLE_RECIPIENTS_H

#include "proto/base/loop.h"
#include "tests/whole/world.h"

#define RECIPIENTS_URL                                                                             \
	"https://receiver.example.net/" /* followed by the first name of the channel */

/* W is borrowed. */
void recipients_start(struct loop *loop, const struct world *w);
/* Whether a message has arrived, and the coordinator does not have the response yet. */
bool recipients_are_busy(void);

#endif
