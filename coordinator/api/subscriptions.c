// SPDX-License-Identifier: MIT
/* Subscriptions to status pages. Mail scanners open the links in mails, so only a POST changes a
 * subscription. */
#include "coordinator/api/objects.h"

#include "coordinator/api/people.h"
#include "coordinator/door/client_network.h"
#include "coordinator/statuspages/subscribers.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "quorate/minmax.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define FORM_MAX_BYTES 2048

/* ---- visitors */

struct reply {
	char *html, *policy;
};

static void reply_free(void *arg)
{
	struct reply *reply = arg;

	free(reply->html);
	free(reply->policy);
	free(reply);
}

/* Writes the page at once, since PAGE may be gone when the store has committed. */
static void prepare(
	struct api_request *r, const struct status_page *page, enum subscription_state state)
{
	struct statuspages *s = r->coordinator->statuspages;
	struct reply *reply = api_keep(r, mem_alloc(sizeof(*reply)), reply_free);

	reply->html = subscription_page(s, page, state, r->params[0], api_prefers_japanese(r));
	reply->policy = status_standalone_policy(page, false);
}

static void send_page(struct api_request *r, int status)
{
	const struct reply *reply = r->context;

	api_set_header(r, "Content-Security-Policy", reply->policy);
	api_set_header(r, "Referrer-Policy", "no-referrer");
	api_set_header(r, "X-Robots-Tag", "noindex");
	api_reply_text(r, status, status_file_types[STATUS_HTML], reply->html);
}

static void stored_cb(void *r, enum store_error error)
{
	if (error == STORE_OK)
		send_page(r, 200);
	else
		reply_not_stored(r);
}

static void set_retry_time(struct api_request *r, int64_t wall_ms)
{
	char seconds[24];

	snprintf(seconds, sizeof(seconds), "%" PRId64,
		max_i64(wall_ms - clock_wall_ms(), 0) / 1000 + 1);
	api_set_header(r, "Retry-After", seconds);
}

static void reply_changed(
	struct api_request *r, const struct status_page *page, enum subscription_state state)
{
	static const int refusals[SUBSCRIPTION_STATE_COUNT] = {[SUBSCRIPTION_BAD_ADDRESS] = 422,
		[SUBSCRIPTION_LIMITED] = 429,
		[SUBSCRIPTION_PAUSED] = 429,
		[SUBSCRIPTION_FULL] = 409};

	prepare(r, page, state);
	if (state == SUBSCRIPTION_LIMITED)
		api_set_header(r, "Retry-After", "120");
	if (state == SUBSCRIPTION_PAUSED)
		set_retry_time(r, subscription_paused_until(r->coordinator->statuspages, page));
	if (refusals[state])
		send_page(r, refusals[state]);
	else
		when_stored(r, stored_cb);
}

static void handle_subscribe(struct api_request *r)
{
	struct statuspages *s = r->coordinator->statuspages;
	const struct status_page *page = statuspages_at(s, r->params[0]);
	struct in6_addr network = client_network(&r->client);

	if (page && page->email_channel)
		reply_changed(r, page,
			subscription_request(
				s, page, member_text_or_empty(r->body, "email"), &network));
	else
		api_refuse(r, 404, "not-found",
			"there is no status page with subscriptions at this URL");
}

static void handle_show(struct api_request *r)
{
	const struct status_page *page;
	enum subscription_state state =
		subscription_find(r->coordinator->statuspages, r->params[0], &page);

	prepare(r, page, state);
	send_page(r, 200);
}

static void handle_confirm(struct api_request *r)
{
	const struct status_page *page;

	subscription_find(r->coordinator->statuspages, r->params[0], &page);
	reply_changed(r, page, subscription_confirm(r->coordinator->statuspages, r->params[0]));
}

static void handle_cancel(struct api_request *r)
{
	const struct status_page *page;

	subscription_find(r->coordinator->statuspages, r->params[0], &page);
	subscription_cancel(r->coordinator->statuspages, r->params[0]);
	reply_changed(r, page, SUBSCRIPTION_NONE);
}

/* ---- administration */

static void handle_list(struct api_request *r)
{
	const struct status_page *page = object_of_path(r);

	if (page)
		reply_list(r, subscribers_list(r->coordinator->statuspages, page), NULL);
}

static void handle_remove(struct api_request *r)
{
	const struct status_page *page = object_of_path(r);
	struct id id;

	if (!page)
		return;
	if (id_parse(r->params[1], &id) == -1) {
		reply_not_found(r, "subscriber");
		return;
	}
	subscribers_remove(r->coordinator->statuspages, page, &id);
	when_stored(r, reply_revoked);
}

static const struct object_view view = {.type = &status_page_type};

// clang-format off
static const struct route routes[] = {
	{"GET", API_V1 "/status-pages/{page}/subscribers", "listSubscribers", ROLE_EDITOR, handle_list, .by_organization = true,
		.gives = "[subscriber]", .view = &view, .summary = "The confirmed subscribers of a status page."},
	{"DELETE", API_V1 "/status-pages/{page}/subscribers/{subscriber}", "deleteSubscriber", ROLE_EDITOR, handle_remove,
		.by_organization = true, .statuses = "503", .view = &view, .summary = "Ends a subscription, if it still exists."},
	{"POST", "/s/{address}/subscribe", "subscribe", NO_KEY, handle_subscribe, .query = ANY_QUERY, .form = true,
		.body_max_bytes = FORM_MAX_BYTES, .gives = "page", .statuses = "409 422 429 503",
		.summary = "The form of a status page: requests a subscription for the field email."},
	{"GET", SUBSCRIPTION_PREFIX "{subscription}", "showSubscription", NO_KEY, handle_show, .query = ANY_QUERY,
		.private_path = true, .gives = "page",
		.summary = "The page that an email links to, with a button to confirm or unsubscribe."},
	{"POST", SUBSCRIPTION_PREFIX "{subscription}/confirm", "confirmSubscription", NO_KEY, handle_confirm, .query = ANY_QUERY,
		.private_path = true, .text = true, .body_optional = true, .body_max_bytes = FORM_MAX_BYTES, .gives = "page",
		.statuses = "409 503", .summary = "Confirms a subscription."},
	/* RFC 8058 permits two encodings of the body, whose content is always the same. */
	{"POST", SUBSCRIPTION_PREFIX "{subscription}", "unsubscribe", NO_KEY, handle_cancel, .query = ANY_QUERY,
		.private_path = true, .text = true, .body_optional = true, .body_max_bytes = FORM_MAX_BYTES, .gives = "page",
		.statuses = "503", .summary = "Ends a subscription with one click (RFC 8058)."},
	{0},
};
// clang-format on
const struct api_resource subscriptions_resource = {"statuspages", routes};
