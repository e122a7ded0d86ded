// SPDX-License-Identifier: MIT
/* Counts the monitors that notify somebody now, and would notify nobody after a change of
 * receivers. */
#ifndef QUORATE_API_UNREACHED_H
#define QUORATE_API_UNREACHED_H

#include "coordinator/api/api.h"
#include "coordinator/registry/receivers/receivers.h"

/* Responds with the list CONSEQUENCES, which is taken, and with those of CHANGED for monitors.
 * CHANGED is copied. */
void unreached_reply(struct api_request *r, const struct receivers *changed, json_t *consequences);

#endif
