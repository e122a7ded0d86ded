// SPDX-License-Identifier: MIT
/*
 * Finds the call that a provider's callback is about, and determines which keys the call offers.
 * Few calls are in progress at a time, so the search is linear.
 *
 * While a call lasts, a link (registry/access/secret_urls.h) with its secret stores what it is
 * about:
 *
 *   id        of the link
 *   channel   that has placed it
 *   alerts    their cases
 *   memo      for the channel type's resume()
 *
 * After a restart or a failover, the call is resumed from this. It then belongs to no attempt of
 * the outbox.
 */
#include "coordinator/notify/notify_internal.h"

#include "coordinator/explain/json.h"
#include "coordinator/registry/access/secret_urls.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define CALL_LINK             "call"
#define CALL_OWNER            "/calls" /* no organization has this name */
#define CALL_LINK_LIFETIME_MS INT64_C(600000)
/* The usual length of a call: it rings, and its text is played twice. */
#define CALL_USUAL_MS INT64_C(60000)
/* The most alerts of a call that the planner is queried about, which takes some milliseconds. */
#define SAMPLE_MAX 100

struct resumed_call {
	struct notify *notify;
	json_t *record;
	const struct channel_type *type;
	struct delivery *delivery;
	struct resumed_call *prev, *next;
};

/* The call that a request is about: QUEUE sends it, or else RECORD describes it. */
struct call_subject {
	const struct notify *notify;
	const char *channel;
	const struct delivery_queue *queue;
	const json_t *record;
};

/* ---- what a call is about */

/* The cases of at most MOST alerts; a new reference. */
static json_t *cases_of(const struct call_subject *s, size_t most)
{
	const json_t *stored = json_object_get(s->record, "alerts");
	const struct bundle *b = s->queue ? s->queue->bundle : NULL;
	size_t n = !s->queue ? json_array_size(stored) : b ? b->n : 1;
	json_t *cases = json_array();

	for (size_t i = 0; i < n && json_array_size(cases) < most; i++) {
		const struct delivery_queue *queue = b ? b->queue[i] : s->queue;
		if (!queue)
			json_array_append(cases, json_array_get(stored, i));
		else if (queue->alert[0])
			json_array_append_new(
				cases, json_string(queue->first->content->facts.case_id));
	}
	return cases;
}

/* Whether a program would get the request for an action about the alert CASE_ID. */
static bool has_action(const struct notify *n, const char *case_id)
{
	struct alert_event request = {.type = EVENT_ACTION, .topic = TOPIC_ALERT};

	alert_init(&request.alert);
	for (const struct channel *c = n->channels; c; c = c->next)
		if (c->conf && c->type && c->type->reach == REACH_PROGRAM && !c->type->repeat_ms &&
			channel_accepts_event(c, &request) &&
			n->planner.has_notified(n->planner.arg, case_id, c->name))
			return true;
	return false;
}

/* Passing alerts on ends the calls about all of them, so each one that still needs attention must
 * have a next step. */
static struct call_offer offer_of(const void *arg)
{
	const struct call_subject *s = arg;
	const struct notify_planner *planner = &s->notify->planner;
	json_t *cases = cases_of(s, SAMPLE_MAX), *one;
	struct call_offer offer = {.alerts = json_array_size(cases)};
	bool is_last = false;
	size_t i;

	offer.outdated = planner->needs && offer.alerts > 0 && offer.alerts < SAMPLE_MAX;
	json_array_foreach (cases, i, one) {
		const char *case_id = value_text(one, "", "");
		if (!planner->needs || !planner->needs(planner->arg, case_id, s->channel))
			continue;
		offer.outdated = false;
		offer.next_step = planner->has_next_step(planner->arg, case_id, s->channel);
		is_last |= !offer.next_step;
		offer.action = offer.alerts == 1 && has_action(s->notify, case_id);
	}
	offer.next_step &= !is_last;
	json_decref(cases);
	return offer;
}

enum callback_verdict callback_try(const struct channel_type *type, struct delivery *d,
	const struct callback *callback, struct callback_reaction *out)
{
	return d && type->answer ? type->answer(d, callback, out) : CALLBACK_UNKNOWN;
}

static enum callback_verdict dispatch_callback(const struct channel_type *type, struct delivery *d,
	const struct call_subject *s, struct callback callback, struct callback_reaction *out)
{
	callback.offer = offer_of;
	callback.offer_arg = s;
	enum callback_verdict verdict = callback_try(type, d, &callback, out);

	if (verdict == CALLBACK_GENUINE && out->act != CALLBACK_NOTHING) {
		out->alerts = cases_of(s, SIZE_MAX);
		out->channel = mem_strdup(s->channel);
	}
	return verdict;
}

/* ---- stored calls */

/* The queue whose attempt is D; NULL: D is a test. */
static struct delivery_queue *find_sender(const struct notify *n, const struct delivery *d)
{
	for (const struct channel *c = n->channels; c; c = c->next) {
		if (!c->type || !c->type->answer || c->throttle.in_flight == 0)
			continue;
		for (struct delivery_queue *queue = c->queues; queue; queue = queue->hh.next)
			if (queue->sending == d)
				return queue;
	}
	return NULL;
}

