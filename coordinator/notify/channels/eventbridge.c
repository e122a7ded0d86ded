// SPDX-License-Identifier: MIT
/*
 * PutEvents (docs.aws.amazon.com, EventBridge API reference), signed by libcurl with Signature
 * Version 4. EventBridge cannot recognize a repeated event, so the id of the message is in its
 * detail.
 */
#include "coordinator/notify/channels/eventbridge.h"

#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/limits.h"

#include <jansson.h>
#include <openssl/crypto.h>
#include <stdlib.h>
#include <string.h>

#define SECRET_MAX_BYTES 128
#define ENTRY_MAX_BYTES  262144 /* of an event with all its members */

/* ---- its keys in coordinator.yml */

static int check_region(const void *value, const char **why)
{
	const char *text = *(char *const *)value;
	*why = "a region as ap-northeast-1";
	return !text || text[strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789-")] == '\0' ? 0
											    : -1;
}

static int check_access_key(const void *value, const char **why)
{
	const char *text = *(char *const *)value;
	*why = "the id of an access key: capital letters and digits";
	return !text || text[strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789")] == '\0' ? 0 : -1;
}

#define OPTION(member) offsetof(struct eventbridge_options, member)

// clang-format off
static const struct field option_fields[] = {
	{.name = "eventbridge", .type = FIELD_STRING, .offset = OPTION(bus), .flags = FIELD_REQUIRED, .min = 1, .max = 1600,
		.doc = "The name or ARN of an Amazon EventBridge event bus."},
	{.name = "region", .type = FIELD_STRING, .offset = OPTION(region), .flags = FIELD_REQUIRED, .min = 1, .max = 64,
		.check = check_region, .doc = "The AWS region of the bus, for example ap-northeast-1."},
	{.name = "access_key", .type = FIELD_STRING, .offset = OPTION(access_key), .flags = FIELD_REQUIRED, .min = 16, .max = 128,
		.check = check_access_key, .doc = "The ID of an access key with the permission events:PutEvents."},
	CHANNEL_SECRET_FIELDS("secret_key", OPTION(secret_key), CHANNEL_SECRET_REQUIRED, SECRET_MAX_BYTES, "The secret access key"),
	{.name = "endpoint", .type = FIELD_STRING, .offset = OPTION(endpoint), .flags = CHANNEL_RECEIVER_URL, .max = URL_MAX_BYTES, .check = post_check_url,
		.doc = "Where events are sent, for a private endpoint. Default: that of the region."},
};

static const struct schema options_schema = {.name = "eventbridge", .fields = option_fields, .n_fields = ARRAY_LEN(option_fields),
	.size_bytes = sizeof(struct eventbridge_options)};
// clang-format on

/* ---- a channel */

struct eventbridge {
	const struct eventbridge_options *options;
	struct curl_loop *curl;
	char *url, *signer;                /* for libcurl: "aws:amz:REGION:events" */
	char secret[SECRET_MAX_BYTES + 1]; /* SECRET */
};

static void eventbridge_close(void *state)
{
	struct eventbridge *e = state;
	OPENSSL_cleanse(e->secret, sizeof(e->secret));
	free(e->signer);
	free(e->url);
	free(e);
}

static void *eventbridge_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE])
{
	const struct eventbridge_options *o = options;
	struct eventbridge *e = mem_alloc(sizeof(*e));
	e->options = o;
	e->curl = tools->curl;
	e->signer = mem_printf("aws:amz:%s:events", o->region);
	e->url = o->endpoint ? mem_strdup(o->endpoint)
			     : mem_printf("https://events.%s.amazonaws.com/", o->region);
	if (channel_secret_read(&o->secret_key, e->secret, sizeof(e->secret), why) == 0)
		return e;
	eventbridge_close(e);
	return NULL;
}

/* ---- an attempt */

/* The other codes of an entry, such as AccessDeniedException and InvalidArgument, can concern the
 * account or the bus. */
static enum delivery_outcome outcome_of_entry(const char *code)
{
	if (!code || strcmp(code, "ThrottlingException") == 0 || strncmp(code, "Internal", 8) == 0)
		return DELIVERY_FAILED;
	return strcmp(code, "MalformedDetail") == 0 ? DELIVERY_DEAD : DELIVERY_DENIED;
}

