// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/webhook_pager.h"

#include "coordinator/notify/channels/incident_key.h"
#include "coordinator/notify/channels/own_request.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "quorate/monitor.h"

#include <stdlib.h>
#include <strings.h>

#define ACTION_MAX_BYTES 100

/* ---- options */

#define ACTION(action) offsetof(struct webhook_actions, name[action])

// clang-format off
static const struct field action_fields[] = {
	{.name = "trigger", .type = FIELD_STRING, .offset = ACTION(PAGE_TRIGGER), .min = 1, .max = ACTION_MAX_BYTES,
		.doc = "The tool's name for the action that opens an incident."},
	{.name = "acknowledge", .type = FIELD_STRING, .offset = ACTION(PAGE_ACKNOWLEDGE), .min = 1, .max = ACTION_MAX_BYTES,
		.doc = "The tool's name for the action that acknowledges an incident. Omit it if the tool has none."},
	{.name = "resolve", .type = FIELD_STRING, .offset = ACTION(PAGE_RESOLVE), .min = 1, .max = ACTION_MAX_BYTES,
		.doc = "The tool's name for the action that closes an incident."},
};

const struct schema webhook_actions_schema = {.name = "actions", .fields = action_fields, .n_fields = ARRAY_LEN(action_fields),
	.size_bytes = sizeof(struct webhook_actions)};
// clang-format on

static bool renames_actions(const struct webhook_options *options)
{
	char *const *name = options->actions.name;

	return name[PAGE_TRIGGER] || name[PAGE_ACKNOWLEDGE] || name[PAGE_RESOLVE];
}

const char *webhook_pager_action(const struct webhook_options *options, enum page_action action)
{
	return renames_actions(options) ? options->actions.name[action]
					: paging_action_names[action];
}

struct notification_style webhook_pager_style(const struct webhook_options *options)
{
	return (struct notification_style){
		.language = options->language == UNSET ? NOTIFICATION_ENGLISH : options->language,
		.audience = options->audience == UNSET ? NOTIFICATION_FOR_OPERATORS
						       : options->audience};
}

/* ---- validation */

static void reject_pager_options(
	const struct webhook_options *options, const char *path, struct problems *problems)
{
	const struct {
		const char *key;
		bool is_given;
	} keys[] = {
		{"actions", renames_actions(options)},
		{"incidents", options->incidents != UNSET},
		{"language", options->language != UNSET},
		{"audience", options->audience != UNSET},
	};

	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		if (keys[i].is_given)
			problems_add_at(problems, path, keys[i].key,
				"a webhook has this option only with the format pager");
}

/* An acknowledgement with the name of another action would open or close an incident. Some tools
 * ignore the case of a name. */
static void check_action(const struct webhook_options *options, enum page_action action,
	const char *path, struct problems *problems)
{
	const char *name = webhook_pager_action(options, action);
	char *place = mem_printf("actions.%s", paging_action_names[action]);

	if (!name && action != PAGE_ACKNOWLEDGE)
		problems_add_at(problems, path, place,
			"missing; accepted: the tool's name for this action; only acknowledge can be omitted");
	for (enum page_action other = 0; name && other < action; other++) {
		const char *taken = webhook_pager_action(options, other);

		if (taken && strcasecmp(name, taken) == 0)
			problems_add_at(problems, path, place,
				"'%s' is also the name of %s; accepted: a different name for each action; omit acknowledge if the tool lacks it",
				name, paging_action_names[other]);
	}
	free(place);
}

void webhook_pager_check(
	const struct webhook_options *options, const char *path, struct problems *problems)
{
	if (options->format != FORMAT_PAGER) {
		reject_pager_options(options, path, problems);
		return;
	}
	for (enum page_action action = 0; action < PAGE_NONE; action++)
		check_action(options, action, path, problems);
	if (options->body && !(own_request_uses(options->body, &options->headers, "action") &&
				     own_request_uses(options->body, &options->headers, "key")))
		problems_add_at(problems, path, "body",
			"the tool could not tell actions or incidents apart; accepted: a body with {{action}} and {{key}}");
}

/* ---- requests */

/* 410 does not stop the channel, because a tool may say that of one incident. */
static void classify(const struct post_response *response, struct delivery_result *out)
{
	post_classify_rejection(response, (const char *const[]){NULL}, out);
}

/*
 * Some tools reject a resolve for an incident that is not open, and that must not hold the page
 * back. After any other failure the incident may still be acknowledged, so that a trigger would
 * notify nobody.
 */
static void classify_preceding(const struct post_response *response, struct delivery_result *out)
{
	long status = response->code == CURLE_OK ? response->status : 0;

	if (status >= 400 && status < 500 && status != 408 && status != 429)
		out->outcome = DELIVERY_DONE;
	else
		classify(response, out);
}

/* Somebody may have closed the incident in the tool. A retry would hold the alert's next page
 * back. */
static void classify_update(const struct post_response *response, struct delivery_result *out)
{
	long status = response->code == CURLE_OK ? response->status : 0;

	if (status == 404 || status == 409 || status == 410)
		out->outcome = DELIVERY_DONE;
	else
		classify(response, out);
}

/* The default body. A custom one takes the action, the key and the title from it. */
static json_t *plain_body(const struct webhook_options *options, const struct paging_event *page)
{
	const struct notification *n = page->notification;
	char *key = incident_key_of(n), *text = notification_text(n);
	char *title = paging_title(n, page->action);
	json_t *body = json_pack("{s:s, s:s, s:s, s:s, s:s, s:s, s:s*, s:s*}", "action",
		webhook_pager_action(options, page->action), "key", key, "title", title, "text",
		text, "severity", paging_severity(n->event.alert.severity), "timestamp",
		value_text(n->message, "timestamp", ""), "monitor", n->event.alert.monitor.name,
		"url", n->url);

	ensure(body);
	free(title);
	free(text);
	free(key);
	return body;
}

struct post webhook_pager_request(
	const struct webhook_options *options, const struct paging_event *page)
{
	json_t *plain = plain_body(options, page);
	struct facts *facts = facts_new_for_page(page->id, page->notification, plain);
	struct post post = {
		.headers = own_request_headers(
			NULL, options->body ? options->body : plain, &options->headers, facts),
		.body = options->body ? own_request_body(options->body, &options->headers, facts)
				      : dump_json(plain, JSON_COMPACT),
		.classify = page->precedes_trigger         ? classify_preceding
			    : page->action == PAGE_TRIGGER ? classify
							   : classify_update};

	ensure(post.body);
	facts_free(facts);
	json_decref(plain);
	return post;
}
