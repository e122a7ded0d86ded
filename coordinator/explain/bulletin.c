// SPDX-License-Identifier: MIT
/*
 * Makes bulletins from messages. What a customer may see is decided by coordinator/explain/audience.c: the bulletin is made
 * from what that leaves of the alert.
 */
#include "coordinator/explain/bulletin_digest.h"
#include "coordinator/explain/bulletin_template.h"

#include "coordinator/explain/audience.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/utf8.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>

#define TEXT_MAX_BYTES        262144 /* as long as a message of the outbox may be */
#define FAILED_REQUESTS_SHOWN 3

static const char *const recovered_tags[BULLETIN_LANGUAGES] = {"[Recovered] ", "[復旧] "};

/* ---- parts of a bulletin */

/* Takes TEXT. Its characters that control a terminal or a mail become blanks; LINES: line breaks stay. */
static char *clean(char *text, bool lines)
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

void bulletin_add_row(struct bulletin *n, enum bulletin_label label, const char *text)
{
	if (!text || !text[0])
		return;
	ensure(n->n < BULLETIN_ROWS_MAX);
	n->row[n->n++] = (struct bulletin_row){
		bulletin_labels[label][n->language], clean(mem_strdup(text), label == LABEL_MEMO)};
}

static bool is_japanese(const struct bulletin *n)
{
	return n->language == BULLETIN_JAPANESE;
}

/* ---- alerts */

/* "shop front of acme". The organization is named only where there are several. The caller frees the text. */
static char *subject_of(const struct bulletin *n, const json_t *alert)
{
	const char *name = value_text(
			   alert, "monitor.name", value_text(alert, "objective.name", NULL)),
		   *organization = value_text(alert, "organization", ORGANIZATION_DEFAULT);
	if (!name)
		return mem_printf(is_japanese(n) ? "プローブ%s" : "The probe %s",
			value_text(alert, "probe.name", "?"));
	if (strcmp(organization, ORGANIZATION_DEFAULT) == 0)
		return mem_strdup(name);
	return is_japanese(n) ? mem_printf("%sの%s", organization, name)
			      : mem_printf("%s of %s", name, organization);
}

static const char *began_at(const json_t *alert)
{
	return value_text(alert, "started_at", value_text(alert, "opened_at", NULL));
}

/* "shop front of acme has been down since 2026-11-21 18:30:49 UTC" */
static char *say_lasts(const struct bulletin *n, const json_t *alert, const char *subject)
{
	const char *words = bulletin_words_of(alert)->lasts[n->language];
	char since[TEXT_SIZE];
	bulletin_time(since, alert, began_at(alert));
	return is_japanese(n) ? mem_printf("%s%s（%sから）", subject, words, since)
			      : mem_printf("%s %s since %s", subject, words, since);
}

/* "shop front of acme works again, after 3m 18s" */
static char *say_over(const struct bulletin *n, const json_t *alert, const char *subject)
{
	const char *words = bulletin_words_of(alert)->over[n->language], *from = began_at(alert),
		   *to = value_text(alert, "closed_at", NULL);
	int64_t from_ms, to_ms;
	char lasted[TEXT_SIZE];
	if (strcmp(value_text(alert, "closed_because", ""), CLOSED_WHILE_DOWN) == 0)
		return mem_printf(is_japanese(n)
					  ? "%sが停止しています。アラート「%s」は終了しました"
					  : "%s is down; its alert \"%s\" is closed",
			subject, bulletin_words_of(alert)->noun[n->language]);
	if (bulletin_is_withdrawn(alert))
		return mem_printf(is_japanese(n) ? "%sのアラートは終了しました"
						 : "The alert about %s is closed",
			subject);
	if (!from || !to || time_parse(from, &from_ms) == -1 || time_parse(to, &to_ms) == -1)
		return mem_printf(is_japanese(n) ? "%s%s" : "%s %s", subject, words);
	text_duration(lasted, to_ms - from_ms);
	return mem_printf(
		is_japanese(n) ? "%s%s（%s後）" : "%s %s, after %s", subject, words, lasted);
}

