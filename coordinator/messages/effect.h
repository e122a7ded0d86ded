// SPDX-License-Identifier: MIT
/*
 * Whether a message wakes its recipient or only informs; the planner decides that. Each type of
 * message has a default effect, and a flag in the message overrides it. Released versions wrote
 * the same format, so their queued messages keep their effect.
 */
#ifndef QUORATE_EXPLAIN_EFFECT_H
#define QUORATE_EXPLAIN_EFFECT_H

#include "proto/alert.h"

enum message_effect {
	EFFECT_INFORMS, /* it can wait until somebody reads it */
	EFFECT_WAKES    /* it asks its recipient to act */
};

/* A message that stands for several, such as a digest, is marked with EVENT_WAKES_MEMBER if one of
 * them still wakes. */
enum message_effect effect_of(const struct alert_event *message);
/* Sets the overriding flag in MESSAGE if its default effect differs from MUST_WAKE. */
void effect_mark(struct alert_event *message, bool must_wake);

#endif
