// SPDX-License-Identifier: MIT
/*
 * Builds notifications from messages. For a customer, coordinator/explain/audience.c first
 * removes what they may not see, and the notification is built from the rest.
 */
#include "coordinator/messages/notification_digest.h"
#include "coordinator/messages/notification_template.h"

#include "coordinator/explain/audience.h"
#include "coordinator/explain/facts_ja.h"
#include "coordinator/messages/outage_facts.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/plural.h"
#include "proto/base/text.h"
#include "proto/base/utf8.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>

/* ---- parts of a notification */

char *notification_clean(char *text, bool lines)
{
	for (char *line = text; line;) {
		char *end = lines ? strchr(line, '\n') : NULL;
		if (end)
			*end = '\0';
		utf8_replace_controls(line, ' ');
		if (end)
			*end = '\n';
		line = end ? end + 1 : NULL;
	}
	return text;
}

void notification_add_row(struct notification *n, enum notification_label label, const char *text)
{
	if (!text || !text[0])
		return;
	ensure(n->n < NOTIFICATION_ROWS_MAX);
	n->row[n->n++] = (struct notification_row){.label = notification_labels[label][n->language],
		.text = notification_clean(mem_strdup(text), label == LABEL_MEMO)};
}

const char *notification_row_text(const struct notification *n, enum notification_label label)
{
	for (size_t i = 0; i < n->n; i++)
		if (n->row[i].label == notification_labels[label][n->language])
			return n->row[i].text;
	return NULL;
}

/* An English voice skips words in other scripts, which begin at U+0370. */
static bool is_latin(const char *text)
{
	for (uint32_t c; *text;) {
		text += utf8_decode(text, &c);
		if (c >= 0x370 && (c < 0x1e00 || c > 0x2bff)) /* more Latin letters, and signs */
			return false;
	}
	return true;
}

const char *notification_owner(const struct notification *n, const char *organization)
{
	const char *title = n->title;
	for (size_t i = 0; !title && i < n->n_items; i++)
		if (text_same(n->items[i].alert.organization, organization))
			title = n->items[i].title;
	if (!title || !*title ||
		(n->spoken && n->language == NOTIFICATION_ENGLISH && !is_latin(title)))
		return organization;
	return title;
}

static bool is_japanese(const struct notification *n)
{
	return n->language == NOTIFICATION_JAPANESE;
}

/* ---- many alerts at once */

static void add_monitors(struct notification *n, const json_t *data)
{
	int64_t more = value_int(data, "more", 0);
	struct buf list;
	buf_init(&list, NOTIFICATION_TEXT_MAX_BYTES);
	for (size_t i = 0; i < n->n_items; i++)
		if (buf_printf(&list, "%s%s (%s)", i ? ", " : "",
			    notification_or_unknown(n->items[i].alert.monitor.name),
			    notification_or_unknown(n->items[i].alert.case_id)) == -1)
			break;
	if (more > 0 && buf_printf(&list, is_japanese(n) ? "、他%lld件" : " and %lld more",
				(long long)more) == -1)
		ensure(list.size_bytes > 0); /* the list is full */
	notification_add_row(n, LABEL_MONITORS, buf_text(&list));
	buf_clear(&list);
}

static void describe_bundle(struct notification *n, const json_t *data)
{
	const char *organization = notification_owner(n, value_text(data, "organization", "?"));
	long long count = (long long)value_int(data, "count", 0);
	n->mood = n->event.type == EVENT_BUNDLE_CLOSED ? NOTIFICATION_GOOD : NOTIFICATION_BAD;
	if (is_japanese(n))
		n->headline = mem_printf("%sのモニター%lld件が%s", organization, count,
			n->mood == NOTIFICATION_GOOD ? "復旧しました" : "停止しています");
	else
		n->headline = mem_printf("%lld monitors of %s %s", count, organization,
			n->mood == NOTIFICATION_GOOD ? "work again" : "are down");
	n->subject = notification_format_list_subject(n);
	notification_add_causes(n);
	add_monitors(n, data);
}

/* ---- the coordinator itself */

/* TEXT (may be NULL) in the language of N. An error of a server or a library stays as it is. The
 * caller frees it. */
static char *translate_term(const struct notification *n, const char *text)
{
	char *ja = text && is_japanese(n) ? facts_japanese_term(text) : NULL;
	return ja ? ja : mem_strdup(text);
}