/* What has happened to the alert: goes before the sentence about its subject. */
static char *say_event(const struct bulletin *n, const json_t *alert)
{
	const char *by = value_text(alert, "acknowledged_by", NULL);
	if (n->event.type == EVENT_REMINDER)
		return mem_strdup(is_japanese(n) ? "再通知: " : "Reminder: ");
	if (n->comment_only)
		return mem_strdup(is_japanese(n) ? "コメント: " : "Comment: ");
	if (n->event.type == EVENT_CHANGED)
		return mem_strdup(is_japanese(n) ? "変更: " : "Changed: ");
	if (n->event.type == EVENT_ACTION)
		return mem_strdup(is_japanese(n) ? "操作の依頼: " : "Action requested: ");
	if (n->event.type != EVENT_ACKNOWLEDGED)
		return mem_strdup("");
	if (!by)
		return mem_strdup(is_japanese(n) ? "対応中: " : "Acknowledged: ");
	return mem_printf(is_japanese(n) ? "対応中（%s）: " : "Acknowledged by %s: ", by);
}

/* A Japanese sentence has no details, so operators get the English one, too. */
static void add_reason(struct bulletin *n, const json_t *alert, bool customer)
{
	const char *text = value_text(alert, "reason.text", NULL),
		   *ja = value_text(alert, "reason.ja", NULL);
	const char *code = value_text(alert, "reason.code", "");
	/* The coordinator writes the texts of these reasons itself, so their details can be translated. */
	bool compared = strncmp(code, "same.", 5) == 0 ||
			strcmp(code, reason_code(REASON_SLOW_UNUSUAL)) == 0;
	if (!is_japanese(n) || (!ja && !compared)) {
		bulletin_add_row(n, LABEL_REASON, text);
		return;
	}
	char *both = compared ? audience_reason_japanese(json_object_get(alert, "reason"))
		     : customer || !text ? mem_strdup(ja)
					 : mem_printf("%s（%s）", ja, text);
	bulletin_add_row(n, LABEL_REASON, both);
	free(both);
}

/* Whether VOTE counted and speaks for an alert of this KIND. */
static bool speaks_for(const json_t *vote, const char *kind)
{
	return strcmp(value_text(vote, "fate", ""), "counted") == 0 &&
	       (strcmp(value_text(vote, "verdict", ""), verdict_names[VERDICT_DOWN]) == 0 ||
		       json_object_get(json_object_get(vote, "crossed"), kind));
}

static bool has_opinion(const json_t *vote, const char *state)
{
	return strcmp(value_text(vote, "second_opinion.state", ""), state) == 0;
}

/* Adds a row with the regions of the votes for which IS_LISTED(vote, WORD) holds. */
static void add_regions(struct bulletin *n, enum bulletin_label label, const json_t *alert,
	bool (*is_listed)(const json_t *vote, const char *word), const char *word)
{
	json_t *votes = json_object_get(alert, "votes"), *vote, *seen = json_object();
	struct buf list;
	size_t i;
	buf_init(&list, TEXT_MAX_BYTES);
	json_array_foreach (votes, i, vote) {
		const char *region = value_text(vote, "region", NULL);
		if (!region || !is_listed(vote, word) || json_object_get(seen, region))
			continue;
		json_object_set_new(seen, region, json_true());
		if (buf_printf(&list, "%s%s", list.size_bytes ? ", " : "", region) == -1)
			break;
	}
	bulletin_add_row(n, label, buf_text(&list));
	buf_clear(&list);
	json_decref(seen);
}

/* The first requests that failed in a browser. */
static void add_failed_requests(struct bulletin *n, const json_t *alert)
{
	const json_t *all = value_at(alert, "observed.failed_requests");
	struct buf list;
	buf_init(&list, TEXT_MAX_BYTES);
	for (size_t i = 0; i < json_array_size(all) && i < FAILED_REQUESTS_SHOWN; i++)
		ensure(buf_printf(&list, "%s%.200s (%.120s)", i ? ", " : "",
			       value_text(json_array_get(all, i), "url", "?"),
			       value_text(json_array_get(all, i), "error", "?")) == 0);
	bulletin_add_row(n, LABEL_REQUESTS, buf_text(&list));
	buf_clear(&list);
}

/* The newest comment, if the event may be about it. */
static void add_comment(struct bulletin *n, const json_t *alert)
{
	const json_t *comments = json_object_get(alert, "comments");
	size_t count = json_array_size(comments);
	const json_t *last = count ? json_array_get(comments, count - 1) : NULL;
	if (!last || n->event.type == EVENT_REMINDER)
		return;
	char *text =
		mem_printf("%s (%s)", value_text(last, "text", ""), value_text(last, "by", "?"));
	bulletin_add_row(n, LABEL_COMMENT, text);
	free(text);
}

/* An alert that was closed by hand can still get comments. */
static bool is_closed(const struct bulletin *n)
{
	return n->event.type == EVENT_CLOSED || n->event.alert.state == ALERT_CLOSED;
}

