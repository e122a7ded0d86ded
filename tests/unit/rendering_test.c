// SPDX-License-Identifier: MIT
/*
 * Every kind of alert, for every audience and in both languages, in every type of channel, alone and
 * in a digest, and on the pages behind their links. Requests and mails are recorded instead of sent.
 */
#include "tests/unit/channel_samples.h"
#include "tests/unit/alert_samples.h"
#include "tests/unit/size.h"

#include "coordinator/api/pages/ack_page.h"
#include "coordinator/explain/audience.h"
#include "coordinator/notify/channels/post.h"
#include "coordinator/notify/channels/submission.h"
#include "proto/base/text.h"

#include <event2/event.h>

#define INTERNAL "internal" /* is in all that only the operator may see */

static const struct audience {
	const char *name, *organization;
	bool is_limited; /* the channel belongs to a customer's organization */
	bool has_key;    /* it has `audience: customer` */
} audiences[] = {
	{"operator", "default", false, false},
	{"organization", "acme", true, false},
	{"customer", "acme", true, true},
	{"customer of the operator's channel", "default", false, true},
};

/* ---- the transports */

static char *sent;
static bool is_started;

struct delivery *post_start(struct curl_loop *curl UNUSED, const struct post *post,
	delivery_fn done UNUSED, void *arg UNUSED)
{
	free(sent);
	sent = post->body;
	curl_slist_free_all(post->headers);
	return (void *)&sent;
}

void post_cancel(struct delivery *d UNUSED)
{
}

struct smtp_session *submission_start(struct loop *loop UNUSED, const struct submission *s,
	submission_fn done UNUSED, void *arg UNUSED)
{
	mem_set(&sent, s->mail);
	return (void *)&sent;
}

void submission_cancel(struct smtp_session *d UNUSED)
{
}

/* ---- messages */

/* The first sample of KIND in the event E. */
static json_t *message_for(const struct audience *a, enum alert_kind kind, const struct event *e)
{
	const struct sample *s = samples;
	while (strcmp(s->kind, alert_kind_names[kind]) != 0)
		assert_true(++s < samples + ARRAY_LEN(samples));
	json_t *message = message_of(s, e), *alert = json_object_get(message, "data");
	json_object_set_new(alert, "organization", json_string(a->organization));
	json_object_update_new(alert,
		parse("{",
			"'id':'01936d3e-0000-7000-8000-000000000001','acknowledged_by':'" INTERNAL
			"',"
			"'comments':[{'at':'2026-12-29T10:03:00Z','by':'" INTERNAL
			"','text':'" INTERNAL "'}],"
			"'votes':[{'probe':'" INTERNAL
			"','region':'tokyo','verdict':'down','fate':'counted'}]",
			"}"));
	return message;
}

/* The name of what an alert of KIND is about. */
static const char *subject_of(enum alert_kind kind)
{
	return kind == ALERT_PROBE ? "tokyo-1" : kind == ALERT_OBJECTIVE ? "checkout" : "shop";
}

static void assert_fits(const struct audience *a, const char *where, const char *text)
{
	if (strstr(text, "(null)") || ((a->is_limited || a->has_key) && strstr(text, INTERNAL)))
		fail_msg("%s, %s: %s", where, a->name, text);
}

/* ---- channels */

/* Renders MESSAGE, which is taken, as the outbox would. */
static void render(const struct lone_channel *c, const struct audience *a, json_t *message)
{
	struct delivery *d = NULL;

	mem_set(&sent, "");
	if (!c->type->hears || c->type->hears(c->conf.to.object, kit_event(message))) {
		const struct outgoing m = {.key = "1", .message = message, .timeout_ms = MINUTE_MS};
		if (a->is_limited)
			json_object_update_new(message, audience_event(message));
		d = c->type->start(c->state, &m, lone_on_result, NULL);
	}
	is_started = d != NULL;
	event_base_loop(loop_base(c->stage->f->loop), EVLOOP_NONBLOCK); /* an SMS starts there */
	if (d)
		c->type->cancel(d);
	assert_fits(a, c->type->options->name, sent);
	json_decref(message);
}

/* A call's text is fetched later, LINE WORKS logs in first, and a mail is encoded. */
static bool shows_plain_text(const struct lone_channel *c)
{
	const char *type = c->type->options->name;
	return !text_same(type, "phone") && !text_same(type, "lineworks") &&
	       !text_same(type, "email");
}

static void assert_opening(
	const struct lone_channel *c, const struct audience *a, enum alert_kind kind)
{
	bool is_due = kind != ALERT_PROBE || !a->has_key;

	render(c, a, message_for(a, kind, &events[0]));
	if (is_started != is_due ||
		(is_due && shows_plain_text(c) && !strstr(sent, subject_of(kind))))
		fail_msg("%s, %s, %s: '%s'", c->type->options->name, a->name,
			alert_kind_names[kind], sent);
}

