// SPDX-License-Identifier: MIT
/*
 * A customer's channel gets no more than the customer's API key may read
 * (coordinator/explain/audience.h). The outbox stores whole messages and reduces them when they are
 * sent, so the rule also covers digests and dead letters.
 */
#ifndef QUORATE_NOTIFY_CHANNEL_VIEW_H
#define QUORATE_NOTIFY_CHANNEL_VIEW_H

#include <jansson.h>

struct channel;

/* Whether C belongs to an organization other than the default one, which is the operator's. */
bool channel_view_is_limited(const struct channel *c);
/* Reduces MESSAGE to what C may get, and adds the time zone of its organization. */
void channel_view_apply(const struct channel *c, json_t *message);

#endif
