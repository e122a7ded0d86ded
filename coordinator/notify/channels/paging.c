// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/paging.h"

#include "coordinator/messages/notification_digest.h"
#include "coordinator/messages/outage_facts.h"
#include "coordinator/messages/notification_words.h"
#include "coordinator/messages/short_reason.h"
#include "coordinator/notify/notify.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/utf8.h"

#include <stdlib.h>
#include <string.h>

#define TITLE_MAX_BYTES 1024 /* PagerDuty's limit, in characters */

const char *const paging_incidents_names[] = {"per_alert", "per_cause", NULL};
const char *const paging_action_names[PAGE_NONE] = {"trigger", "acknowledge", "resolve"};

/* ---- what a message means for its incident */

/*
 * A trigger for an incident that somebody has resolved by hand would page a recipient who is off
 * duty, or for a recovery. An alert that only informs has no incident that a change could update.
 */
bool paging_hears(const void *options UNUSED, const struct alert_event *message)
{
	return !message->quiet && !outage_facts_is_recovery(message) &&
	       !(message->type == EVENT_CHANGED && message->alert.reason.unconfirmed);
}

/*
 * A trigger after a resolve opens a new incident, so only messages
 * whose incident will be resolved may trigger: a comment on an acknowledged or closed alert does
 * not. Somebody may have resolved the incident in the tool, so exactly those
 * messages trigger that may wake. That includes a reminder, which an open incident ignores.
 */
enum page_action paging_action(const struct notification *n)
{
	const struct alert_event *event = &n->event;
	enum message_effect effect = n->effect;

	if ((event->alert.state != ALERT_OPEN || event->type == EVENT_CLOSED) &&
		value_int(event->incident, "open", 0) > 0)
		return PAGE_NONE;
	if (event->type == EVENT_CLOSED && value_int(event->incident, "acknowledged", 0) > 0)
		return PAGE_ACKNOWLEDGE;
	if (event->type == EVENT_TEST)
		return json_is_true(json_object_get(event->data, "ended")) ? PAGE_RESOLVE
									   : PAGE_TRIGGER;
	if ((event->type == EVENT_CHANGED || event->type == EVENT_REMINDER) &&
		event->alert.state == ALERT_OPEN)
		return effect == EFFECT_WAKES ? PAGE_TRIGGER : PAGE_NONE;
	if (effect == EFFECT_WAKES &&
		(event->type == EVENT_OPENED || event->type == EVENT_DEGRADED))
		return PAGE_TRIGGER;
	if (event->type == EVENT_CLOSED || event->type == EVENT_RECOVERED)
		return PAGE_RESOLVE;
	return event->type == EVENT_ACKNOWLEDGED ? PAGE_ACKNOWLEDGE : PAGE_NONE;
}

/* Whether the message wakes people although its incident may exist already. */
static bool needs_new_incident(const struct notification *notification)
{
	const struct alert_event *event = &notification->event;

	if (notification->effect != EFFECT_WAKES)
		return false;
	/*
	 * A failing channel is reported again for another critical alert. The incident of a
	 * database outage is still open if the coordinator exited before it could store it.
	 */
	if (event->type == EVENT_DEGRADED)
		return json_object_get(event->data, "critical_alert") ||
		       text_same(value_text(event->data, "store", NULL), NOTIFY_STORE_CONNECTION);
	return event->type == EVENT_CHANGED && event->alert.state == ALERT_OPEN;
}

/* PagerDuty accepts critical, error, warning and info. It rejects quorate's "unknown". */
const char *paging_severity(enum severity severity)
{
	return severity >= SEVERITY_WARNING ? severity_names[severity] : "error";
}

/* After the remark about a missing recheck, REASON would read as the cause of that. */
static void append_with_reason(char **title, const struct notification *n, const char *reason)
{
	const char *remark = outage_facts_is_unchecked(&n->event.alert)
				     ? strstr(n->headline, notification_unchecked[n->language])
				     : NULL;
	size_t length = remark ? (size_t)(remark - n->headline) : strlen(n->headline);

	mem_append(title, "%.*s: %s%s", (int)length, n->headline, reason, n->headline + length);
}