/* Without FULL=1, the events after the opening take turns. */
static void render_kinds(const struct lone_channel *c, const struct audience *a)
{
	static size_t turn;
	bool has_digests = !channel_is_single(&(struct channel){.conf = &c->conf, .type = c->type});
	json_t *all[ALERT_KIND_COUNT];

	for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++)
		assert_opening(c, a, kind);
	for (size_t i = 0; i < (test_flag("FULL") ? ARRAY_LEN(events) : 1); i++, turn++) {
		for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++) {
			const struct event *e = &events[(turn + kind) % ARRAY_LEN(events)];
			render(c, a, message_for(a, kind, e));
			all[kind] = has_digests ? message_for(a, kind, e) : NULL;
		}
		if (has_digests)
			render(c, a, digest_of(all, ARRAY_LEN(all)));
	}
}

/* A webhook has a language and an audience only as a pager. */
static bool has_field(const struct channel_type *type, const char *name)
{
	if (type->reach == REACH_PROGRAM && strcmp(type->options->name, "webhook") == 0)
		return false;
	for (size_t i = 0; i < type->options->n_fields; i++)
		if (strcmp(type->options->fields[i].name, name) == 0)
			return true;
	return false;
}

static void render_variants(
	struct stage *s, const struct channel_type *type, const char *url_key, const char *keys)
{
	for (const struct audience *a = audiences; a < audiences + ARRAY_LEN(audiences); a++) {
		if (a->has_key && !has_field(type, "audience"))
			continue;
		for (int japanese = 0; japanese <= has_field(type, "language"); japanese++) {
			struct lone_channel c;
			char *all =
				mem_printf("%s%s%s", keys, japanese ? ",\"language\":\"ja\"" : "",
					a->has_key ? ",\"audience\":\"customer\"" : "");
			lone_open(&c, s, url_key, all);
			render_kinds(&c, a);
			lone_close(&c);
			free(all);
		}
	}
}

static void every_channel_renders_every_alert(void **state)
{
	static const char email[] =
		"\"email\":[\"a@example.com\"],\"from\":\"b@example.com\",\"server\":\"localhost\"";

	for (size_t t = 0; channel_types[t]; t++) {
		const struct channel_sample *p = channel_sample_of(channel_types[t]);
		char *keys = text_same(p->type, "lineworks")
				     ? with_private_key(p->keys)
				     : mem_strdup(p->url_key ? p->keys : email);
		render_variants(*state, channel_types[t], p->url_key ? p->url_key : "title", keys);
		free(keys);
	}
}

static void every_webhook_format_renders_every_alert(void **state)
{
	static const char *const formats[] = {"\"format\":\"cloudevents\"",
		"\"format\":\"alertmanager\"", "\"format\":\"mackerel\"",
		"\"format\":\"pushover\",\"body\":{\"token\":\"t\",\"user\":\"u\"}",
		"\"body\":{\"title\":\"{{headline}}\",\"text\":\"{{text}}\"}"};

	for (size_t i = 0; i < ARRAY_LEN(formats); i++)
		render_variants(*state, &webhook_channel, "webhook", formats[i]);
}

/* ---- pages */

static void assert_page(const struct audience *a, enum alert_kind kind, struct ack_page page)
{
	page.customer = a->is_limited || a->has_key;
	page.by = "chat (link)";
	page.secret = "5ec4e7";
	bool is_shown = kind != ALERT_PROBE || !page.customer || a->is_limited;
	for (page.language = 0; page.language < NOTIFICATION_LANGUAGES; page.language++) {
		char *html = ack_page_html(&page);
		assert_fits(a, "page", html);
		if (is_shown != (strstr(html, subject_of(kind)) != NULL))
			fail_msg("%s, %s: %s", a->name, alert_kind_names[kind],
				strstr(html, "<main>"));
		free(html);
	}
}

static void every_link_shows_every_alert(void **state UNUSED)
{
	for (const struct audience *a = audiences; a < audiences + ARRAY_LEN(audiences); a++)
		for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++)
			for (size_t e = 0; e < ARRAY_LEN(events); e++) {
				json_t *message = message_for(a, kind, &events[e]),
				       *alert = json_object_get(message, "data"),
				       *list = json_pack("[O]", alert);
				if (alert_view_of(alert).state != ALERT_CLOSED)
					assert_page(a, kind, (struct ack_page){.list = list});
				assert_page(a, kind, (struct ack_page){.alert = alert});
				json_decref(list);
				json_decref(message);
			}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(every_channel_renders_every_alert, setup, teardown),
		cmocka_unit_test_setup_teardown(
			every_webhook_format_renders_every_alert, setup, teardown),
		cmocka_unit_test(every_link_shows_every_alert),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