static void add_rows(struct bulletin *n, const json_t *alert, bool customer)
{
	bool closed = is_closed(n);
	const char *because = bulletin_closed_because(alert, n->language);
	enum severity severity = n->event.alert.severity;
	bulletin_add_row(n, LABEL_TARGET, value_text(alert, "monitor.target", NULL));
	if (closed && because)
		bulletin_add_row(n, LABEL_REASON, because);
	else
		add_reason(n, alert, customer);
	if (!closed) {
		add_failed_requests(n, alert);
		add_regions(n, LABEL_REGIONS, alert, speaks_for, value_text(alert, "kind", ""));
		add_regions(n, LABEL_CONFIRMED, alert, has_opinion, "confirms");
		add_regions(n, LABEL_OVERRULED, alert, has_opinion, "overrules");
	}
	if (!closed && severity != SEVERITY_NONE)
		bulletin_add_row(n, LABEL_SEVERITY, bulletin_severities[severity][n->language]);
	bulletin_add_row(n, LABEL_CASE, value_text(alert, "case", NULL));
	bulletin_add_row(n, LABEL_BY, value_text(alert, "closed_by", NULL));
	add_comment(n, alert);
	bulletin_add_row(n, LABEL_SERVICE, value_text(alert, "monitor.service", NULL));
	bulletin_add_row(n, LABEL_MEMO, value_text(alert, "monitor.memo", NULL));
}

void bulletin_add_response(struct bulletin *n)
{
	if (!is_closed(n))
		bulletin_add_row(
			n, LABEL_RESPONSE, value_text(n->shown, "observed.body_excerpt", NULL));
}

static const char *subject_tag(const struct bulletin *n, const json_t *alert)
{
	if (!is_closed(n))
		return "";
	if (!bulletin_is_withdrawn(alert))
		return recovered_tags[n->language];
	return is_japanese(n) ? "[終了] " : "[Closed] ";
}

static void describe_alert(struct bulletin *n, const json_t *alert, bool customer)
{
	char *subject = subject_of(n, alert), *event = say_event(n, alert);
	char *words = is_closed(n) ? say_over(n, alert, subject) : say_lasts(n, alert, subject);
	const char *case_id = value_text(alert, "case", "?");
	n->mood = is_closed(n)                          ? BULLETIN_GOOD
		  : n->event.type == EVENT_ACKNOWLEDGED ? BULLETIN_NEUTRAL
							: BULLETIN_BAD;
	n->headline = mem_printf("%s%s", event, words);
	n->subject = mem_printf(is_japanese(n) ? "%s%s: %s（%s）" : "%s%s: %s (%s)",
		subject_tag(n, alert), subject, bulletin_words_of(alert)->noun[n->language],
		case_id);
	n->case_id = mem_strdup(value_text(alert, "case", NULL));
	n->alert = mem_strdup(value_text(alert, "id", NULL));
	add_rows(n, alert, customer);
	free(words);
	free(event);
	free(subject);
}

/* ---- many alerts at once */

static void add_monitors(struct bulletin *n, const json_t *data)
{
	json_t *alerts = json_object_get(data, "alerts"), *alert;
	int64_t more = value_int(data, "more", 0);
	struct buf list;
	size_t i;
	buf_init(&list, TEXT_MAX_BYTES);
	json_array_foreach (alerts, i, alert)
		if (buf_printf(&list, "%s%s (%s)", i ? ", " : "",
			    value_text(alert, "monitor.name", "?"),
			    value_text(alert, "case", "?")) == -1)
			break;
	if (more > 0 && buf_printf(&list, is_japanese(n) ? "、他%lld件" : " and %lld more",
				(long long)more) == -1)
		ensure(list.size_bytes > 0); /* the list is full */
	bulletin_add_row(n, LABEL_MONITORS, buf_text(&list));
	buf_clear(&list);
}

static void describe_bundle(struct bulletin *n, const json_t *data)
{
	const char *organization = value_text(data, "organization", "?");
	long long count = (long long)value_int(data, "count", 0);
	n->mood = n->event.type == EVENT_BUNDLE_CLOSED ? BULLETIN_GOOD : BULLETIN_BAD;
	if (is_japanese(n))
		n->headline = mem_printf("%sのモニター%lld件が%s", organization, count,
			n->mood == BULLETIN_GOOD ? "復旧しました" : "停止しています");
	else
		n->headline = mem_printf("%lld monitors of %s %s", count, organization,
			n->mood == BULLETIN_GOOD ? "work again" : "are down");
	n->subject = bulletin_brief_within(n, BULLETIN_SUBJECT_MAX_BYTES);
	add_monitors(n, data);
}

