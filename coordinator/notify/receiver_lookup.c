// SPDX-License-Identifier: MIT
#include "coordinator/notify/receiver_lookup.h"

#include "coordinator/notify/notify_internal.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/http_request.h"

#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define LOOKUP_TIMEOUT_MS 10000
#define MAIL_PORT         587
/* Each one takes a thread, and deliveries need threads too. */
#define RECEIVER_LOOKUPS_MAX 8

struct receiver_lookup {
	struct receiver_lookup *prev, *next; /* in notify.lookups */
	struct notify *notify;
	struct curl_loop *curl; /* its rules deny every address */
	struct egress_rules rules;
	CURL *easy;
	bool has_permitted_address;
	struct receiver_obstacles found;
	struct timer end;
	receiver_lookup_fn done; /* NULL: it is abandoned */
	void *arg;
};

char *receiver_origin(const struct channel_conf *conf)
{
	const struct schema *type = conf->to.schema;

	for (const struct field *f = type->fields; f < type->fields + type->n_fields; f++) {
		const void *at = (const char *)conf->to.object + f->offset;
		const char *value = f->type == FIELD_STRING ? *(char *const *)at : NULL;
		bool is_url = (text_same(f->name, type->name) || f->flags & CHANNEL_RECEIVER_URL) &&
			      url_is_http(value);

		if (!value || !(is_url || text_same(f->name, "server")) ||
			(f->fallback && strstr(f->fallback, value)))
			continue;
		const struct url url = url_split(value);
		return mem_printf(
			"http://%.*s:%d", URL_PART(url.written_host), url_port(&url, MAIL_PORT));
	}
	return NULL;
}

char *receiver_origin_written(struct registry *r, const char *organization, const json_t *channel)
{
	struct problems ignored = {0};
	struct channel_conf conf;

	if (notify_decode_draft(r, organization, channel, &conf, &ignored) == -1)
		return NULL;
	char *origin = receiver_origin(&conf);
	schema_clear(&channel_conf_schema, &conf);
	return origin;
}

static bool note_address(void *lookup, const struct sockaddr *address)
{
	struct receiver_lookup *l = lookup;

	l->has_permitted_address |= policy_permits(l->notify->own_tools.policy, address);
	if (l->has_permitted_address)
		l->found.address[0] = '\0';
	else if (!l->found.address[0])
		(void)getnameinfo(address,
			address->sa_family == AF_INET ? sizeof(struct sockaddr_in)
						      : sizeof(struct sockaddr_in6),
			l->found.address, sizeof(l->found.address), NULL, 0, NI_NUMERICHOST);
	return false;
}

static void lookup_free(struct receiver_lookup *l)
{
	DL_DELETE(l->notify->lookups, l);
	timer_clear(&l->end);
	curl_loop_free(l->curl);
	curl_easy_cleanup(l->easy);
	free(l);
}

static void lookup_end_cb(void *lookup)
{
	const struct receiver_lookup ended = *(struct receiver_lookup *)lookup;

	lookup_free(lookup);
	if (ended.done)
		ended.done(ended.arg, &ended.found);
}

/* A curl_loop cannot be freed in its own callback. */
static void looked_up_cb(void *lookup, CURL *easy UNUSED, CURLcode code)
{
	struct receiver_lookup *l = lookup;

	l->found.is_unresolved = code == CURLE_COULDNT_RESOLVE_HOST;
	timer_set(&l->end, 0);
}

struct receiver_lookup *receiver_lookup_start(
	struct notify *n, const char *origin, receiver_lookup_fn done, void *arg)
{
	struct receiver_lookup *l = mem_alloc(sizeof(*l));
	const struct url url = url_split(origin);
	int port = url_port(&url, 0);

	*l = (struct receiver_lookup){.notify = n,
		.curl = curl_loop_new(n->loop),
		.rules = {.permit = note_address, .arg = l},
		.easy = http_request_new(&(struct http_call){.url = origin}),
		.found.port = policy_permits_port(n->own_tools.policy, port) ? 0 : port,
		.done = done,
		.arg = arg};
	DL_APPEND(n->lookups, l);
	timer_init(&l->end, n->loop, lookup_end_cb, l);
	curl_loop_set_egress(l->curl, &l->rules);
	curl_loop_start_within(l->curl, l->easy, LOOKUP_TIMEOUT_MS, looked_up_cb, l);
	return l;
}

void receiver_lookup_abandon(struct receiver_lookup *l)
{
	l->done = NULL;
}

bool receiver_lookups_are_busy(const struct notify *n)
{
	const struct receiver_lookup *l;
	int running;

	DL_COUNT(n->lookups, l, running);
	return running >= RECEIVER_LOOKUPS_MAX || !n->own_tools.policy;
}

void receiver_lookups_free(struct notify *n)
{
	struct receiver_lookup *l, *next;

	DL_FOREACH_SAFE (n->lookups, l, next)
		lookup_free(l);
}
