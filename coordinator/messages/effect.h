// SPDX-License-Identifier: MIT
/*
 * How a message says whether it wakes or informs, which the planner decides. Each type of message has a usual effect, and a mark
 * gives it the other one. Released versions wrote the same form, so their queued messages keep their effect.
 */
#ifndef QUORATE_EXPLAIN_EFFECT_H
#define QUORATE_EXPLAIN_EFFECT_H

#include "proto/alert.h"

enum message_effect {
	EFFECT_INFORMS, /* it can wait until somebody reads it */
	EFFECT_WAKES    /* it asks its recipient to act */
};

/* A message that stands for several, such as a digest, is marked with EVENT_WAKES_MEMBER if one of them still wakes. */
enum message_effect effect_of(const struct alert_event *message);
/* Marks MESSAGE if its usual effect is the wrong one. */
void effect_mark(struct alert_event *message, bool must_wake);

#endif
