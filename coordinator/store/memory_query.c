// SPDX-License-Identifier: MIT
/* The reading half of the backend without a disk: rows are sorted, then filtered. */
#include "coordinator/store/history_steps.h"
#include "coordinator/store/memory.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

static int by_object(const struct row *a, const struct row *b)
{
	return id_compare(&a->op.u.object.id, &b->op.u.object.id);
}

static int by_alert(const struct row *a, const struct row *b)
{
	return id_compare(&a->op.u.alert.id, &b->op.u.alert.id);
}

static int by_alert_newest(const struct row *a, const struct row *b)
{
	return by_alert(b, a);
}

static int by_event(const struct row *a, const struct row *b)
{
	return (a->number > b->number) - (a->number < b->number);
}

static int by_message(const struct row *a, const struct row *b)
{
	const struct store_message *x = &a->op.u.message, *y = &b->op.u.message;
	if (x->sequence != y->sequence)
		return x->sequence < y->sequence ? -1 : 1;
	return strcmp(x->key, y->key);
}

static int by_message_newest(const struct row *a, const struct row *b)
{
	return by_message(b, a);
}

static int by_result_newest(const struct row *a, const struct row *b)
{
	int64_t x = a->op.u.result.started_wall_ms, y = b->op.u.result.started_wall_ms;
	if (x == y)
		return (a->number < b->number) - (a->number > b->number);
	return (x < y) - (x > y);
}

static bool result_fits(const struct row *row, const struct result_filter *f)
{
	const struct store_result *r = &row->op.u.result;

	return id_equal(&r->monitor, &f->monitor) && r->started_wall_ms >= f->from_wall_ms &&
	       r->started_wall_ms <= f->to_wall_ms &&
	       (r->started_wall_ms < f->after_started_wall_ms ||
		       (r->started_wall_ms == f->after_started_wall_ms &&
			       row->number < f->after_row));
}

static void call_document(document_fn fn, void *arg, const struct id *id, const char *text)
{
	json_t *document = row_document(text, strlen(text));
	fn(arg, id, document);
	json_decref(document);
}

int memory_each_object(void *backend, enum store_kind kind, document_fn fn, void *arg)
{
	struct memory *m = backend;
	pthread_mutex_lock(&m->lock);
	HASH_SORT(m->objects[kind].rows, by_object);
	for (struct row *row = m->objects[kind].rows; row; row = row->hh.next)
		call_document(fn, arg, &row->op.u.object.id, row->op.u.object.document);
	pthread_mutex_unlock(&m->lock);
	return 0;
}

int memory_each_open_alert(void *backend, document_fn fn, void *arg)
{
	struct memory *m = backend;
	pthread_mutex_lock(&m->lock);
	HASH_SORT(m->alerts.rows, by_alert);
	for (struct row *row = m->alerts.rows; row; row = row->hh.next)
		if (row->op.u.alert.open)
			call_document(fn, arg, &row->op.u.alert.id, row->op.u.alert.document);
	pthread_mutex_unlock(&m->lock);
	return 0;
}

int memory_each_pending(void *backend, message_fn fn, void *arg)
{
	struct memory *m = backend;
	pthread_mutex_lock(&m->lock);
	HASH_SORT(m->messages.rows, by_message);
	for (struct row *row = m->messages.rows; row; row = row->hh.next) {
		row->op.u.message.claimed = row->state == OUTBOX_CLAIMED;
		if (row->state == OUTBOX_PENDING || row->state == OUTBOX_CLAIMED)
			fn(arg, &row->op.u.message);
	}
	pthread_mutex_unlock(&m->lock);
	return 0;
}

int64_t memory_count_dead(void *backend)
{
	struct memory *m = backend;
	int64_t n = 0;
	pthread_mutex_lock(&m->lock);
	for (const struct row *row = m->messages.rows; row; row = row->hh.next)
		n += row->state == OUTBOX_DEAD;
	pthread_mutex_unlock(&m->lock);
	return n;
}

int64_t memory_last_sequence(void *backend)
{
	struct memory *m = backend;
	pthread_mutex_lock(&m->lock);
	int64_t sequence = m->last_sequence;
	pthread_mutex_unlock(&m->lock);
	return sequence;
}

static bool full(const json_t *list, const struct query *q)
{
	return json_array_size(list) >= (size_t)q->limit;
}

static bool alert_matches(const struct op *op, const struct query *q)
{
	if (q->state != -1 && op->u.alert.open != (q->state == 1))
		return false;
	if (q->text && strcmp(q->text, op->u.alert.kind) != 0)
		return false;
	if (q->monitor_text &&
		(!op->u.alert.monitor_id || strcmp(q->monitor_text, op->u.alert.monitor_id) != 0))
		return false;
	return id_is_zero(&q->before) || id_compare(&op->u.alert.id, &q->before) < 0;
}

