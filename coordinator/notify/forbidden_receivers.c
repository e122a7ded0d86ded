// SPDX-License-Identifier: MIT
#include "coordinator/notify/forbidden_receivers.h"

#include "coordinator/notify/notify_internal.h"
#include "coordinator/notify/receiver_lookup.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>

struct receiver_review {
	struct notify *notify;
	char *origin;     /* of the running lookup; NULL: none is running */
	bool is_outdated; /* the policy may have changed since that lookup began */
};

static void start_lookup(struct receiver_review *r, const char *origin);

static void lookup_cb(void *arg, const struct receiver_obstacles *found)
{
	struct receiver_review *r = arg;
	const char *next = NULL;

	for (struct channel *c = r->notify->channels; c; c = c->next) {
		if (!r->is_outdated && text_same(c->unreviewed_origin, r->origin)) {
			c->is_forbidden = found->address[0] || found->port;
			mem_set(&c->unreviewed_origin, NULL);
		} else if (c->unreviewed_origin) {
			next = c->unreviewed_origin;
		}
	}
	start_lookup(r, next);
}

/* ORIGIN may be NULL. */
static void start_lookup(struct receiver_review *r, const char *origin)
{
	mem_set(&r->origin, origin);
	r->is_outdated = false;
	if (origin)
		receiver_lookup_start(r->notify, origin, lookup_cb, r);
}

void forbidden_receivers_review(struct channel *c)
{
	struct receiver_review *r = c->notify->receiver_review;
	size_t size_bytes;

	if (!r || !c->conf || !channel_owner(c, &size_bytes))
		return;
	free(c->unreviewed_origin);
	c->unreviewed_origin = receiver_origin(c->conf);
	c->is_forbidden = false;
	if (!r->origin)
		start_lookup(r, c->unreviewed_origin);
}

void forbidden_receivers_review_all(struct notify *notify)
{
	if (!notify->receiver_review) {
		notify->receiver_review = mem_alloc(sizeof(*notify->receiver_review));
		notify->receiver_review->notify = notify;
	}
	notify->receiver_review->is_outdated = true;
	for (struct channel *c = notify->channels; c; c = c->next)
		forbidden_receivers_review(c);
}

void forbidden_receivers_close(struct notify *notify)
{
	receiver_lookups_free(notify);
	if (notify->receiver_review)
		free(notify->receiver_review->origin);
	free(notify->receiver_review);
}