/* The component that a coordinator.* message is about: "the channel chat". */
static char *describe_component(const struct notification *n, const json_t *data)
{
	const char *channel = value_text(data, "channel", NULL),
		   *store = value_text(data, "store", NULL);
	if (channel)
		return mem_printf(is_japanese(n) ? "チャネル%s" : "the channel %s", channel);
	if (store) {
		char *part = translate_term(n, store),
		     *text = mem_printf(
			     is_japanese(n) ? "データベース（%s）" : "its store (%s)", part);
		free(part);
		return text;
	}
	if (value_text(data, "certificate", NULL))
		return mem_printf(is_japanese(n) ? "%sの証明書" : "the certificate for %s",
			value_text(data, "certificate", NULL));
	if (value_text(data, "notifications", NULL))
		return mem_strdup(is_japanese(n) ? "通知の送信" : "its notifications");
	if (value_text(data, "standby", NULL))
		return mem_strdup(
			is_japanese(n) ? "待機系コーディネーター" : "the second coordinator");
	return mem_strdup(is_japanese(n) ? "定期バックアップ" : "the regular backup");
}

/* The end of the headline about a failing channel; "" if no critical alert depends on it. */
static char *format_critical_alert(const struct notification *n, const json_t *data)
{
	const json_t *alert = json_object_get(data, "critical_alert");
	if (!alert)
		return mem_strdup("");
	if (json_object_size(alert) == 0) /* the details are hidden from this reader */
		return mem_strdup(is_japanese(n) ? "。重大なアラートが届いていない可能性があります"
						 : "; it may not have delivered a critical alert");
	return mem_printf(is_japanese(n)
				  ? "。%sの重大なアラート（%s）が届いていない可能性があります"
				  : "; it may not have delivered the critical alert for %s (%s)",
		value_text(alert, "name", "?"), value_text(alert, "case", "?"));
}

static void describe_coordinator(struct notification *n, const json_t *data)
{
	bool recovered = n->event.type == EVENT_RECOVERED;
	char *part = describe_component(n, data), *alert = format_critical_alert(n, data);
	n->mood = recovered ? NOTIFICATION_GOOD : NOTIFICATION_BAD;
	if (is_japanese(n))
		n->headline = mem_printf("quorate: %s%s%s", part,
			recovered ? "の問題が解消しました" : "に問題があります", alert);
	else
		n->headline = mem_printf("quorate %s a problem with %s%s",
			recovered ? "no longer has" : "has", part, alert);
	n->subject =
		mem_printf(is_japanese(n) ? "%squorate: %sの問題" : "%squorate: a problem with %s",
			recovered ? notification_recovered_tags[n->language] : "", part);
	char *detail = translate_term(n, value_text(data, "detail", NULL));
	notification_add_row(n, LABEL_REASON, detail);
	free(detail);
	free(alert);
	free(part);
}

static void describe_jump(struct notification *n, const json_t *data)
{
	const char *organization = notification_owner(n, value_text(data, "organization", "?"));
	long long before = (long long)value_int(data, "monitors_before", 0),
		  now = (long long)value_int(data, "monitors", 0);
	n->mood = NOTIFICATION_NEUTRAL;
	n->headline = is_japanese(n) ? mem_printf("%sのモニター数が%lldから%lldに変わりました",
					       organization, before, now)
				     : mem_printf("%s has %lld monitor%s now, and had %lld before",
					       organization, now, PLURAL_S(now), before);
	n->subject = mem_strdup(n->headline);
}

static void describe_test(struct notification *n)
{
	n->mood = NOTIFICATION_NEUTRAL;
	n->headline =
		mem_strdup(is_japanese(n) ? "これはテストです。quorateのアラートはここに届きます"
					  : "This is a test: alerts from quorate reach you here");
	n->subject = mem_strdup(n->headline);
}

/* An event without specific wording is described by its type. */
static void describe_other(struct notification *n, const char *type)
{
	n->mood = NOTIFICATION_NEUTRAL;
	n->headline = mem_printf("quorate: %s", type);
	n->subject = mem_strdup(n->headline);
}

/* ---- any message */

