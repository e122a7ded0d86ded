// SPDX-License-Identifier: MIT
/* Finds the delivery that a receiver asks about. Few deliveries are on their way at a time, so they are tried one by one. */
#include "coordinator/notify/notify_internal.h"

#include "proto/alert_view.h"
#include "proto/base/member.h"

#include <string.h>

bool callbacks_need_people(void *notify, const char *id)
{
	const struct notify *n = notify;
	if (!n->whole_alert)
		return true;
	const struct alert *alert = n->whole_alert(n->open_alerts_arg, id);
	return alert && alert->state == ALERT_OPEN;
}

enum callback_verdict callback_try(const struct channel_type *type, struct delivery *d,
	const struct callback *callback, struct callback_reaction *out)
{
	return d && type->answer ? type->answer(d, callback, out) : CALLBACK_UNKNOWN;
}

/* Asks the delivery of QUEUE. */
static enum callback_verdict ask(struct delivery_queue *queue, const struct callback *callback,
	struct callback_reaction *out)
{
	struct callback with_count = *callback;
	with_count.more = heard_count(queue->channel);
	enum callback_verdict verdict =
		callback_try(queue->channel->type, queue->sending, &with_count, out);
	if (verdict == CALLBACK_GENUINE)
		heard_react(queue, out);
	return verdict;
}

enum callback_verdict notify_answer(
	struct notify *n, const struct callback *callback, struct callback_reaction *out)
{
	struct delivery_queue *queue, *next;
	memset(out, 0, sizeof(*out));
	for (struct channel *c = n->channels; c; c = c->next) {
		if (!c->type || !c->type->answer)
			continue;
		HASH_ITER (hh, c->queues, queue, next) {
			enum callback_verdict verdict = ask(queue, callback, out);
			if (verdict != CALLBACK_UNKNOWN)
				return verdict;
		}
	}
	return trials_answer(n, callback, out);
}
