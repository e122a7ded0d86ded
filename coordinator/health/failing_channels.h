// SPDX-License-Identifier: MIT
/* The data of "coordinator.degraded" for a channel that fails: how urgent this is, and who is
 * notified. own_problems.c announces it. */
#ifndef QUORATE_FAILING_CHANNELS_H
#define QUORATE_FAILING_CHANNELS_H

#include <jansson.h>

struct alert;
struct coordinator;

/* {"channel", "detail"}, and the "organization" that has the channel; a new reference. WHY may be
 * NULL. */
json_t *failing_channel_data(const char *channel, const char *why);
/* Adds "critical_alert" to such DATA if one depends on the channel, and the "recipients" among the
 * channels of its organization. */
void failing_channel_route(const struct coordinator *c, json_t *data);
/* A critical alert that wakes nobody because of the channel of DATA, preferably the one that DATA
 * names. Borrowed, or NULL. */
const struct alert *failing_channel_alert(const struct coordinator *c, const json_t *data);

#endif
