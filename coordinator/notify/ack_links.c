// SPDX-License-Identifier: MIT
/*
 * Messages for people have a link that acknowledges their alert. The link of a digest leads to a
 * list, in which each alert has a button of its own. Unless the message is for customers, the page
 * also has a button that acknowledges the causes of its alerts.
 *
 * The secret of a link exists in the message only, and in memory until the message has arrived. So
 * the link is made when the message is sent, and a repeated attempt sends the same one. After a
 * restart a message gets another link, and both work.
 */
#include "coordinator/notify/notify_internal.h"

#include "coordinator/explain/audience.h"
#include "coordinator/explain/json.h"
#include "coordinator/notify/channel_view.h"
#include "coordinator/registry/access/secret_urls.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

#define LINK_LIFETIME_MS (INT64_C(14) * 86400000)

/* Whether the messages of a channel are for customers: its type has the key `audience`, and that
 * has its second value. */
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

/* Whether a route permits customers to acknowledge the alert of MESSAGE through the messages of
 * C. */
static bool customers_may_acknowledge(const struct channel *c, const json_t *message)
{
	const json_t *alert = json_object_get(message, "data"),
		     *receivers = json_object_get(alert, "receivers");
	/* Such a message was queued before the audience changed, and a digest omits it. */
	if (audience_is_about_probe(alert))
		return false;
	return member_is_true(item_with(receivers, "channel", c->name), "customer_links");
}

/* ---- which alerts */

/* The page of a link would show the details that a message lacks. */
static bool may_be_acknowledged(const json_t *alert)
{
	return alert_view_of(alert).state == ALERT_OPEN && !member_is_true(alert, "lacks_details");
}

/* Like customers_may_acknowledge() for the alert CASE_ID, by the newest message about it that B
 * sends. */
static bool customers_may_acknowledge_case(const struct bundle *b, const char *case_id)
{
	size_t i = 0;
	while (i < b->n && strcmp(b->queue[i]->first->content->facts.case_id, case_id) != 0)
		i++;
	json_t *newest = i < b->n ? due_message(b->queue[i]) : NULL;
	bool lets = customers_may_acknowledge(b->channel, newest);
	json_decref(newest);
	return lets;
}

/* The cases that DIGEST lists, and that are still open. CUSTOMER: only those that customers may
 * acknowledge. */
static json_t *list_cases(const struct bundle *b, const json_t *digest, bool customer)
{
	json_t *out = json_array();
	const json_t *item;
	size_t i;
	json_array_foreach (json_object_get(digest, "alerts"), i, item) {
		const char *case_id = member_text(item, "case");
		if (case_id && may_be_acknowledged(item) &&
			(!customer || customers_may_acknowledge_case(b, case_id)))
			json_array_append_new(out, json_string(case_id));
	}
	return out;
}

/* What the link in the message of QUEUE may acknowledge: {"alert": ID} or {"cases": [CASE, …]}.
 * NULL: nothing. */
static json_t *choose_alerts(const struct delivery_queue *queue, bool customer)
{
	enum event_type type = member_enum(queue->message, "type", event_type_names, EVENT_UNKNOWN);
	const json_t *data = json_object_get(queue->message, "data");
	if (type == EVENT_DIGEST && queue->bundle) {
		json_t *cases = list_cases(queue->bundle, data, customer);
		if (json_array_size(cases) > 0)
			return json_pack("{s:o}", "cases", cases);
		json_decref(cases);
		return NULL;
	}
	if (!queue->alert[0] || !may_be_acknowledged(data) ||
		(type != EVENT_OPENED && type != EVENT_CHANGED && type != EVENT_REMINDER &&
			type != EVENT_ACKNOWLEDGED) ||
		(customer && !customers_may_acknowledge(queue->channel, queue->message)))
		return NULL;
	return json_pack("{s:s}", "alert", queue->alert);
}

/* ---- the link */

/* The button for the causes also covers the alerts that a long digest only counts. */
static void permit_causes(const struct delivery_queue *queue, json_t *details)
{
	json_t *counted = json_array();
	for (size_t i = 0; queue->bundle && i < queue->bundle->n; i++) {
		const struct content *newest = due_newest(queue->bundle->queue[i])->content;
		if (newest->facts.case_id[0] && !newest->settled && !newest->lacks_details)
			json_array_append_new(counted, json_string(newest->facts.case_id));
	}
	if (json_array_size(counted) > json_array_size(json_object_get(details, "cases")))
		json_object_set(details, "counted", counted);
	json_object_set_new(details, "causes", json_true());
	json_decref(counted);
}

/* DETAILS say what the link may acknowledge. An acknowledgement through it is recorded under the
 * name of the channel. */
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
	const struct secret_url_use use = {
		"ack", details, clock_wall_ms() + LINK_LIFETIME_MS, owner};
	bool added = secret_urls_add(c->notify->links, b, &use, secret);
	free(owner);
	return added ? mem_strdup(secret) : NULL;
}

/* A phone call gets no link, because the person presses a key instead. */
void ack_link_add(struct delivery_queue *queue, struct store_batch *b)
{
	const struct channel *c = queue->channel;
	char **link = queue->bundle ? &queue->bundle->link : &queue->first->link;
	if (!c->notify->links || !c->type->for_people || c->type->answer || !c->conf)
		return;
	bool customer = is_for_customers(&c->conf->to);
	json_t *details = *link ? NULL : choose_alerts(queue, customer);
	if (details && !customer)
		permit_causes(queue, details);
	if (details)
		*link = make_link(c, b, details, customer || channel_view_is_limited(c));
	json_decref(details);
	if (*link)
		json_object_set_new(queue->message, "acknowledge",
			json_sprintf("%s/ack/%s", c->notify->url, *link));
}
