// SPDX-License-Identifier: MIT
#include "coordinator/notify/pagers.h"

#include "coordinator/registry/receivers/receivers.h"
#include "proto/base/dump.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>

/* How often a resolve tests whether another channel still holds its key. */
#define HELD_KEY_RETRY_MS 30000
/* How often a trigger tests whether the resolve before it has ended. */
#define IN_FLIGHT_RETRY_MS 500

/* Takes ownership of VALUE. */
static uint64_t hash_of_json(json_t *value)
{
	char *text = dump_json(value, JSON_COMPACT);
	uint64_t hash = hash_text(text);

	mem_free_secret(text);
	json_decref(value);
	return hash;
}

bool pager_note_options(struct channel *c)
{
	uint64_t before = c->options_hash;

	c->options_hash =
		hash_of_json(schema_encode(c->conf->to.schema, SCHEMA_FULL, c->conf->to.object));
	return before != c->options_hash;
}

static bool has_incidents(const struct channel *c)
{
	const struct notify_planner *planner = &c->notify->planner;

	return json_object_size(c->problems) > 0 ||
	       (planner->count_incidents && planner->count_incidents(planner->arg, c->name) > 0);
}

void pager_warn_of_new_type(const struct channel *c, const struct channel_type *type)
{
	if (channel_is_pager(c) && !channel_is_pager(&(struct channel){.type = type}) &&
		has_incidents(c))
		log_warning(
			"notify.pager_changed channel=%s detail=\"it is no pager any more; resolve its open incidents in the on-call tool\"",
			log_quote(c->name));
}

void pager_note_secrets(struct channel *c, json_t *written)
{
	json_decref(c->written);
	c->written = json_incref(written);
	c->secrets_hash = hash_of_json(registry_fill_channel(c->notify->registry, written));
}

void removed_pager_keep(struct channel *c)
{
	json_t *options = schema_encode(c->conf->to.schema, SCHEMA_FULL, c->conf->to.object);
	const struct schema *schema = c->conf->to.schema;
	struct problems none = {0};

	c->kept = mem_alloc(sizeof(*c->kept));
	*c->kept = (struct channel_conf){.name = mem_strdup(c->name),
		.to = {.schema = schema, .object = mem_alloc(schema->size_bytes)},
		.digest_ms = UNSET,
		.timeout_ms = c->conf->timeout_ms,
		.page_title = c->conf->page_title};
	c->notify->n_removed_pagers++;
	if (schema_decode(schema, SCHEMA_WIRE, options, c->kept->to.object, &none) == -1)
		removed_pager_forget(c);
	json_decref(options);
}

void removed_pager_forget(struct channel *c)
{
	if (!c->kept)
		return;
	channel_close(c);
	if (c->conf == c->kept)
		c->conf = NULL;
	schema_clear(&channel_conf_schema, c->kept);
	free(c->kept);
	c->kept = NULL;
	c->notify->n_removed_pagers--;
}

bool removed_pager_is_needed(const struct channel *c)
{
	return c->pending > 0 || has_incidents(c);
}

bool notify_is_removed_pager(const struct notify *n, const char *channel)
{
	const struct channel *c = n->n_removed_pagers > 0 ? channel_find(n, channel) : NULL;

	return c && c->kept;
}

static bool resolves_held_key(const struct delivery_queue *queue)
{
	const struct notify_planner *planner = &queue->channel->notify->planner;
	const struct content *head = queue->first->content;

	return head->type == EVENT_CLOSED && !head->shares_incident && planner->is_key_held &&
	       planner->is_key_held(planner->arg, queue->alert);
}

static bool would_overtake_resolve(const struct delivery_queue *queue)
{
	const struct notify *n = queue->channel->notify;

	if (n->n_removed_pagers == 0 || !channel_is_pager(queue->channel))
		return false;
	for (const struct channel *c = n->channels; c; c = c->next)
		for (const struct delivery_queue *q = c->kept ? c->queues : NULL; q; q = q->hh.next)
			if (q->state == QUEUE_SENDING && strcmp(q->alert, queue->alert) == 0)
				return true;
	return false;
}

bool removed_pager_postpones(struct delivery_queue *queue)
{
	bool is_removed = queue->channel->kept != NULL;

	if (is_removed ? !resolves_held_key(queue) : !would_overtake_resolve(queue))
		return false;
	delivery_queue_move(queue, QUEUE_ALONE);
	timer_set(&queue->timer, is_removed ? HELD_KEY_RETRY_MS : IN_FLIGHT_RETRY_MS);
	return true;
}

const char *removed_pager_obstacle(const struct channel *c)
{
	if (!c->kept || !c->written ||
		c->secrets_hash ==
			hash_of_json(registry_fill_channel(c->notify->registry, c->written)))
		return NULL;
	return "the channel was removed, and its secret has changed since; "
	       "resolve the incident in the on-call tool";
}

/* ---- incidents about the coordinator itself */

void pager_note_problem(struct channel *c, const struct content *report)
{
	if (!report->problem || !channel_is_pager(c))
		return;
	if (!c->problems)
		c->problems = json_object();
	if (report->type == EVENT_DEGRADED)
		json_object_set_new(c->problems, report->problem, json_true());
	else if (report->type == EVENT_RECOVERED)
		json_object_del(c->problems, report->problem);
}

bool pager_awaits_recovery(const struct channel *c, const struct alert_event *message)
{
	if (message->type != EVENT_RECOVERED || json_object_size(c->problems) == 0)
		return false;
	char *problem = content_problem(message);
	bool awaits = problem && json_object_get(c->problems, problem);

	free(problem);
	return awaits;
}

void pager_hand_over_problems(struct channel *c, struct channel *to)
{
	if (to->problems)
		json_object_update(to->problems, c->problems);
	else
		to->problems = json_incref(c->problems);
}
