// SPDX-License-Identifier: MIT
/*
 * The webhook channel. Each attempt is one signed POST, and the response is classified as in
 * Standard Webhooks 1.0.0: 2xx means delivered, 410 stops the channel, 429 and similar responses
 * ask for a pause, and after all others, redirects included, the message is retried. The URL is
 * treated as a secret, because its path may have a token.
 */
#include "coordinator/notify/channels/webhook.h"

#include "coordinator/notify/channels/own_request.h"
#include "coordinator/notify/channels/pushover.h"
#include "coordinator/notify/channels/signature.h"
#include "coordinator/notify/channels/webhook_pager.h"
#include "coordinator/messages/notification.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "quorate/limits.h"
#include "quorate/sentence.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- its keys in coordinator.yml */

static int check_secret(const void *value, const char **why)
{
	const char *text = *(char *const *)value;
	struct signing_keys keys;
	if (!text)
		return 0;
	int rc = signing_keys_parse(text, &keys, why);
	signing_keys_clear(&keys);
	return rc;
}

static void check_options(const void *object, const char *path, struct problems *problems)
{
	const struct webhook_options *options = object;
	struct signing_keys keys;
	char why[CHANNEL_WHY_SIZE];
	if (options->secret && options->secret_file) {
		problems_add_at(problems, path, "secret_file",
			"secret is given too; accepted: one of the two");
		return;
	}
	if (signing_keys_load(options->secret, options->secret_file, &keys, why) == -1)
		problems_add_at(problems, path, "secret_file", "%s", why);
	signing_keys_clear(&keys);
	bool is_push = options->format == FORMAT_PUSHOVER,
	     is_pager = options->format == FORMAT_PAGER;
	if (is_push && !(json_object_get(options->body, "token") &&
			       json_object_get(options->body, "user")))
		problems_add_at(problems, path, "body",
			"the format pushover needs credentials; accepted: {token: APP-TOKEN, user: USER-KEY}");
	if (options->body && options->format != FORMAT_STANDARD && !is_push && !is_pager)
		problems_add_at(
			problems, path, "format", "body is given too; accepted: one of the two");
	own_request_check(options->body, &options->headers, is_pager, path, problems);
	webhook_pager_check(options, path, problems);
}

static const char *const methods[] = {"POST", "PUT", "PATCH", NULL};

// clang-format off
static const struct field option_fields[] = {
	{.name = "webhook", .type = FIELD_STRING, .offset = offsetof(struct webhook_options, webhook),
		.flags = FIELD_REQUIRED | FIELD_SECRET, .min = 1, .max = URL_MAX_BYTES, .check = post_check_url,
		.doc = "The http:// or https:// URL that messages are posted to, as Standard Webhooks 1.0.0."},
	{.name = "secret", .type = FIELD_STRING, .offset = offsetof(struct webhook_options, secret), .flags = FIELD_SECRET,
		.max = 1024, .check = check_secret,
		.doc = "The signing secret: whsec_ and base64 of 24 to 64 bytes; during key "
			"rotation, several separated by spaces. If omitted, messages are not signed."},
	{.name = "secret_file", .type = FIELD_STRING, .offset = offsetof(struct webhook_options, secret_file),
		.doc = "The secret is read from this file instead, which others must not be able to read (mode 0600)."},
	{.name = "format", .type = FIELD_ENUM, .offset = offsetof(struct webhook_options, format), .names = webhook_formats,
		.fallback = "\"standard\"",
		.doc = "The payload format: that of quorate, CloudEvents, the webhooks of Alertmanager or Mackerel, or Pushover. "
			"With pager, an on-call tool gets incidents by the same rules as PagerDuty."},
	{.name = "body", .type = FIELD_CUSTOM, .offset = offsetof(struct webhook_options, body), .flags = FIELD_SECRET,
		.custom = &own_body_custom,
		.doc = "A custom body: the fields of a JSON object, or a string. In its strings, "
			"{{name}} is replaced by a value from the message. With the format pager, it needs {{action}} and {{key}}."},
	{.name = "headers", .type = FIELD_PAIRS, .offset = offsetof(struct webhook_options, headers), .flags = FIELD_SECRET,
		.max = 20, .doc = "Additional headers; their values may also contain such placeholders."},
	{.name = "method", .type = FIELD_ENUM, .offset = offsetof(struct webhook_options, method), .names = methods,
		.fallback = "\"POST\"", .doc = "The HTTP method."},
	/* These have no fallback, so that other formats can reject every value. */
	{.name = "actions", .type = FIELD_OBJECT, .offset = offsetof(struct webhook_options, actions), .sub = &webhook_actions_schema,
		.doc = "For the format pager: the tool's names for the actions. If omitted, they are trigger, acknowledge and resolve."},
	{.name = "incidents", .type = FIELD_ENUM, .offset = offsetof(struct webhook_options, incidents), .names = paging_incidents_names,
		.doc = "For the format pager. per_cause, the default: the outages of one host or parent that wake together share an incident. "
			"per_alert: each alert has its own."},
	{.name = "language", .type = FIELD_ENUM, .offset = offsetof(struct webhook_options, language), .names = notification_languages,
		.doc = "For the format pager: the language of the messages. The default is that of the channel's organization, or else en."},
	{.name = "audience", .type = FIELD_ENUM, .offset = offsetof(struct webhook_options, audience), .names = notification_audiences,
		.doc = "For the format pager. For a customer, names of probes and people, internal addresses, memos and links are omitted, and so "
			"are messages about probes and the coordinator. The default is operator."},
};