static void describe(struct notification *n)
{
	const json_t *data = n->event.data;
	if (n->event.topic == TOPIC_ALERT)
		notification_describe_alert(n, &n->event.alert);
	else if (notification_is_offline(n))
		notification_describe_offline(n);
	else if (n->event.type == EVENT_DIGEST)
		notification_describe_digest(n);
	else if (n->event.topic == TOPIC_MANY_ALERTS)
		describe_bundle(n, data);
	else if (n->event.topic == TOPIC_COORDINATOR)
		describe_coordinator(n, data);
	else if (n->event.type == EVENT_JUMPED)
		describe_jump(n, data);
	else if (n->event.type == EVENT_TEST)
		describe_test(n);
	else
		describe_other(n, value_text(n->message, "type", "?"));
	notification_clean(n->headline, false);
	notification_clean(n->subject, false);
}

/* The part of DATA, the payload of EVENT, that a customer may see, as a new reference; NULL:
 * nothing. A bundle has the names of the customer's own monitors. */
static json_t *shown_to_customer(const struct alert_event *event, const json_t *data)
{
	if (event->topic == TOPIC_ALERT)
		return audience_alert(data);
	if (event->topic != TOPIC_MANY_ALERTS)
		return NULL;
	json_t *copy = audience_list(data, audience_alert);
	json_object_del(copy, "url");
	json_object_del(copy, "notices");
	return copy;
}

/* Sets the message of N to what the audience may see of MESSAGE, and decodes that. Returns false if
 * it is nothing. */
static bool read_message(struct notification *n, json_t *message, bool customer)
{
	const json_t *data = json_object_get(message, "data");
	alert_event_decode(message, &n->event);
	/* These two depend on members that a customer does not see. */
	n->comment_only = audience_is_comment(&n->event);
	n->effect = effect_of(&n->event);
	if (!customer || n->event.type == EVENT_TEST) {
		n->message = json_incref(message);
		return data != NULL;
	}
	json_t *shown = shown_to_customer(&n->event, data);
	if (!shown)
		return false;
	n->message = json_copy(message);
	json_object_set_new(n->message, "data", shown);
	enum severity before = notification_severity_before(&n->event.alert);
	alert_event_clear(&n->event);
	alert_event_decode(n->message, &n->event);
	/* Of the alert's earlier states, a customer sees only the severity. */
	json_block_take(&n->event.alert.superseded,
		json_pack("[{s:s}]", "severity", severity_names[before]));
	return true;
}

static void read_items(struct notification *n)
{
	const json_t *list = json_object_get(n->event.data, "alerts");
	n->n_items = json_array_size(list);
	n->items = n->n_items ? mem_array(n->n_items, sizeof(*n->items)) : NULL;
	for (size_t i = 0; i < n->n_items; i++) {
		const json_t *item = json_array_get(list, i);
		(void)alert_decode(item, &n->items[i].alert);
		n->items[i].title = member_text(item, "organization_title");
		n->items[i].event =
			member_is_true(item, "worse") ? "worse" : member_text(item, "event");
		n->items[i].of_organization = value_int(item, "first_of.organization", 0);
		n->items[i].of_reason = value_int(item, "first_of.reason", 0);
		n->items[i].of_cause = value_int(item, "first_of.cause", 0);
	}
}

bool notification_is_for(const struct alert_event *message, const struct notification_style *style)
{
	if (style->audience != NOTIFICATION_FOR_CUSTOMERS || message->type == EVENT_TEST)
		return true;
	return message->topic == TOPIC_MANY_ALERTS ||
	       (message->topic == TOPIC_ALERT && !audience_is_comment(message) &&
		       alert_traits(message->alert.kind)->subject != SUBJECT_PROBE);
}

static struct notification *build_notification(
	json_t *message, const struct notification_style *style, bool is_short)
{
	bool customer = style->audience == NOTIFICATION_FOR_CUSTOMERS;
	struct notification *n = mem_alloc(sizeof(*n));
	const struct alert_event *e = &n->event;
	if (!read_message(n, message, customer)) {
		notification_free(n);
		return NULL;
	}
	read_items(n);
	n->language = (enum notification_language)style->language;
	n->time_zone = e->data ? member_text(e->data, "time_zone") : e->alert.time_zone;
	n->title = value_text(n->message, "data.organization_title", NULL);
	n->for_customer = customer;
	n->for_program = style == &notification_for_programs;
	n->is_short = is_short;
	n->worded_wall_ms = clock_wall_ms();
	n->wall_ms = e->wall_ms != UNSET ? e->wall_ms : n->worded_wall_ms;
	n->url_label = notification_labels[LABEL_LINK][n->language];
	n->url = mem_strdup(e->data ? member_text(e->data, "url") : e->alert.url);
	n->ack_label = notification_labels[LABEL_ACKNOWLEDGE][n->language];
	n->ack_url = mem_strdup(member_text(message, "acknowledge"));
	if (member_is_true(message, "repeated"))
		n->repeated = notification_repeated[n->language];
	else if (member_is_true(message, "from_memory"))
		n->repeated = notification_from_memory[n->language];
	describe(n);
	n->own_text = notification_fill(n, style->text, NOTIFICATION_MARKED);
	return n;
}

