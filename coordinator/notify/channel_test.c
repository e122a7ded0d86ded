// SPDX-License-Identifier: MIT
/*
 * Test messages that an operator sends through a channel. They are sent at once and bypass the
 * outbox: nothing is stored or retried, and the response is reported as it is. A receiver that
 * would keep the test open as an incident gets a second message, which ends it.
 */
#include "coordinator/notify/notify_internal.h"

#include "proto/alert_view.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"

#include <stdio.h>
#include <stdlib.h>
#include <utlist.h>

enum trial_step { TRIAL_VERIFY, TRIAL_MESSAGE, TRIAL_ENDING, TRIAL_PASSED };

/* A channel that is not stored. The outbox does not list it, so it gets no alerts, and its failure
 * is not reported. */
struct trial_draft {
	struct channel channel;
	struct channel_conf conf;
};

struct trial {
	struct trial *prev, *next; /* in notify.trials */
	struct notify *notify;
	const struct channel_type *type; /* of the channel when the trial began */
	char *channel;                   /* its name: the channel may be removed meanwhile */
	struct trial_draft *draft;       /* NULL: the channel is one of the outbox */
	char began[TIME_TEXT_SIZE]; /* the timestamp of both messages, which identifies the test */
	enum trial_step step;
	struct delivery *delivery; /* of this step */
	bool confirmed;            /* the provider has confirmed the delivery of the message */
	bool quiet;
	char warning[CHANNEL_WHY_SIZE];
	notify_tried_fn done;
	void *arg;
};

static void draft_free(struct trial_draft *d)
{
	if (d->channel.state)
		d->channel.type->close(d->channel.state);
	schema_clear(&channel_conf_schema, &d->conf);
	free(d);
}

static void trial_free(struct trial *t)
{
	DL_DELETE(t->notify->trials, t);
	if (t->draft)
		draft_free(t->draft);
	free(t->channel);
	free(t);
}

void trials_free(struct notify *n)
{
	struct trial *t, *next;

	DL_FOREACH_SAFE (n->trials, t, next) {
		t->type->cancel(t->delivery);
		trial_free(t);
	}
}

enum callback_verdict trials_handle_callback(
	struct notify *n, const struct callback *callback, struct callback_reaction *out)
{
	enum callback_verdict verdict = CALLBACK_UNKNOWN;
	for (struct trial *t = n->trials; t && verdict == CALLBACK_UNKNOWN; t = t->next)
		verdict = callback_try(t->type, t->delivery, callback, out);
	return verdict;
}

static void finish(struct trial *t, const char *problem)
{
	notify_tried_fn done = t->done;
	void *arg = t->arg;
	char *warning = t->warning[0] && !problem ? mem_strdup(t->warning) : NULL;
	const struct trial_result result = {problem, warning, t->confirmed && !problem};
	trial_free(t);
	done(arg, &result);
	free(warning);
}

static json_t *make_body(const struct trial *t)
{
	/* Some carriers drop a text with a link without reporting it, so a test SMS has one too. */
	const char *url = t->type->for_people && t->type->reach == REACH_WAKES && !t->type->answer
				  ? t->notify->url
				  : NULL;
	return json_pack("{s:s, s:s, s:{s:s, s:s*, s:o*, s:o*}}", "type",
		event_type_names[EVENT_TEST], "timestamp", t->began, "data", "tested", t->channel,
		"url", url, "ended", t->step == TRIAL_ENDING ? json_true() : NULL, "quiet",
		t->quiet ? json_true() : NULL);
}

static void on_step_done(void *arg, const struct delivery_result *result);

/* NULL: C does not need this step. */
static struct delivery *start_step(struct trial *t, const struct channel *c)
{
	char id[ID_TEXT_SIZE];
	if (t->step == TRIAL_VERIFY)
		return c->type->verify
			       ? c->type->verify(c->state, c->conf->timeout_ms, on_step_done, t)
			       : NULL;
	/* A receiver that needs repetitions lets the test expire by itself. */
	if (t->step == TRIAL_ENDING && (!channel_is_single(c) || c->type->repeat_ms))
		return NULL;
	struct id event = id_new();
	char *key = message_key(id_format(&event, id), t->channel);
	struct outgoing out = {.key = key,
		.message = make_body(t),
		.timeout_ms = c->conf->timeout_ms,
		.is_test = true};
	struct delivery *d = c->type->start(c->state, &out, on_step_done, t);
	ensure(d || t->step == TRIAL_ENDING); /* every audience may see a test */
	json_decref(out.message);
	free(key);
	return d;
}

static void advance(struct trial *t)
{
	struct channel *c = t->draft ? &t->draft->channel : channel_find(t->notify, t->channel);
	if (!c || !c->state || c->type != t->type) {
		finish(t, "the channel was changed or stopped during the test");
		return;
	}
	for (; t->step != TRIAL_PASSED; t->step++)
		if ((t->delivery = start_step(t, c)))
			return;
	if (!t->draft)
		channel_resume(c);
	finish(t, NULL);
}

static void on_step_done(void *arg, const struct delivery_result *result)
{
	struct trial *t = arg;
	t->delivery = NULL;
	if (result->outcome == DELIVERY_DONE && !result->receipts) {
		t->confirmed |= result->confirmed;
		if (result->warning)
			snprintf(t->warning, sizeof(t->warning), "%s", result->warning);
		t->step++;
		advance(t);
		return;
	}
	char *error = receipts_join(result->error[0] || !result->receipts ? result->error : NULL,
		     result->receipts),
	     *why = mem_printf("%s%s",
		     t->step == TRIAL_ENDING ? "the test arrived, but could not be resolved: " : "",
		     error);
	finish(t, why);
	free(why);
	free(error);
}

/* Takes ownership of DRAFT, which may be NULL. */
static void start(const struct channel *c, struct trial_draft *draft, bool quiet,
	notify_tried_fn done, void *arg)
{
	struct trial *t = mem_alloc(sizeof(*t));
	*t = (struct trial){.notify = c->notify,
		.type = c->type,
		.channel = mem_strdup(c->name),
		.draft = draft,
		.quiet = quiet,
		.done = done,
		.arg = arg};
	time_format(clock_wall_ms(), t->began);
	DL_APPEND(c->notify->trials, t);
	advance(t);
}

bool notify_try(struct notify *n, const char *channel, bool quiet, notify_tried_fn done, void *arg)
{
	const struct channel *c = notify_has_channel(n, channel) ? channel_find(n, channel) : NULL;
	if (!c)
		return false;
	if (!c->state)
		done(arg, &(struct trial_result){.problem = c->trouble});
	else if (quiet && c->type->reach == REACH_WAKES)
		done(arg,
			&(struct trial_result){
				.problem =
					"a call, an SMS or a page cannot be quiet, so nothing was sent"});
	else
		start(c, NULL, quiet, done, arg);
	return true;
}

void notify_try_draft(
	struct notify *n, const struct channel_conf *conf, notify_tried_fn done, void *arg)
{
	struct trial_draft *d = mem_alloc(sizeof(*d));
	struct channel *c = &d->channel;
	d->conf = *conf;
	*c = (struct channel){
		.notify = n, .type = channel_type_of(conf), .conf = &d->conf, .name = conf->name};
	c->state = c->type->open(conf->to.object, &n->own_tools, c->trouble);
	if (c->state) {
		start(c, d, false, done, arg);
		return;
	}
	done(arg, &(struct trial_result){.problem = c->trouble});
	draft_free(d);
}
