// SPDX-License-Identifier: MIT
#include "coordinator/notify/pagers.h"

#include "coordinator/registry/receivers/receivers.h"
#include "proto/base/dump.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <inttypes.h>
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

/* The hash of the value of the secret NAME, as a new text; NULL: there is no such secret. */
static json_t *hash_of_secret(const struct channel *c, const char *name)
{
	const struct secret *secret = registry_secret(c->notify->registry, name);

	return secret ? json_sprintf("%016" PRIx64, hash_text(secret->value)) : NULL;
}

static void note_secret_cb(void *arg, const char *member [[maybe_unused]], const char *name)
{
	struct channel *c = arg;

	json_object_set_new(c->secrets, name, hash_of_secret(c, name));
}

void pager_note_secrets(struct channel *c, const json_t *written)
{
	json_decref(c->secrets);
	c->secrets = json_object();
	channel_each_secret(written, note_secret_cb, c);
}

/* ---- the copy of a removed pager */

static json_t *encode_copy(const struct channel *c)
{
	const struct channel_conf *conf = c->conf;

	return json_pack("{s:s, s:s, s:o, s:I, s:b, s:O*, s:O*}", "channel", c->name, "type",
		conf->to.schema->name, "options",
		schema_encode(conf->to.schema, SCHEMA_FULL, conf->to.object), "timeout_ms",
		(json_int_t)conf->timeout_ms, "page_title", conf->page_title, "secrets", c->secrets,
		"problems", c->problems);
}

/* Sets c->kept, unless this program cannot read COPY. */
static void decode_copy(struct channel *c, const json_t *copy)
{
	const struct channel_type *const *type = channel_types;
	struct problems none = {};

	while (*type && !text_same((*type)->options->name, member_text(copy, "type")))
		type++;
	if (!*type)
		return;
	const struct schema *schema = (*type)->options;

	c->kept = mem_alloc(sizeof(*c->kept));
	*c->kept = (struct channel_conf){.name = mem_strdup(c->name),
		.to = {.schema = schema, .object = mem_alloc(schema->size_bytes)},
		.digest_ms = UNSET,
		.timeout_ms = member_int(copy, "timeout_ms"),
		.page_title = member_is_true(copy, "page_title")};
	c->notify->n_removed_pagers++;
	if (schema_decode(schema, SCHEMA_WIRE, json_object_get(copy, "options"), c->kept->to.object,
		    &none) == -1)
		removed_pager_close(c);
}

void removed_pager_keep(struct channel *c)
{
	json_t *copy = encode_copy(c);

	decode_copy(c, copy);
	json_decref(copy);
}

static void store_copy(struct channel *c)
{
	const struct id id = channel_id(c);
	struct store_batch *b = store_batch_new(c->notify->store);

	store_put_new(b, STORE_REMOVED_PAGER, &id, "", encode_copy(c));
	store_submit_later(c->notify->store, b);
	c->is_kept_stored = true;
}

void removed_pager_store(struct channel *c)
{
	if (c->secrets && !c->is_kept_stored && removed_pager_is_needed(c))
		store_copy(c);
}

static void remove_stored(struct notify *n, const struct id *id)
{
	struct store_batch *b = store_batch_new(n->store);

	store_remove(b, STORE_REMOVED_PAGER, id);
	store_submit_later(n->store, b);
}

/* A release that ignores the copy may have given its name to a channel since. */
static void load_copy(void *notify, const struct id *id, const json_t *copy)
{
	const char *name = member_text_or_empty(copy, "channel");
	struct channel *c = channel_find(notify, name) ? nullptr : channel_new(notify, name);

	if (c)
		decode_copy(c, copy);
	if (!c || !c->kept) {
		remove_stored(notify, id);
		return;
	}
	c->is_kept_stored = true;
	c->secrets = json_deep_copy(json_object_get(copy, "secrets"));
	c->problems = json_deep_copy(json_object_get(copy, "problems"));
	c->conf = c->kept;
	c->type = channel_type_of(c->conf);
	channel_open(c);
}

int removed_pagers_load(struct notify *n)
{
	return n->registry ? store_each(n->store, STORE_REMOVED_PAGER, load_copy, n) : 0;
}

void removed_pager_close(struct channel *c)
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

void removed_pager_forget(struct channel *c)
{
	if (c->is_kept_stored) {
		const struct id id = channel_id(c);

		remove_stored(c->notify, &id);
		c->is_kept_stored = false;
	}
	removed_pager_close(c);
}

/* ---- what a removed pager sends */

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

/* A secret is usually removed together with its channel. Only a new value revokes the old one. */
static bool has_replaced_secret(const struct channel *c)
{
	bool is_replaced = false;
	const char *name;
	json_t *before;

	json_object_foreach (c->secrets, name, before) {
		json_t *now = hash_of_secret(c, name);

		is_replaced |= now && !json_equal(now, before);
		json_decref(now);
	}
	return is_replaced;
}

const char *removed_pager_obstacle(const struct channel *c)
{
	if (!c->kept || !has_replaced_secret(c))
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
	if (c->is_kept_stored)
		store_copy(c);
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
