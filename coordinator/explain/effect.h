// SPDX-License-Identifier: MIT
/*
 * Each message either wakes or informs, and only this file decides which. A phone calls, PagerDuty opens an incident and a mobile
 * application is loud only for a message that wakes. Who gets a message is the matter of the planner.
 */
#ifndef QUORATE_EXPLAIN_EFFECT_H
#define QUORATE_EXPLAIN_EFFECT_H

#include "proto/alert.h"

enum message_effect {
	EFFECT_INFORMS, /* it can wait until somebody reads it */
	EFFECT_WAKES    /* it asks its recipient to act */
};

/* A message that stands for several, such as a digest, is marked with EVENT_WAKES_MEMBER if one of them still wakes. So is
 * a message for a recipient who is off duty, with the value false. */
enum message_effect effect_of(const struct alert_event *message);

#endif
