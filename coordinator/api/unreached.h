// SPDX-License-Identifier: MIT
/* Counts the monitors that notify somebody now, and would notify nobody after a change of
 * receivers. */
#ifndef QUORATE_API_UNREACHED_H
#define QUORATE_API_UNREACHED_H

#include "coordinator/api/api.h"
#include "coordinator/registry/receivers.h"

#define INSTANTS_MAX 32

/* Now, and the starts and ends of the hours of routes in the coming week. */
struct instants {
	int64_t wall_ms[INSTANTS_MAX];
	size_t n;
};
void instants_init(struct instants *at);
/* RC may be NULL. */
void instants_add_hours(struct instants *at, const struct receivers *rc);

/* Responds with the list CONSEQUENCES, which is taken, and with those of CHANGED for monitors.
 * CHANGED is copied. */
void unreached_reply(struct api_request *r, const struct receivers *changed, json_t *consequences);

#endif