static bool is_of(const json_t *document, const char *scope)
{
	const char *own = json_string_value(json_object_get(document, "organization"));

	return !scope || (own && text_has_line(scope, own));
}

/* Whether a message about ALERT is in BUNDLE. */
static bool is_in_bundle(struct memory *m, const struct id *alert, const struct id *bundle)
{
	for (struct row *row = m->messages.rows; row; row = row->hh.next) {
		if (!id_equal(&row->op.u.message.bundle, bundle))
			continue;
		for (struct row *event = m->events.rows; event; event = event->hh.next)
			if (event->number == row->op.u.message.sequence &&
				id_equal(&event->op.u.event.alert, alert))
				return true;
	}
	return false;
}

static void query_alerts(struct memory *m, const struct query *q, json_t *list)
{
	HASH_SORT(m->alerts.rows, by_alert_newest);
	for (struct row *row = m->alerts.rows; row && !full(list, q); row = row->hh.next) {
		const char *text = row->op.u.alert.document;
		json_t *document =
			alert_matches(&row->op, q) ? row_document(text, strlen(text)) : NULL;
		if (document && is_of(document, q->scope) &&
			(id_is_zero(&q->bundle) ||
				is_in_bundle(m, &row->op.u.alert.id, &q->bundle)))
			json_array_append(list, document);
		json_decref(document);
	}
}

static void query_alert(struct memory *m, const struct query *q, json_t *list)
{
	struct id id;
	bool by_id = id_parse(q->text, &id) == 0;
	HASH_SORT(m->alerts.rows, by_alert_newest);
	for (struct row *row = m->alerts.rows; row && !full(list, q); row = row->hh.next) {
		const struct op *op = &row->op;
		const char *text = op->u.alert.document;
		if (by_id ? id_equal(&op->u.alert.id, &id)
			  : strcasecmp(op->u.alert.case_id, q->text) == 0)
			json_array_append_new(list, row_document(text, strlen(text)));
	}
}

static void query_events(struct memory *m, const struct query *q, json_t *list)
{
	HASH_SORT(m->events.rows, by_event);
	for (struct row *row = m->events.rows; row && !full(list, q); row = row->hh.next)
		if (row->number > q->after_sequence)
			json_array_append_new(list, row_event(row->number, row->op.u.event.type,
							    row->op.u.event.document));
}

static void query_results(struct memory *m, const struct query *q, json_t *list)
{
	HASH_SORT(m->results.rows, by_result_newest);
	for (struct row *row = m->results.rows; row && !full(list, q); row = row->hh.next) {
		const struct store_result *r = &row->op.u.result;
		if (result_fits(row, &q->results))
			json_array_append_new(list, row_result(&r->probe, r->started_wall_ms,
							    row->number, r->late, r->document));
	}
}

static bool dead_fits(const struct row *row, const struct query *q)
{
	const struct store_message *message = &row->op.u.message;
	return row->state == OUTBOX_DEAD && (!q->text || strcmp(message->channel, q->text) == 0) &&
	       (!q->key || strcmp(message->key, q->key) == 0);
}

/* The first of the sorted ROWS that comes after the cursor of Q. */
static struct row *after_cursor(struct row *rows, const struct query *q)
{
	struct row cursor = {.op.u.message = {.sequence = q->after_sequence, .key = q->after_key}};
	int direction = q->oldest_first ? 1 : -1;

	for (struct row *row = rows; row; row = row->hh.next)
		if (strcmp(row->op.u.message.key, q->after_key) == 0)
			return row->hh.next;
	while (rows && direction * by_message(rows, &cursor) < 0)
		rows = rows->hh.next;
	return rows;
}

static void query_dead(struct memory *m, const struct query *q, json_t *list)
{
	if (q->oldest_first)
		HASH_SORT(m->messages.rows, by_message);
	else
		HASH_SORT(m->messages.rows, by_message_newest);
	struct row *row = m->messages.rows;
	if (q->after_key)
		row = after_cursor(row, q);
	for (; row && !full(list, q); row = row->hh.next) {
		struct store_message message = row->op.u.message;
		message.body = message_body(m, &message);
		if (dead_fits(row, q))
			json_array_append_new(list, row_dead(&message));
	}
}

