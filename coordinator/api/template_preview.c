// SPDX-License-Identifier: MIT
/* Shows what a channel would send about an alert, with its own templates or with others that are
 * being written. Nothing is sent. */
#include "coordinator/api/handlers.h"

#include "coordinator/messages/notification_template.h"
#include "coordinator/explain/json.h"
#include "coordinator/registry/shown.h"
#include "proto/alert_view.h"
#include "proto/base/clock.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>

/* A request. What it leaves out is taken from the channel that it names. */
struct preview {
	char *channel;
	struct notification_style style;
	char *subject, *html;
};

#define OF(member) offsetof(struct preview, member)
// clang-format off
static const struct field preview_fields[] = {
	{.name = "channel", .type = FIELD_STRING, .offset = OF(channel), .min = 1, .max = 200,
		.doc = "The channel whose templates, language and audience are used where the request has none."},
	{.name = "language", .type = FIELD_ENUM, .offset = OF(style.language), .names = notification_languages,
		.doc = "The language of names that stand for words."},
	{.name = "audience", .type = FIELD_ENUM, .offset = OF(style.audience), .names = notification_audiences,
		.doc = "The audience of the message."},
	{.name = "subject", .type = FIELD_STRING, .offset = OF(subject), .min = 1, .max = 1000,
		.doc = "A template for the subject."},
	NOTIFICATION_TEXT_FIELD(OF(style)),
	{.name = "html", .type = FIELD_STRING, .offset = OF(html), .min = 1, .max = NOTIFICATION_TEMPLATE_MAX_BYTES,
		.doc = "A template for HTML."},
};
// clang-format on
#undef OF

static void check_templates(const void *object, const char *path, struct problems *problems)
{
	const struct preview *p = object;
	notification_check_style(&p->style, path, problems);
	notification_check_template(p->subject, path, "subject", problems);
	notification_check_template(p->html, path, "html", problems);
}

const struct schema template_preview_schema = {.name = "template_preview",
	.fields = preview_fields,
	.n_fields = ARRAY_LEN(preview_fields),
	.size_bytes = sizeof(struct preview),
	.check = check_templates};

/* ---- the answer */

/* The message about ALERT that channels get when it is as it is now; a new reference. */
static json_t *make_message(const json_t *alert, struct registry *registry)
{
	static const enum event_type types[] = {[ALERT_OPEN] = EVENT_OPENED,
		[ALERT_ACKNOWLEDGED] = EVENT_ACKNOWLEDGED,
		[ALERT_CLOSED] = EVENT_CLOSED};

	return json_pack("{s:s, s:o, s:o}", "type",
		event_type_names[types[alert_view_of(alert).state]], "timestamp",
		json_time(clock_wall_ms()), "data", notification_with_zone(alert, registry));
}

static void forget(void *arg)
{
	schema_clear(&template_preview_schema, arg);
	free(arg);
}

static void answer(struct api_request *r, const json_t *alert)
{
	const struct preview *p = r->context;
	json_t *message = shown_alerts(
		r->coordinator->registry, make_message(alert, r->coordinator->registry), false);
	struct notification *b = notification_of(message, &p->style);
	json_decref(message);
	if (!b) {
		reply_not_found(r, "alert");
		return;
	}
	char *subject = notification_fill(b, p->subject, NOTIFICATION_PLAIN),
	     *text = notification_text(b), *html = notification_fill(b, p->html, NOTIFICATION_HTML);
	api_reply_json(r, 200,
		json_pack("{s:s, s:s, s:s?}", "subject", subject ? subject : b->subject, "text",
			text, "html", html));
	free(html);
	free(text);
	free(subject);
	notification_free(b);
}

static void alert_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	const json_t *alert = alert_found(arg, list);

	if (alert)
		answer(arg, alert);
}

/* The request with what it leaves out from its channel; a new reference. NULL: the caller has no
 * such channel. */
static json_t *complete(const struct api_request *r)
{
	const char *channel = json_string_value(json_object_get(r->body, "channel"));
	json_t *out = r->body ? json_copy((json_t *)(uintptr_t)r->body) : json_object(), *texts;
	if (!channel)
		return out;
	texts = notify_texts_of(r->coordinator->notify, channel);
	if (!texts || !registry_owns(caller_scope(r), value_text(texts, "organization", NULL))) {
		json_decref(texts);
		json_decref(out);
		return NULL;
	}
	json_object_del(texts, "organization");
	json_object_update_missing(out, texts);
	json_decref(texts);
	return out;
}

static void handle_template_preview(struct api_request *r)
{
	struct preview *p = api_keep(r, mem_alloc(sizeof(*p)), forget);
	struct problems problems = {0};
	json_t *in = complete(r);
	int result =
		in ? schema_decode(&template_preview_schema, SCHEMA_STRICT, in, p, &problems) : -1;
	json_decref(in);
	if (!in) {
		reply_not_found(r, "channel");
		return;
	}
	if (result == -1) {
		reply_invalid(r, &problems);
		return;
	}
	if (caller_scope(r) || p->style.audience == UNSET)
		p->style.audience =
			caller_scope(r) ? NOTIFICATION_FOR_CUSTOMERS : NOTIFICATION_FOR_OPERATORS;
	if (p->style.language == UNSET)
		p->style.language = NOTIFICATION_ENGLISH;
	alert_fetch(r, alert_cb);
}

static const struct route routes[] = {
	{"POST", API_V1 "/alerts/{alert}/preview", "previewTemplates", ROLE_VIEWER,
		handle_template_preview, .by_organization = true, .takes = "template_preview",
		.body_max_bytes = (size_t)1024 * 1024, .body_optional = true,
		.gives = "template_texts",
		.summary = "What a channel would send about an alert, with its templates or with "
			   "those of the request. Nothing is sent."},
	{0},
};
const struct api_resource template_preview_resource = {"alerts", routes};