struct notification *notification_of(json_t *message, const struct notification_style *style)
{
	return build_notification(message, style, false);
}

struct notification *notification_short_of(json_t *message, const struct notification_style *style)
{
	return build_notification(message, style, true);
}

struct notification *notification_new(const char *body, const struct notification_style *style)
{
	json_t *message = json_loads(body, 0, NULL);
	struct notification *n = notification_of(message, style);
	json_decref(message);
	return n;
}

void notification_free(struct notification *n)
{
	if (!n)
		return;
	for (size_t i = 0; i < n->n; i++)
		free(n->row[i].text);
	for (size_t i = 0; i < n->n_items; i++)
		alert_clear(&n->items[i].alert);
	free(n->items);
	free(n->subject);
	free(n->headline);
	free(n->case_id);
	free(n->alert);
	free(n->url);
	free(n->own_text);
	free(n->ack_url);
	alert_event_clear(&n->event);
	json_decref(n->message);
	free(n);
}

enum notification_mood notification_color(const struct notification *n)
{
	bool withdrawn = n->event.alert.closed_because || n->event.alert.still_failing ||
			 value_int(n->event.data, "groups.withdrawn.alerts", 0) > 0;
	if (outage_facts_is_recovery(&n->event))
		return NOTIFICATION_GOOD;
	return withdrawn && n->mood == NOTIFICATION_GOOD ? NOTIFICATION_NEUTRAL : n->mood;
}

char *notification_title(const struct notification *n)
{
	const struct alert *alert = &n->event.alert;

	if (n->event.type == EVENT_RECOVERED)
		return mem_strdup(n->headline);
	if (n->event.topic != TOPIC_ALERT || !notification_is_closed(n) || alert->closed_because)
		return mem_strdup(n->subject);
	char *subject = notification_format_subject(n, true),
	     *over = notification_format_ended(n, subject, NULL);
	char *title = mem_printf(is_japanese(n) ? "%s%s（%s）" : "%s%s (%s)",
		alert->still_failing ? "" : notification_recovered_tags[n->language], over,
		notification_or_unknown(alert->case_id));
	free(over);
	free(subject);
	return notification_clean(title, false);
}

/* Adds the line "LABEL: TEXT", unless it would exceed the size limit. */
static void put_line(struct buf *out, const char *label, const char *text)
{
	if (buf_printf(out, "%s%s%s\n", label ? label : "", label ? ": " : "", text) == -1)
		log_warning("notify.text_too_long size_bytes=%zu", out->size_bytes);
}

/* The rendered template of the channel, without the markers around values. */
static char *template_text(const struct notification *n)
{
	struct buf out;
	buf_init(&out, 2 * NOTIFICATION_TEXT_MAX_BYTES);
	for (const char *c = n->own_text; *c; c++)
		if (*c != NOTIFICATION_VALUE && *c != NOTIFICATION_VALUE_END)
			ensure(buf_add(&out, c, 1) == 0);
	if (n->repeated && !strstr(buf_text(&out), n->repeated))
		ensure(buf_printf(&out, "\n%s\n", n->repeated) == 0);
	return buf_take(&out);
}

char *notification_text(const struct notification *n)
{
	struct buf out;
	if (n->own_text)
		return template_text(n);
	buf_init(&out, 2 * NOTIFICATION_TEXT_MAX_BYTES);
	put_line(&out, NULL, n->headline);
	for (size_t i = 0; i < n->n; i++)
		put_line(&out, n->row[i].label, n->row[i].text);
	if (n->ack_url)
		put_line(&out, n->ack_label, n->ack_url);
	if (n->url)
		put_line(&out, n->url_label, n->url);
	if (n->repeated)
		put_line(&out, NULL, n->repeated);
	return buf_take(&out);
}

/* Phones override Do Not Disturb for each priority, so a test has to be as loud as a page. */
bool notification_is_loud(const struct notification *n)
{
	return n->event.type == EVENT_TEST ? !member_is_true(n->event.data, "quiet")
					   : n->effect == EFFECT_WAKES;
}