static const struct schema options_schema = {.name = "webhook", .fields = option_fields, .n_fields = ARRAY_LEN(option_fields),
	.size_bytes = sizeof(struct webhook_options), .check = check_options};
// clang-format on

/* ---- the state of a channel */

struct webhook {
	const struct webhook_options *options;
	struct curl_loop *curl;
	struct signing_keys keys;
};

static void *webhook_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE])
{
	struct webhook *w = mem_alloc(sizeof(*w));
	w->options = options;
	w->curl = tools->curl;
	if (signing_keys_load(w->options->secret, w->options->secret_file, &w->keys, why) == 0)
		return w;
	free(w);
	return NULL;
}

static void webhook_close(void *state)
{
	struct webhook *w = state;
	signing_keys_clear(&w->keys);
	free(w);
}

/* ---- an attempt */

void webhook_classify(const struct post_response *response, struct delivery_result *out)
{
	post_classify(response, out);
	if (response->code == CURLE_OK && response->status == 410)
		out->outcome = DELIVERY_GONE;
}

/* github.com/caronc/apprise-api, "API Response Codes". Other programs with such a path mean success
 * by 204. */
static void classify_apprise(const struct post_response *response, struct delivery_result *out)
{
	webhook_classify(response, out);
	if (response->code == CURLE_OK && response->status == 424)
		post_explain(out, SAY_APPRISE_FAILED);
	if (out->outcome == DELIVERY_DONE && response->status == 204)
		out->warning =
			"HTTP status 204: if this is an Apprise API server, its key has no configuration, and nothing was sent";
}

/* Only the log in the response shows this: "Notifying 2 service(s)". */
static bool has_several_services(const char *response)
{
	const char *entry = strstr(response, "Notifying ");

	return entry && strtol(entry + strlen("Notifying "), NULL, 10) > 1;
}

/* A server whose LOG_LEVEL is above INFO omits that entry unless it gets this header, which its own
 * web page sends too. */
static struct curl_slist *request_apprise_log(struct curl_slist *headers, const struct pairs *own)
{
	static const char name[] = "X-Apprise-Log-Level";
	for (size_t i = 0; i < own->n; i++)
		if (strcasecmp(own->item[i].name, name) == 0)
			return headers;
	return post_header(headers, mem_printf("%s: info", name));
}

/* Each retry repeats the message to the services that work, so only the first one comes soon. */
static void classify_apprise_retry(
	const struct post_response *response, struct delivery_result *out)
{
	classify_apprise(response, out);
	if (response->code == CURLE_OK && response->status == 424 &&
		has_several_services(response->text))
		out->outcome = DELIVERY_DOUBTFUL;
}