/* ---- the coordinator itself */

/* What a message coordinator.* is about: "the channel chat". */
static char *part_of(const struct bulletin *n, const json_t *data)
{
	const char *channel = value_text(data, "channel", NULL),
		   *store = value_text(data, "store", NULL);
	if (channel)
		return mem_printf(is_japanese(n) ? "チャネル%s" : "the channel %s", channel);
	if (store)
		return mem_printf(is_japanese(n) ? "データベース（%s）" : "its store (%s)", store);
	if (value_text(data, "certificate", NULL))
		return mem_printf(is_japanese(n) ? "%sの証明書" : "the certificate for %s",
			value_text(data, "certificate", NULL));
	if (value_text(data, "standby", NULL))
		return mem_strdup(
			is_japanese(n) ? "待機系コーディネーター" : "the second coordinator");
	return mem_strdup(is_japanese(n) ? "定期バックアップ" : "the regular backup");
}

/* The end of the headline about a failing channel; "" if no critical alert depends on it. */
static char *say_critical_alert(const struct bulletin *n, const json_t *data)
{
	const json_t *alert = json_object_get(data, "critical_alert");
	if (!alert)
		return mem_strdup("");
	return mem_printf(is_japanese(n)
				  ? "。%sの重大なアラート（%s）が届いていない可能性があります"
				  : "; it may not have delivered the critical alert for %s (%s)",
		value_text(alert, "name", "?"), value_text(alert, "case", "?"));
}

static void describe_coordinator(struct bulletin *n, const json_t *data)
{
	bool recovered = n->event.type == EVENT_RECOVERED;
	char *part = part_of(n, data), *alert = say_critical_alert(n, data);
	n->mood = recovered ? BULLETIN_GOOD : BULLETIN_BAD;
	if (is_japanese(n))
		n->headline = mem_printf("quorate: %s%s%s", part,
			recovered ? "の問題が解消しました" : "に問題があります", alert);
	else
		n->headline = mem_printf("quorate has %s with %s%s",
			recovered ? "no problem any more" : "a problem", part, alert);
	n->subject =
		mem_printf("%squorate: %s", recovered ? recovered_tags[n->language] : "", part);
	bulletin_add_row(n, LABEL_REASON, value_text(data, "detail", NULL));
	free(alert);
	free(part);
}

static void describe_jump(struct bulletin *n, const json_t *data)
{
	const char *organization = value_text(data, "organization", "?");
	long long before = (long long)value_int(data, "monitors_before", 0),
		  now = (long long)value_int(data, "monitors", 0);
	n->mood = BULLETIN_NEUTRAL;
	n->headline = is_japanese(n) ? mem_printf("%sのモニター数が%lldから%lldに変わりました",
					       organization, before, now)
				     : mem_printf("%s has %lld monitors now, and had %lld before",
					       organization, now, before);
	n->subject = mem_strdup(n->headline);
}

static void describe_test(struct bulletin *n, const json_t *data)
{
	n->mood = BULLETIN_NEUTRAL;
	n->headline = mem_printf(is_japanese(n) ? "これはチャネル%sのテストメッセージです"
						: "This is a test of the channel %s",
		value_text(data, "tested", "?"));
	n->subject = mem_strdup(n->headline);
}

/* An event that has no words of its own: its type says what it is. */
static void describe_other(struct bulletin *n, const char *type)
{
	n->mood = BULLETIN_NEUTRAL;
	n->headline = mem_printf("quorate: %s", type);
	n->subject = mem_strdup(n->headline);
}

/* ---- all of them */

void bulletin_describe(struct bulletin *n, const json_t *message, bool customer)
{
	const json_t *data = n->event.data;
	if (n->event.topic == TOPIC_ALERT)
		describe_alert(n, data, customer);
	else if (n->event.type == EVENT_DIGEST)
		bulletin_describe_digest(n, data, customer);
	else if (n->event.topic == TOPIC_MANY_ALERTS)
		describe_bundle(n, data);
	else if (n->event.topic == TOPIC_COORDINATOR)
		describe_coordinator(n, data);
	else if (n->event.type == EVENT_JUMPED)
		describe_jump(n, data);
	else if (n->event.type == EVENT_TEST)
		describe_test(n, data);
	else
		describe_other(n, value_text(message, "type", "?"));
	clean(n->headline, false);
	clean(n->subject, false);
}

/* What the audience may see of the data of EVENT, a new reference; NULL: nothing. A bundle has the names of the customer's own
 * monitors. */
