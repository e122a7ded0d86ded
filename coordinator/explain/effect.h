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

/* A message that stands for several, such as a digest, is marked with EVENT_WAKES_MEMBER if one of them still wakes. */
enum message_effect effect_of(const struct alert_event *message);
/* The alert in a change shows neither its previous severity nor who is on duty. Marks MESSAGE if it would have the wrong effect. */
void effect_mark(struct alert_event *message, bool must_wake);

#endif
