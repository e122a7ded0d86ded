// SPDX-License-Identifier: MIT
/*
 * Uses the credentials of a channel once a day, even if it has no messages. So they do not expire
 * for lack of use, and a revoked one is reported before an alert needs it. A renewal posts nothing.
 */
#include "coordinator/notify/notify_internal.h"

#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

#define FIRST_MS (5 * MINUTE_MS) /* soon, because a coordinator may be restarted every day */
#define EVERY_MS DAY_MS
#define RETRY_MS (2 * MINUTE_MS) /* twice before a failure is reported */

/* This identifies a renewal's trouble, also after a reload or a restart. A renewal cannot show that
 * any other trouble is over. */
#define TROUBLE "the credentials cannot be renewed: "

struct renewal {
	struct channel *channel;
	const struct channel_type *type;
	struct timer timer;
	struct delivery *request; /* NULL: none is running */
};

static void on_response(void *arg, const struct delivery_result *result)
{
	struct renewal *r = arg;
	struct channel *c = r->channel;
	bool renewed = result->outcome == DELIVERY_DONE;
	char *why = mem_printf(TROUBLE "%s", result->error);

	r->request = NULL;
	timer_set(&r->timer, renewed ? EVERY_MS : RETRY_MS);
	if (c->state && (!c->trouble[0] || strncmp(c->trouble, TROUBLE, strlen(TROUBLE)) == 0)) {
		if (result->outcome == DELIVERY_DENIED)
			channel_set_denied(c, why);
		else
			channel_set_trouble(c, renewed ? NULL : why);
	}
	free(why);
}

static void renew(void *arg)
{
	struct renewal *r = arg;
	const struct channel *c = r->channel;

	if (!notify_may_send(c->notify))
		timer_set(&r->timer, RETRY_MS);
	else if (c->state)
		r->request = r->type->renew(c->state, c->conf->timeout_ms, on_response, r);
}

void renewal_start(struct channel *c)
{
	if (!c->type->renew)
		return;
	struct renewal *r = mem_alloc(sizeof(*r));
	*r = (struct renewal){.channel = c, .type = c->type};
	timer_init(&r->timer, c->notify->loop, renew, r);
	timer_set(&r->timer, FIRST_MS);
	c->renewal = r;
}

void renewal_stop(struct channel *c)
{
	struct renewal *r = c->renewal;

	if (!r)
		return;
	if (r->request)
		r->type->cancel(r->request);
	timer_clear(&r->timer);
	free(r);
	c->renewal = NULL;
}