/* An incident that stands for several alerts begins with what they share. */
char *paging_title(const struct notification *n, enum page_action action)
{
	const struct alert *alert = &n->event.alert;
	long long count = value_int(n->event.incident, "open", 0);
	bool ja = n->language == NOTIFICATION_JAPANESE,
	     is_blind = alert->kind == ALERT_UNDETERMINED && alert->severity == SEVERITY_UNKNOWN;
	bool is_partial = alert->kind == ALERT_FAILURES;
	/* The reason would contradict the headline of a recovery. */
	bool is_failure = action == PAGE_TRIGGER && n->event.topic == TOPIC_ALERT;
	char *reason = count > 1 || is_blind ? short_reason(alert, NULL, n->language)
		       : is_failure          ? notification_format_reason(n)
					     : NULL;
	const char *host = n->for_customer ? "" : value_text(n->event.incident, "host", ""),
		   *children = notification_row_text(n, LABEL_CHILDREN);
	char *title = mem_strdup("");

	if (count > 1 && ja)
		mem_append(&title, "%s%sモニター%lld件%sしています: ", host, *host ? "上の" : "",
			count, is_partial ? "でエラーが発生" : "が停止");
	else if (count > 1)
		mem_append(&title, "%lld monitors%s%s are %s: ", count, *host ? " on " : "", host,
			is_partial ? "failing" : "down");
	if (!reason || strstr(n->headline, reason))
		mem_append(&title, "%s", n->headline);
	else if (count > 1 || is_blind)
		mem_append(&title, ja ? "%s。%s" : "%s; %s", reason, n->headline);
	else
		append_with_reason(&title, n, reason);
	if (children && *children)
		mem_append(&title, ja ? "。影響先: %s" : ". Also affected: %s", children);
	char *clean = utf8_clean(title, strlen(title), TITLE_MAX_BYTES);

	free(reason);
	free(title);
	return clean;
}

/* ---- an attempt */

struct delivery {
	struct curl_loop *curl;
	struct delivery *request;
	/* The request after the one under way; without a body: none. It is made in advance,
	 * because the channel may be closed meanwhile. */
	struct post next;
	char *url; /* of `next` */
	delivery_fn done;
	void *arg;
};

static void delivery_free(struct delivery *d)
{
	curl_slist_free_all(d->next.headers);
	free(d->next.body);
	free(d->url);
	free(d);
}

static void on_response(void *arg, const struct delivery_result *result)
{
	struct delivery *d = arg;
	delivery_fn done = d->done;
	void *done_arg = d->arg;

	if (result->outcome == DELIVERY_DONE && d->next.body) {
		d->request = post_start(d->curl, &d->next, on_response, d);
		d->next = (struct post){0};
		return;
	}
	delivery_free(d);
	done(done_arg, result);
}

static struct post request_of(
	const struct paging_tool *tool, const struct paging_event *page, int64_t timeout_ms)
{
	struct post post = tool->request(tool->arg, page);

	post.timeout_ms = timeout_ms;
	return post;
}

/* A receiver ignores an id that it has seen, so the resolve cannot have that of its trigger. */
static struct post preceding_resolve(
	const struct paging_tool *tool, const struct notification *n, const struct outgoing *m)
{
	char *id = mem_printf("resolve_%s", m->key);
	const struct paging_event page = {
		.notification = n, .action = PAGE_RESOLVE, .precedes_trigger = true, .id = id};
	struct post post = request_of(tool, &page, m->timeout_ms);

	free(id);
	return post;
}

struct delivery *paging_start(
	const struct paging_tool *tool, const struct outgoing *m, delivery_fn done, void *arg)
{
	struct notification *n = notification_of(m->message, tool->style);
	const struct paging_event page = {
		.notification = n, .action = n ? paging_action(n) : PAGE_NONE, .id = m->key};

	if (page.action == PAGE_NONE ||
		(page.action == PAGE_ACKNOWLEDGE && tool->lacks_acknowledge)) {
		notification_free(n);
		return NULL;
	}
	struct delivery *d = mem_alloc(sizeof(*d));
	struct post first = request_of(tool, &page, m->timeout_ms);

	*d = (struct delivery){.curl = tool->curl, .done = done, .arg = arg};
	if (needs_new_incident(n)) {
		d->next = first;
		d->next.url = d->url = mem_strdup(first.url);
		first = preceding_resolve(tool, n, m);
	}
	d->request = post_start(d->curl, &first, on_response, d);
	notification_free(n);
	return d;
}

void paging_cancel(struct delivery *d)
{
	post_cancel(d->request);
	delivery_free(d);
}
