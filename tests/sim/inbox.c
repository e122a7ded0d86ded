// SPDX-License-Identifier: MIT
#include "tests/sim/inbox.h"

#include "coordinator/notify/channels/post.h"
#include "proto/base/mem.h"
#include "tests/whole/machine.h"

#include <stdlib.h>
#include <string.h>

#define RESPONSE_MS 200

struct delivery {
	struct timer timer;
	post_classify_fn classify;
	void *classify_arg;
	delivery_fn done;
	void *arg;
	long status;
};

static struct loop *the_loop;
static json_t *inboxes;
static long next_status = 200;

void inbox_start(struct loop *loop)
{
	the_loop = loop;
}

json_t *inbox_get(const char *name)
{
	if (!inboxes)
		inboxes = json_object();
	if (!json_object_get(inboxes, name))
		json_object_set_new(inboxes, name, json_array());
	return json_object_get(inboxes, name);
}

void inbox_set_status(long status)
{
	next_status = status;
}

void inbox_clear(void)
{
	json_decref(inboxes);
	inboxes = NULL;
	next_status = 200;
}

REPLACES void post_cancel(struct delivery *d)
{
	timer_clear(&d->timer);
	free(d);
}

static void respond_cb(void *arg)
{
	struct delivery d = *(struct delivery *)arg;
	struct delivery_result result = {0};

	post_cancel(arg);
	d.classify(&(struct post_response){.code = d.status ? CURLE_OK : CURLE_OPERATION_TIMEDOUT,
			   .status = d.status,
			   .text = "",
			   .arg = d.classify_arg},
		&result);
	result.is_public_error = d.status >= 400;
	d.done(d.arg, &result);
}

REPLACES struct delivery *post_start(
	struct curl_loop *curl UNUSED, const struct post *post, delivery_fn done, void *arg)
{
	struct delivery *d = mem_alloc(sizeof(*d));
	json_t *body = json_loads(post->body, 0, NULL);

	ensure(body && strncmp(post->url, INBOX_URL, strlen(INBOX_URL)) == 0);
	if (next_status == 200)
		json_array_append(inbox_get(post->url + strlen(INBOX_URL)), body);
	json_decref(body);
	free(post->body);
	curl_slist_free_all(post->headers);
	*d = (struct delivery){.classify = post->classify,
		.classify_arg = post->classify_arg,
		.done = done,
		.arg = arg};
	d->status = next_status;
	timer_init(&d->timer, the_loop, respond_cb, d);
	timer_set(&d->timer, RESPONSE_MS);
	return d;
}
