// SPDX-License-Identifier: MIT
#include "coordinator/notify/forbidden_receivers.h"

#include "coordinator/notify/notify_internal.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/http_request.h"

#include <stdlib.h>
#include <string.h>

#define LOOKUP_TIMEOUT_MS 10000
#define MAIL_PORT         587

struct receiver_review {
	struct notify *notify;
	struct curl_loop *curl; /* its rules deny every address */
	struct egress_rules rules;
	CURL *easy;   /* NULL: no lookup is running */
	char *origin; /* of that lookup */
	bool has_permitted_address;
};

/* Returns "http://HOST:PORT" for the receiver of C, whatever its protocol. NULL: it is a provider's
 * usual API, which is public. */
static char *origin_of(const struct channel *c)
{
	const struct schema *type = c->conf->to.schema;

	for (const struct field *f = type->fields; f < type->fields + type->n_fields; f++) {
		const void *at = (const char *)c->conf->to.object + f->offset;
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

static bool note_address(void *arg, const struct sockaddr *address)
{
	struct receiver_review *r = arg;

	r->has_permitted_address |= channel_may_contact(r->notify->own_tools.policy, address);
	return false;
}

static void start_lookup(struct receiver_review *r, const char *origin);

static void lookup_cb(void *arg, CURL *easy, CURLcode code)
{
	struct receiver_review *r = arg;
	const char *next = NULL;

	curl_easy_cleanup(easy);
	r->easy = NULL;
	for (struct channel *c = r->notify->channels; c; c = c->next) {
		if (text_same(c->unreviewed_origin, r->origin)) {
			c->is_forbidden =
				code == CURLE_REMOTE_ACCESS_DENIED && !r->has_permitted_address;
			mem_set(&c->unreviewed_origin, NULL);
		} else if (c->unreviewed_origin) {
			next = c->unreviewed_origin;
		}
	}
	if (next)
		start_lookup(r, next);
}

static void start_lookup(struct receiver_review *r, const char *origin)
{
	mem_set(&r->origin, origin);
	r->has_permitted_address = false;
	r->easy = http_request_new(&(struct http_call){.url = origin});
	curl_loop_start_within(r->curl, r->easy, LOOKUP_TIMEOUT_MS, lookup_cb, r);
}

void forbidden_receivers_review(struct channel *c)
{
	struct receiver_review *r = c->notify->receiver_review;
	size_t size_bytes;

	if (!r || !c->conf || !channel_owner(c, &size_bytes))
		return;
	free(c->unreviewed_origin);
	c->unreviewed_origin = origin_of(c);
	c->is_forbidden = false;
	if (c->unreviewed_origin && !r->easy)
		start_lookup(r, c->unreviewed_origin);
}

void forbidden_receivers_review_all(struct notify *notify)
{
	if (!notify->receiver_review) {
		struct receiver_review *r = notify->receiver_review = mem_alloc(sizeof(*r));

		r->notify = notify;
		r->curl = curl_loop_new(notify->loop);
		r->rules = (struct egress_rules){.permit = note_address, .arg = r};
		curl_loop_set_egress(r->curl, &r->rules);
	}
	for (struct channel *c = notify->channels; c; c = c->next)
		forbidden_receivers_review(c);
}

void forbidden_receivers_close(struct notify *notify)
{
	struct receiver_review *r = notify->receiver_review;

	if (!r)
		return;
	curl_loop_free(r->curl);
	curl_easy_cleanup(r->easy);
	free(r->origin);
	free(r);
}
