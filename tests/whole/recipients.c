// SPDX-License-Identifier: MIT
#include "tests/whole/recipients.h"

#include "coordinator/notify/channels/post.h"
#include "coordinator/notify/channels/smtp_reply.h"
#include "coordinator/notify/channels/submission.h"
#include "proto/base/mem.h"
#include "tests/whole/last_mile/providers.h"
#include "tests/whole/machine.h"
#include "tests/whole/record.h"

#include <stdlib.h>
#include <string.h>

#define RESPONSE_MS 200

static struct loop *the_loop;
static const struct world *world;
static int in_flight;

void recipients_start(struct loop *loop, const struct world *w)
{
	the_loop = loop;
	world = w;
}

bool recipients_are_busy(void)
{
	return in_flight > 0;
}

/* ---- HTTP */

struct delivery {
	struct timer timer;
	struct response response;
	post_classify_fn classify;
	void *classify_arg;
	delivery_fn done;
	void *arg;
};

REPLACES void post_cancel(struct delivery *d)
{
	in_flight--;
	timer_clear(&d->timer);
	free(d);
}

static void respond(void *arg)
{
	struct delivery d = *(struct delivery *)arg;
	struct delivery_result result = {0};
	const struct post_response answer = {
		.code = d.response.status ? CURLE_OK : CURLE_OPERATION_TIMEDOUT,
		.status = d.response.status,
		.text = d.response.text,
		.arg = d.classify_arg};

	post_cancel(arg);
	d.classify(&answer, &result);
	d.done(d.arg, &result);
}

REPLACES struct delivery *post_start(
	struct curl_loop *curl UNUSED, const struct post *post, delivery_fn done, void *arg)
{
	struct delivery *d = mem_alloc(sizeof(*d));
	const char *path = post->url + strlen(RECIPIENTS_URL);
	int channel = world_find(recipient_names, path);

	*d = (struct delivery){.response = {200, ""},
		.classify = post->classify,
		.classify_arg = post->classify_arg,
		.done = done,
		.arg = arg};
	ensure(the_loop && (channel != -1 || world->with[WITH_PEOPLE]));
	if ((world->with[WITH_PEOPLE] || world->with[WITH_GUARANTEES]) && channel != TO_LOG &&
		channel != TO_BOSS)
		d->response = providers_take_request(world, path, post->body);
	else if (channel == TO_BOSS && world->service[WAY_CHAT] != SERVICE_WORKS)
		d->response.status = 500;
	else
		record_message(channel, post->body);
	free(post->body);
	curl_slist_free_all(post->headers);
	timer_init(&d->timer, the_loop, respond, d);
	timer_set(&d->timer, d->response.status ? RESPONSE_MS : post->timeout_ms);
	in_flight++;
	return d;
}

/* ---- SMTP; each mail has one recipient */

struct smtp_session {
	struct timer timer;
	struct response response;
	struct recipients *to;
	submission_fn done;
	void *arg;
};

REPLACES void submission_cancel(struct smtp_session *d)
{
	in_flight--;
	timer_clear(&d->timer);
	free(d);
}

static void reply(void *arg)
{
	struct smtp_session d = *(struct smtp_session *)arg;
	struct delivery_result result = {.outcome = DELIVERY_DONE};

	submission_cancel(arg);
	if (d.response.status == 250) {
		d.to->item[0].state = RECIPIENT_DELIVERED;
	} else {
		result.outcome = smtp_reply_classify(SMTP_RECIPIENT, d.response.text);
		snprintf(result.error, sizeof(result.error), "%s", d.response.text);
	}
	d.done(d.arg, &result, false);
}

REPLACES struct smtp_session *submission_start(
	struct loop *loop, const struct submission *s, submission_fn done, void *arg)
{
	struct smtp_session *d = mem_alloc(sizeof(*d));

	ensure(s->to->n == 1);
	*d = (struct smtp_session){
		.response = providers_take_mail(world, s->to->item[0].address, s->mail),
		.to = s->to,
		.done = done,
		.arg = arg};
	timer_init(&d->timer, loop, reply, d);
	timer_set(&d->timer, d->response.status ? RESPONSE_MS : s->timeout_ms);
	in_flight++;
	return d;
}