static void query_deliveries(struct memory *m, const struct query *q, json_t *list)
{
	HASH_SORT(m->messages.rows, by_message);
	for (struct row *row = m->messages.rows; row && !full(list, q); row = row->hh.next) {
		const struct store_message *message = &row->op.u.message;
		const struct row *event =
			table_find(&m->events, &message->sequence, sizeof(message->sequence));
		if (event && id_equal(&event->op.u.event.alert, &q->before))
			json_array_append_new(
				list, row_delivery(message, row->state, event->op.u.event.type));
	}
}

/* The newest rows are the last in the table: their numbers rise. */
static void query_audit(struct memory *m, const struct query *q, json_t *list)
{
	int64_t number = q->after_sequence ? q->after_sequence - 1 : m->last_audit;
	for (; number > 0 && !full(list, q); number--) {
		const struct row *row = table_find(&m->audits, &number, sizeof(number));
		if (row && (!q->scope || text_has_line(q->scope, row->op.u.audit.organization)) &&
			(id_is_zero(&q->before) || id_equal(&q->before, &row->op.u.audit.object)))
			json_array_append_new(list, row_audit(number, row->op.u.audit.document));
	}
}

static void add_if_named(json_t *list, bool alert, const char *document, const struct query *q)
{
	char *renamed = person_renamed(document, q->text, "");
	if (renamed)
		json_array_append_new(list, row_person(alert, document));
	free(renamed);
}

static void query_person(struct memory *m, const struct query *q, json_t *list)
{
	HASH_SORT(m->alerts.rows, by_alert_newest);
	for (struct row *row = m->alerts.rows; row && !full(list, q); row = row->hh.next)
		add_if_named(list, true, row->op.u.alert.document, q);
	json_t *changes = json_array();
	for (int64_t number = m->last_audit; number > 0 && !full(changes, q); number--) {
		const struct row *row = table_find(&m->audits, &number, sizeof(number));
		if (row)
			add_if_named(changes, false, row->op.u.audit.document, q);
	}
	json_array_extend(list, changes);
	json_decref(changes);
}

static void query_objects(struct memory *m, const struct query *q, json_t *list)
{
	HASH_SORT(m->objects[q->state].rows, by_object);
	for (struct row *row = m->objects[q->state].rows; row && !full(list, q);
		row = row->hh.next) {
		const char *text = row->op.u.object.document;
		if (id_compare(&row->op.u.object.id, &q->before) > 0)
			json_array_append_new(list,
				row_object(&row->op.u.object.id, row_document(text, strlen(text))));
	}
}

/* The region of a registered probe; "" if it is unknown. The caller frees it. */
static char *region_of(const struct memory *m, const struct id *probe)
{
	static const struct id witness = STORE_WITNESS_ID;
	const struct row *row = table_find(&m->objects[STORE_PROBE], probe, sizeof(*probe));
	json_t *document = row ? json_loads(row->op.u.object.document, 0, NULL) : NULL;
	const char *region = json_string_value(json_object_get(document, "region"));
	char *out = mem_strdup(region                      ? region
			       : id_equal(probe, &witness) ? STORE_WITNESS_REGION
							   : "");
	json_decref(document);
	return out;
}

/* All results are there, so no roll-ups are needed. */
static void query_history(struct memory *m, const struct query *q, json_t *list)
{
	struct history h;
	history_init(&h, &q->history);
	for (const struct row *row = m->results.rows; row; row = row->hh.next) {
		const struct store_result *r = &row->op.u.result;
		if (!id_equal(&r->monitor, &q->history.monitor))
			continue;
		char *region = region_of(m, &r->probe);
		history_add_result(&h, region, r->started_wall_ms, r->verdict, r->document);
		free(region);
	}
	json_t *steps = history_list(&h);
	json_array_extend(list, steps);
	json_decref(steps);
	history_steps_clear(&h);
}

json_t *memory_query(void *backend, const struct query *q)
{
	static void (*const answer[])(struct memory *, const struct query *, json_t *) = {
		[QUERY_ALERTS] = query_alerts,
		[QUERY_ALERT] = query_alert,
		[QUERY_EVENTS] = query_events,
		[QUERY_RESULTS] = query_results,
		[QUERY_DEAD] = query_dead,
		[QUERY_AUDIT] = query_audit,
		[QUERY_PERSON] = query_person,
		[QUERY_SPANS] = memory_query_spans,
		[QUERY_DELIVERIES] = query_deliveries,
		[QUERY_OBJECTS] = query_objects,
		[QUERY_HISTORY] = query_history,
	};
	struct memory *m = backend;
	json_t *list = json_array();
	pthread_mutex_lock(&m->lock);
	answer[q->kind](m, q, list);
	pthread_mutex_unlock(&m->lock);
	return list;
}
