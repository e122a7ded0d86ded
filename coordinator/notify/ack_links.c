// SPDX-License-Identifier: MIT
/*
 * Messages for people have a link that acknowledges their alert. The link of a digest leads to a list, in which each alert has a
 * button of its own. Unless the message is for customers, the page also has a button that acknowledges the causes of its alerts.
 *
 * The secret of a link exists in the message only, and in memory until the message has arrived. So the link is made when the
 * message is sent, and a repeated attempt sends the same one. After a restart a message gets another link, and both work.
 */
#include "coordinator/notify/notify_internal.h"

#include "coordinator/explain/json.h"
#include "coordinator/notify/channel_view.h"
#include "coordinator/registry/links.h"
#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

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

/* Whether a route says that customers may acknowledge ALERT by the messages of C. */
static bool lets_customers(const struct channel *c, const struct alert *alert)
{
	json_t *receivers = json_block_load(&alert->receivers);
	bool lets = member_is_true(item_with(receivers, "channel", c->name), "customer_links");
	json_decref(receivers);
	return lets;
}

/* Whether a message says that somebody is needed. */
static bool calls_somebody(const struct alert_event *event)
{
	return event->alert.state == ALERT_OPEN &&
	       (event->type == EVENT_OPENED || event->type == EVENT_CHANGED ||
		       event->type == EVENT_REMINDER);
}

/* ---- which alerts */

/* The same as lets_customers() for the alert CASE_ID, by the newest message about it that B sends. */
static bool newest_lets_customers(const struct bundle *b, const char *case_id)
{
	size_t i = 0;
	while (i < b->n && strcmp(b->queue[i]->first->content->facts.case_id, case_id) != 0)
		i++;
	if (i == b->n)
		return false;
	const struct queued_message *m = b->queue[i]->first;
	for (size_t k = 1; k < b->queue[i]->bundled; k++)
		m = m->next;
	json_t *body = json_loads(m->content->text, 0, NULL);
	struct alert_event newest;
	alert_event_decode(body, &newest);
	bool lets = lets_customers(b->channel, &newest.alert);
	alert_event_clear(&newest);
	json_decref(body);
	return lets;
}

/* The cases that DIGEST lists, and that need somebody. CUSTOMER: only those that customers may acknowledge. */
static json_t *list_cases(const struct bundle *b, const struct alert_event *digest, bool customer)
{
	json_t *out = json_array();
	const json_t *item;
	size_t i;
	json_array_foreach (json_object_get(digest->data, "alerts"), i, item) {
		struct alert alert;
		(void)alert_decode(item, &alert);
		if (alert.case_id && alert.state == ALERT_OPEN &&
			(!customer || newest_lets_customers(b, alert.case_id)))
			json_array_append_new(out, json_string(alert.case_id));
		alert_clear(&alert);
	}
	return out;
}

/* What the link of EVENT, which QUEUE sends, may acknowledge: {"alert": ID} or {"cases": [CASE, …]}. NULL: nothing. */
static json_t *choose_alerts(
	const struct delivery_queue *queue, const struct alert_event *event, bool customer)
{
	if (event->type == EVENT_DIGEST) {
		json_t *cases = list_cases(queue->bundle, event, customer);
		if (json_array_size(cases) > 0)
			return json_pack("{s:o}", "cases", cases);
		json_decref(cases);
		return NULL;
	}
	if (id_is_zero(&event->alert.id) || !calls_somebody(event) ||
		(customer && !lets_customers(queue->channel, &event->alert)))
		return NULL;
	return json_pack("{s:o}", "alert", json_id(&event->alert.id));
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
static const char *plain_body(struct delivery_queue *queue)
{
	return queue->bundle ? bundle_outgoing(queue).body : due_text(queue);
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
	json_t *body = json_loads(plain_body(queue), 0, NULL);
	struct alert_event event;
	alert_event_decode(body, &event);
	json_t *details = choose_alerts(queue, &event, customer);
	alert_event_clear(&event);
	if (details && !customer)
		json_object_set_new(details, "causes", json_true());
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