static post_classify_fn classifier_for(
	const struct webhook_options *options, const struct outgoing *m)
{
	const struct url_part path = url_split(options->webhook).path;
	if (options->format == FORMAT_PUSHOVER)
		return pushover_classify;
	if (!memmem(path.at, path.n, "/notify/", strlen("/notify/")))
		return webhook_classify;
	return m->error && strstr(m->error, SAY_APPRISE_FAILED) ? classify_apprise_retry
								: classify_apprise;
}

static struct curl_slist *make_headers(
	struct curl_slist *out, const struct signing_keys *keys, const char *key, const char *body)
{
	int64_t wall_s = clock_wall_ms() / 1000;
	out = post_header(out, mem_printf("webhook-id: %s", key));
	out = post_header(out, mem_printf("webhook-timestamp: %lld", (long long)wall_s));
	if (keys->n == 0)
		return out;
	char *signature = signature_make(keys, key, wall_s, body);
	out = post_header(out, mem_printf("webhook-signature: %s", signature));
	free(signature);
	return out;
}

/* The body of M, which may be the operator's own, and its type in *HEADERS. NULL: the format cannot
 * represent M. */
static char *make_body(const struct webhook_options *options, const struct outgoing *m,
	struct curl_slist **headers)
{
	struct facts *facts = facts_new(m->key, m->message);
	char *body;
	if (options->body && options->format == FORMAT_STANDARD)
		body = own_request_body(options->body, &options->headers, facts);
	else
		body = format_message((enum webhook_format)options->format, m->key, m->message,
			fill_json(options->body, facts));
	if (!options->body)
		*headers = post_header(*headers,
			mem_printf("Content-Type: %s",
				format_content_type((enum webhook_format)options->format)));
	*headers = own_request_headers(*headers, options->body, &options->headers, facts);
	facts_free(facts);
	return body;
}

static struct delivery *webhook_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	struct webhook *w = state;
	struct curl_slist *headers = NULL;
	char *body = make_body(w->options, m, &headers);
	if (!body) {
		curl_slist_free_all(headers);
		return NULL;
	}
	struct post post = {.method = methods[w->options->method],
		.url = w->options->webhook,
		.headers = make_headers(headers, &w->keys, m->key, body),
		.body = body,
		.timeout_ms = m->timeout_ms,
		.classify = classifier_for(w->options, m)};
	if (post.classify == classify_apprise_retry)
		post.headers = request_apprise_log(post.headers, &w->options->headers);
	return post_start(w->curl, &post, done, arg);
}

static bool is_single(const void *options)
{
	return format_is_single(
		(enum webhook_format)((const struct webhook_options *)options)->format);
}

/* ---- the format pager */

static struct post page_request(const void *arg, const struct paging_event *page)
{
	const struct webhook *w = arg;
	struct post post = webhook_pager_request(w->options, page);
	post.method = methods[w->options->method];
	post.url = w->options->webhook;
	post.headers = make_headers(post.headers, &w->keys, page->id, post.body);
	return post;
}

static struct delivery *page_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	const struct webhook *w = state;
	const struct notification_style style = webhook_pager_style(w->options);
	const struct paging_tool tool = {.curl = w->curl,
		.style = &style,
		.lacks_acknowledge = !webhook_pager_action(w->options, PAGE_ACKNOWLEDGE),
		.request = page_request,
		.arg = w};
	return paging_start(&tool, m, done, arg);
}

static bool shares_incidents(const void *options)
{
	const struct webhook_options *o = options;

	return o->format == FORMAT_PAGER && o->incidents != INCIDENTS_PER_ALERT;
}

/* ---- the types */

const struct channel_type webhook_channel = {
	.options = &options_schema,
	.is_single = is_single,
	.open = webhook_open,
	.close = webhook_close,
	.start = webhook_start,
	.cancel = post_cancel,
};

const struct channel_type pushover_channel = {
	.options = &options_schema,
	.for_people = true,
	.reach = REACH_BOTH,
	.rate = {.interval_ms = 1000, .burst = 2, .in_flight_max = 2},
	.open = webhook_open,
	.close = webhook_close,
	.start = webhook_start,
	.cancel = post_cancel,
};

const struct channel_type webhook_pager_channel = {
	PAGING_TRAITS,
	.options = &options_schema,
	.shares_incidents = shares_incidents,
	.open = webhook_open,
	.close = webhook_close,
	.start = page_start,
};