/* The status 200 may say that the event was not accepted. */
static void classify_entry(const char *text, struct delivery_result *out)
{
	json_t *response = json_loads(text, 0, NULL);
	const json_t *entry = json_array_get(json_object_get(response, "Entries"), 0);
	const char *code = value_text(entry, "ErrorCode", NULL);
	if (value_int(response, "FailedEntryCount", 0) > 0) {
		out->outcome = outcome_of_entry(code);
		snprintf(out->error, sizeof(out->error),
			"EventBridge did not accept the event: %.60s", code ? code : "no reason");
	}
	json_decref(response);
}

/* EventBridge responds with 400 to a wrong signature, an invalid event and too many events alike;
 * the body names the exception. */
static void classify_put_events(const struct post_response *response, struct delivery_result *out)
{
	static const char *const too_large[] = {"Total size of the entries", NULL};
	long status = response->code == CURLE_OK ? response->status : 0;
	post_classify_rejection(response, too_large, out);
	if (status == 200) {
		classify_entry(response->text, out);
	} else if (status == 400 && strstr(response->text, "ThrottlingException")) {
		out->outcome = DELIVERY_BUSY;
		post_error(response, out);
	} else if (out->outcome != DELIVERY_DEAD && (status == 400 || status == 403)) {
		post_deny(response,
			"AWS does not accept the access key, its permissions, or the name of the bus",
			out);
	}
}

/* The event for M. If it is too long, the votes are omitted, since they are most of its size. */
static char *make_request(const struct eventbridge *e, const struct outgoing *m)
{
	json_t *detail = json_deep_copy(m->message), *data = json_object_get(detail, "data");
	char *type = mem_printf("quorate %s", value_text(detail, "type", "event"));
	json_object_set_new(detail, "id", json_string(m->key));
	char *text = dump_json(detail, JSON_COMPACT);
	if (text && strlen(text) > ENTRY_MAX_BYTES - 4096) {
		free(text);
		json_object_del(data, "votes");
		text = dump_json(detail, JSON_COMPACT);
	}
	ensure(text);
	json_t *request = json_pack("{s:[{s:s, s:s, s:s, s:s}]}", "Entries", "Source", "quorate",
		"DetailType", type, "Detail", text, "EventBusName", e->options->bus);
	char *out = dump_json(request, JSON_COMPACT);
	ensure(out);
	json_decref(request);
	json_decref(detail);
	free(text);
	free(type);
	return out;
}

/* Takes ownership of REQUEST, the body for OPERATION. */
static struct post make_post(
	const struct eventbridge *e, const char *operation, char *request, int64_t timeout_ms)
{
	struct curl_slist *headers =
		post_header(NULL, mem_strdup("Content-Type: application/x-amz-json-1.1"));
	return (struct post){.url = e->url,
		.headers =
			post_header(headers, mem_printf("X-Amz-Target: AWSEvents.%s", operation)),
		.body = request,
		.timeout_ms = timeout_ms,
		.signer = e->signer,
		.user = e->options->access_key,
		.password = e->secret};
}

static struct delivery *eventbridge_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	const struct eventbridge *e = state;
	struct post post = make_post(e, "PutEvents", make_request(e, m), m->timeout_ms);
	post.classify = classify_put_events;
	return post_start(e->curl, &post, done, arg);
}

/* ---- a test */

/* The key need not have the right to describe the bus. The test event that follows reports every
 * other error. */
static void classify_bus(const struct post_response *response, struct delivery_result *out)
{
	if (response->code != CURLE_OK || response->status < 400 ||
		!strstr(response->text, "ResourceNotFoundException"))
		return;
	out->outcome = DELIVERY_DENIED;
	snprintf(out->error, sizeof(out->error),
		"the event bus does not exist in this account and region");
}

/* PutEvents reports success for a bus that does not exist, and drops the event. */
static struct delivery *eventbridge_verify(
	void *state, int64_t timeout_ms, delivery_fn done, void *arg)
{
	const struct eventbridge *e = state;
	json_t *request = json_pack("{s:s}", "Name", e->options->bus);
	struct post post =
		make_post(e, "DescribeEventBus", dump_json(request, JSON_COMPACT), timeout_ms);
	ensure(post.body);
	json_decref(request);
	post.classify = classify_bus;
	return post_start(e->curl, &post, done, arg);
}

const struct channel_type eventbridge_channel = {
	.options = &options_schema,
	.open = eventbridge_open,
	.close = eventbridge_close,
	.start = eventbridge_start,
	.verify = eventbridge_verify,
	.cancel = post_cancel,
};