void callbacks_store_call(
	void *notify, const struct delivery *d, const char *secret, json_t *resume_data)
{
	struct notify *n = notify;
	const struct call_subject s = {.queue = n->links ? find_sender(n, d) : NULL};

	if (!s.queue)
		return;
	const struct id id = id_new();
	json_t *record = json_pack("{s:o, s:s, s:o, s:O}", "id", json_id(&id), "channel",
		s.queue->channel->name, "alerts", cases_of(&s, SIZE_MAX), "memo", resume_data);
	const struct secret_url_use use = {
		CALL_LINK, record, clock_wall_ms() + CALL_LINK_LIFETIME_MS, CALL_OWNER};
	struct store_batch *b = store_batch_new(n->store);

	secret_urls_put(n->links, b, &id, &use, secret);
	store_submit_later(n->store, b);
	json_decref(record);
}

void callbacks_forget_call(void *notify, const char *secret)
{
	struct notify *n = notify;

	if (!n->links)
		return;
	struct store_batch *b = store_batch_new(n->store);
	secret_urls_remove_secret(n->links, b, secret);
	store_submit_later(n->store, b);
}

static void resumed_ended(void *arg, const struct delivery_result *result UNUSED)
{
	struct resumed_call *call = arg;

	DL_DELETE(call->notify->resumed_calls, call);
	json_decref(call->record);
	free(call);
}

/* RECORD may be NULL. NULL: its channel cannot call any more. */
static struct resumed_call *resume(struct notify *n, json_t *record, int64_t wait_ms)
{
	const struct channel *c =
		record ? channel_find(n, value_text(record, "channel", "")) : NULL;
	struct resumed_call *call;

	DL_FOREACH (n->resumed_calls, call)
		if (json_equal(json_object_get(call->record, "id"), json_object_get(record, "id")))
			return call;
	if (!c || !c->state || !c->type->resume)
		return NULL;
	call = mem_alloc(sizeof(*call));
	call->notify = n;
	call->record = json_incref(record);
	call->type = c->type;
	call->delivery = c->type->resume(
		c->state, json_object_get(record, "memo"), wait_ms, resumed_ended, call);
	DL_APPEND(n->resumed_calls, call);
	return call;
}

/* The report of a call's end may have been lost, so its channel waits only for the rest of the
 * usual time. */
void callbacks_open(struct notify *n)
{
	struct buf ids;

	if (!n->links)
		return;
	buf_init(&ids, SECRET_URLS_PER_OWNER_MAX * sizeof(struct id));
	(void)secret_urls_owned_ids(n->links, CALL_LINK, CALL_OWNER, &ids);
	for (size_t at = 0; at < ids.size_bytes; at += sizeof(struct id)) {
		struct id id;
		memcpy(&id, ids.data + at, sizeof(id));
		int64_t left_ms = id_wall_ms(&id) + CALL_USUAL_MS - clock_wall_ms();
		json_t *record = secret_urls_details(n->links, CALL_LINK, &id);
		if (left_ms > 0 && left_ms <= CALL_USUAL_MS)
			(void)resume(n, record, left_ms);
		json_decref(record);
	}
	buf_clear(&ids);
}

void callbacks_close(struct notify *n)
{
	struct resumed_call *call, *next;

	DL_FOREACH_SAFE (n->resumed_calls, call, next) {
		call->type->cancel(call->delivery);
		resumed_ended(call, NULL);
	}
}

/* ---- requests */

static enum callback_verdict dispatch_to_attempts(
	struct notify *n, const struct callback *callback, struct callback_reaction *out)
{
	enum callback_verdict verdict = CALLBACK_UNKNOWN;

	for (const struct channel *c = n->channels; c; c = c->next) {
		if (!c->type || !c->type->answer)
			continue;
		for (const struct delivery_queue *queue = c->queues;
			queue && verdict == CALLBACK_UNKNOWN; queue = queue->hh.next)
			verdict = dispatch_callback(c->type, queue->sending,
				&(struct call_subject){n, c->name, queue, NULL}, *callback, out);
	}
	return verdict;
}

static enum callback_verdict dispatch_to_stored_call(
	struct notify *n, const struct callback *callback, struct callback_reaction *out)
{
	json_t *record = n->links ? secret_urls_find(n->links, CALL_LINK, callback->secret) : NULL;
	const struct resumed_call *call = resume(n, record, 0);
	const struct channel *c = channel_find(n, value_text(record, "channel", ""));
	const struct call_subject s = {n, c ? c->name : "", NULL, record};
	enum callback_verdict verdict =
		call ? dispatch_callback(call->type, call->delivery, &s, *callback, out)
		     : CALLBACK_UNKNOWN;

	json_decref(record);
	return verdict;
}

enum callback_verdict notify_answer(
	struct notify *n, const struct callback *callback, struct callback_reaction *out)
{
	memset(out, 0, sizeof(*out));
	enum callback_verdict verdict = dispatch_to_attempts(n, callback, out);

	if (verdict == CALLBACK_UNKNOWN)
		verdict = trials_handle_callback(n, callback, out);
	return verdict == CALLBACK_UNKNOWN ? dispatch_to_stored_call(n, callback, out) : verdict;
}
