// SPDX-License-Identifier: MIT
/*
 * Messages for people have a link that acknowledges their alert. The link of a digest leads to a list, in which each alert has a
 * button of its own.
 *
 * The secret of a link exists in the message only, and in memory until the message has arrived. So the link is made when the
 * message is sent, and a repeated attempt sends the same one. After a restart a message gets another link, and both work.
 */
#include "coordinator/notify/notify_internal.h"

#include "coordinator/notify/channel_view.h"
#include "coordinator/registry/links.h"
#include "proto/alert_view.h"
#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

#define LINK_LASTS_MS (INT64_C(14) * 86400000)

/* Whether the messages of a channel are for customers; its type has the key `audience` then, whose second value means this. */
static bool is_for_customers(const struct schema_form *options)
{
	for (size_t i = 0; i < options->schema->n_fields; i++) {
		const struct field *field = &options->schema->fields[i];
		if (strcmp(field->name, "audience") == 0)
			return *(const int *)(const void *)((const char *)options->object +
							    field->offset) == 1;
	}
	return false;
}

/* Whether a route says that customers may acknowledge the alert with the document DATA by the messages of C. */
static bool lets_customers(const struct channel *c, const json_t *data)
{
	const json_t *one;
	size_t i;
	json_array_foreach (json_object_get(data, "receivers"), i, one)
		if (strcmp(value_text(one, "channel", ""), c->name) == 0)
			return json_is_true(json_object_get(one, "customer_links"));
	return false;
}

/* Whether a message says that somebody is needed. */
static bool calls_somebody(const json_t *body)
{
	struct event_view event = event_view_of(body);
	return event.alert.state == ALERT_OPEN &&
	       (event.type == EVENT_OPENED || event.type == EVENT_CHANGED ||
		       event.type == EVENT_REMINDER);
}

/* ---- which alerts */

/* The document of the alert CASE_ID in the newest message about it that B sends, a new reference. */
static json_t *newest_document(const struct bundle *b, const char *case_id)
{
	size_t i = 0;
	while (i < b->n && strcmp(b->queue[i]->first->content->facts.case_id, case_id) != 0)
		i++;
	if (i == b->n)
		return NULL;
	const struct queued_message *m = b->queue[i]->first;
	for (size_t k = 1; k < b->queue[i]->bundled; k++)
		m = m->next;
	json_t *body = json_loads(m->content->text, 0, NULL),
	       *data = json_incref(json_object_get(body, "data"));
	json_decref(body);
	return data;
}

/* The cases that the digest BODY lists, and that need somebody. CUSTOMER: only those that customers may acknowledge. */
static json_t *list_cases(const struct bundle *b, const json_t *body, bool customer)
{
	json_t *out = json_array();
	const json_t *alert;
	size_t i;
	json_array_foreach (json_object_get(json_object_get(body, "data"), "alerts"), i, alert) {
		const char *case_id = value_text(alert, "case", "");
		if (alert_view_of(alert).state != ALERT_OPEN)
			continue;
		json_t *data = customer ? newest_document(b, case_id) : NULL;
		if (!customer || lets_customers(b->channel, data))
			json_array_append_new(out, json_string(case_id));
		json_decref(data);
	}
	return out;
}

/* What the link of BODY, the text that QUEUE sends, may acknowledge: {"alert": ID} or {"cases": [CASE, …]}. NULL: nothing. */
static json_t *choose_alerts(const struct delivery_queue *queue, const json_t *body, bool customer)
{
	const struct channel *c = queue->channel;
	const char *alert = value_text(body, "data.id", NULL);
	if (event_view_of(body).type == EVENT_DIGEST) {
		json_t *cases = list_cases(queue->bundle, body, customer);
		if (json_array_size(cases) > 0)
			return json_pack("{s:o}", "cases", cases);
		json_decref(cases);
		return NULL;
	}
	if (!alert || !calls_somebody(body) ||
		(customer && !lets_customers(c, json_object_get(body, "data"))))
		return NULL;
	return json_pack("{s:s}", "alert", alert);
}

/* ---- the link */

/* DETAILS say what the link may acknowledge. Whoever uses it does that in the name of the channel. */
static char *make_link(
	const struct channel *c, struct store_batch *b, json_t *details, bool customer)
{
	char secret[LINK_SECRET_SIZE];
	const char *slash = strchr(c->name, '/');
	char *by = mem_printf("%s (link)", slash ? slash + 1 : c->name);
	json_object_set_new(details, "by", json_string(by));
	json_object_set_new(details, "customer", json_boolean(customer));
	free(by);
	char *owner = slash ? mem_strndup(c->name, (size_t)(slash - c->name)) : NULL;
	const struct link_use use = {"ack", details, clock_wall_ms() + LINK_LASTS_MS, owner};
	bool added = links_add(c->notify->links, b, &use, secret);
	free(owner);
	return added ? mem_strdup(secret) : NULL;
}

/* The text that QUEUE sends, without its link. */
static const char *plain_body(const struct delivery_queue *queue)
{
	return queue->bundle ? bundle_outgoing(queue).body : queue->first->content->text;
}

/* Where the secret of its link is. */
static char **link_of(const struct delivery_queue *queue)
{
	return queue->bundle ? &queue->bundle->link : &queue->first->link;
}

/* Whoever is called on the phone presses a key instead. */
void ack_link_make(struct delivery_queue *queue, struct store_batch *b)
{
	const struct channel *c = queue->channel;
	char **link = link_of(queue);
	if (!c->notify->links || !c->type->for_people || c->type->answer || !c->conf || *link)
		return;
	bool customer = is_for_customers(&c->conf->to);
	json_t *body = json_loads(plain_body(queue), 0, NULL),
	       *details = choose_alerts(queue, body, customer);
	if (details)
		*link = make_link(c, b, details, customer || channel_view_is_limited(c));
	json_decref(details);
	json_decref(body);
}

const char *ack_link_body(struct delivery_queue *queue)
{
	const char *link = *link_of(queue);
	char *plain = channel_view_text(queue->channel, plain_body(queue));
	free(queue->linked);
	queue->linked = plain;
	if (!link)
		return plain;
	char *url = mem_printf("%s/ack/%s", queue->channel->notify->url, link);
	json_t *text = json_string(url);
	char *quoted = dump_json(text, JSON_ENCODE_ANY);
	ensure(quoted);
	queue->linked = mem_printf("{\"acknowledge\":%s,%s", quoted, plain + 1);
	free(quoted);
	json_decref(text);
	free(url);
	free(plain);
	return queue->linked;
}