static json_t *shown_to(const struct event_view *event, bool customer)
{
	if (!customer || event->type == EVENT_TEST)
		return json_incref((json_t *)(uintptr_t)event->data);
	if (event->topic == TOPIC_ALERT)
		return audience_alert(event->data);
	if (event->topic != TOPIC_MANY_ALERTS)
		return NULL;
	json_t *copy = audience_list(event->data, audience_alert);
	json_object_del(copy, "url");
	json_object_del(copy, "notices");
	return copy;
}

bool bulletin_is_for(const struct alert_event *message, const struct bulletin_style *style)
{
	if (style->audience != BULLETIN_FOR_CUSTOMERS || message->type == EVENT_TEST)
		return true;
	return message->topic == TOPIC_MANY_ALERTS ||
	       (message->topic == TOPIC_ALERT && !audience_is_comment(message) &&
		       alert_traits(message->alert.kind)->subject != SUBJECT_PROBE);
}

struct bulletin *bulletin_new(const char *body, const struct bulletin_style *style)
{
	bool customer = style->audience == BULLETIN_FOR_CUSTOMERS;
	json_t *message = json_loads(body, 0, NULL);
	struct event_view event = event_view_of(message);
	json_t *data = shown_to(&event, customer);
	struct bulletin *n = NULL;
	if (data) {
		n = mem_alloc(sizeof(*n));
		n->language = (enum bulletin_language)style->language;
		n->url_label = bulletin_labels[LABEL_LINK][n->language];
		n->url = mem_strdup(value_text(data, "url", NULL));
		n->ack_label = bulletin_labels[LABEL_ACKNOWLEDGE][n->language];
		n->ack_url = mem_strdup(value_text(message, "acknowledge", NULL));
		if (json_is_true(json_object_get(message, "repeated")))
			n->repeated = bulletin_repeated[n->language];
		else if (json_is_true(json_object_get(message, "from_memory")))
			n->repeated = bulletin_from_memory[n->language];
		if (time_parse(value_text(message, "timestamp", ""), &n->wall_ms) == -1)
			n->wall_ms = clock_wall_ms();
		struct alert_event decoded;
		alert_event_decode(message, &decoded);
		n->comment_only = audience_is_comment(&decoded);
		n->effect = effect_of(&decoded);
		alert_event_clear(&decoded);
		n->shown = json_incref(data);
		n->event = event;
		n->event.data = data;
		bulletin_describe(n, message, customer);
		n->own_text = bulletin_fill(n, style->text, BULLETIN_MARKED);
	}
	json_decref(data);
	json_decref(message);
	return n;
}

void bulletin_clear(struct bulletin *n)
{
	for (size_t i = 0; i < n->n; i++)
		free(n->row[i].text);
	free(n->subject);
	free(n->headline);
	free(n->case_id);
	free(n->alert);
	free(n->url);
	free(n->own_text);
	json_decref(n->shown);
	free(n->ack_url);
}

void bulletin_free(struct bulletin *n)
{
	if (n)
		bulletin_clear(n);
	free(n);
}

enum bulletin_mood bulletin_color(const struct bulletin *n)
{
	bool withdrawn = bulletin_is_withdrawn(n->shown) ||
			 value_int(n->shown, "groups.withdrawn.alerts", 0) > 0;
	return withdrawn && n->mood == BULLETIN_GOOD ? BULLETIN_NEUTRAL : n->mood;
}

/* Adds the line "LABEL: TEXT". What is longer than a message can be is left out. */
static void put_line(struct buf *out, const char *label, const char *text)
{
	if (buf_printf(out, "%s%s%s\n", label ? label : "", label ? ": " : "", text) == -1)
		log_warning("notify.text_too_long size_bytes=%zu", out->size_bytes);
}

/* The text that the channel's template has made, without the marks around values. */
static char *own_text(const struct bulletin *n)
{
	struct buf out;
	buf_init(&out, 2 * TEXT_MAX_BYTES);
	for (const char *c = n->own_text; *c; c++)
		if (*c != BULLETIN_VALUE && *c != BULLETIN_VALUE_END)
			ensure(buf_add(&out, c, 1) == 0);
	if (n->repeated && !strstr(buf_text(&out), n->repeated))
		ensure(buf_printf(&out, "\n%s\n", n->repeated) == 0);
	return buf_take(&out);
}

char *bulletin_text(const struct bulletin *n)
{
	struct buf out;
	if (n->own_text)
		return own_text(n);
	buf_init(&out, 2 * TEXT_MAX_BYTES);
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
