// SPDX-License-Identifier: MIT
#include "tests/operations/simulator/inboxes.h"

#include "coordinator/notify/channels/post.h"
#include "coordinator/notify/channels/submission.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "tests/whole/machine.h"

#include <stdlib.h>
#include <string.h>

#define INBOXES 4

static struct loop *the_loop;
static struct inbox {
	long status; /* 0: the request times out */
	int64_t delay_ms;
	char text[512], call_text[512];
} inboxes[INBOXES];

void inboxes_start(struct loop *loop)
{
	the_loop = loop;
}

void inboxes_set(json_t *command)
{
	struct inbox *inbox = &inboxes[value_int(command, "inbox", -1)];

	inbox->status = value_int(command, "status", 0);
	inbox->delay_ms = value_int(command, "delay_ms", 0);
	snprintf(inbox->text, sizeof(inbox->text), "%s", value_text(command, "text", ""));
	snprintf(inbox->call_text, sizeof(inbox->call_text), "%s",
		value_text(command, "call_text", ""));
}

static void print_message(const char *url, const char *body)
{
	json_t *message = json_pack("[s, s]", url, body ? body : "");

	ensure(message && json_dumpf(message, stdout, JSON_COMPACT) == 0);
	putchar('\n');
	json_decref(message);
}

/* ---- HTTP */

struct delivery {
	struct timer timer;
	const struct inbox *inbox;
	bool is_call;
	post_classify_fn classify;
	void *classify_arg;
	delivery_fn done;
	void *arg;
};

REPLACES void post_cancel(struct delivery *d)
{
	timer_clear(&d->timer);
	free(d);
}

static void respond_cb(void *arg)
{
	struct delivery d = *(struct delivery *)arg;
	struct delivery_result result = {0};
	const struct post_response response = {
		.code = d.inbox->status ? CURLE_OK : CURLE_OPERATION_TIMEDOUT,
		.status = d.inbox->status,
		.text = d.is_call ? d.inbox->call_text : d.inbox->text,
		.arg = d.classify_arg};

	d.classify(&response, &result);
	post_cancel(arg);
	d.done(d.arg, &result);
}

REPLACES struct delivery *post_start(
	struct curl_loop *curl UNUSED, const struct post *post, delivery_fn done, void *arg)
{
	struct delivery *d = mem_alloc(sizeof(*d));
	const char *path = strstr(post->url, "/inbox");

	ensure(path);
	*d = (struct delivery){.inbox = &inboxes[atoi(path + strlen("/inbox"))],
		.is_call = strstr(path, "/Calls"),
		.classify = post->classify,
		.classify_arg = post->classify_arg,
		.done = done,
		.arg = arg};
	print_message(post->url, post->body);
	free(post->body);
	curl_slist_free_all(post->headers);
	timer_init(&d->timer, the_loop, respond_cb, d);
	timer_set(&d->timer, d->inbox->delay_ms);
	return d;
}

/* ---- mail */

struct smtp_session {
	struct timer timer;
	struct recipients *to;
	submission_fn done;
	void *arg;
};

REPLACES void submission_cancel(struct smtp_session *d)
{
	timer_clear(&d->timer);
	free(d);
}

static void submitted_cb(void *arg)
{
	struct smtp_session d = *(struct smtp_session *)arg;
	struct delivery_result result = {.outcome = DELIVERY_FAILED, .error = "SMTP status 451"};

	if (inboxes[0].status == 200) {
		result = (struct delivery_result){.outcome = DELIVERY_DONE};
		for (size_t i = 0; i < d.to->n; i++)
			d.to->item[i].state = RECIPIENT_DELIVERED;
	}
	submission_cancel(arg);
	d.done(d.arg, &result, false);
}

REPLACES struct smtp_session *submission_start(
	struct loop *loop, const struct submission *s, submission_fn done, void *arg)
{
	struct smtp_session *d = mem_alloc(sizeof(*d));

	*d = (struct smtp_session){.to = s->to, .done = done, .arg = arg};
	print_message(s->url, s->mail);
	timer_init(&d->timer, loop, submitted_cb, d);
	timer_set(&d->timer, inboxes[0].delay_ms);
	return d;
}
