// SPDX-License-Identifier: MIT
/* Finds the delivery that a receiver asks about. Few deliveries are on their way at a time, so they are tried one by one. */
#include "coordinator/notify/notify_internal.h"

#include <string.h>

enum callback_verdict callback_try(const struct channel_type *type, struct delivery *d,
	const struct callback *callback, struct callback_reaction *out)
{
	return d && type->answer ? type->answer(d, callback, out) : CALLBACK_UNKNOWN;
}

/* Asks the delivery of QUEUE. */
static enum callback_verdict ask(struct delivery_queue *queue, const struct callback *callback,
	struct callback_reaction *out)
{
	const struct bundle *b = queue->bundle;
	enum callback_verdict verdict =
		callback_try(queue->channel->type, queue->sending, callback, out);
	if (verdict != CALLBACK_GENUINE || out->act != CALLBACK_ACKNOWLEDGE || !b)
		return verdict;
	out->more = json_array();
	for (size_t i = 0; i < b->n; i++)
		if (b->queue[i]->alert[0])
			json_array_append_new(
				out->more, json_string(b->queue[i]->first->content->facts.case_id));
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
