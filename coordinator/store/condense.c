// SPDX-License-Identifier: MIT
/* One pass notes what the batches do to each row, a second marks operations as dropped, and a third
 * frees them. */
#include "coordinator/store/condense.h"

#include "proto/alert_view.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <uthash.h>

/* Tables with an id as their key. Objects follow, one for each kind. */
enum table { TABLE_ALERT, TABLE_LEDGER, TABLE_OBJECTS };

struct row_key {
	int table;
	struct id id;
};

/* What the batches do to an object, an alert, a message, or the ledger of a monitor. */
struct row {
	struct row_key key;            /* not of a message */
	const struct op *first, *last; /* writes; of a message: marks; of a ledger: ends of spans */
	const struct op *bundle;       /* the last one of a message */
	bool is_new;                   /* the batches create this alert or message */
	bool is_needed;                /* an event or a closing by hand refers to this alert */
	enum {
		BEFORE_FIRST,
		BETWEEN,
		FROM_LAST
	} place; /* the position of the second pass among a ledger's spans */
	struct row *older;
	UT_hash_handle hh;
};

struct pass {
	enum condense_depth depth;
	struct gap *gap;
	struct row *by_id, *by_key, *newest;
	struct op *beat; /* the last beat; NULL once an OP_SPANS_END depends on it */
};

/* ---- rows */

static struct row *row_new(struct pass *p)
{
	struct row *row = mem_alloc(sizeof(*row));

	row->older = p->newest;
	return p->newest = row;
}

static struct row *row_of(struct pass *p, int table, const struct id *id)
{
	struct row_key key;
	struct row *row;

	memset(&key, 0, sizeof(key));
	key.table = table;
	key.id = *id;
	HASH_FIND(hh, p->by_id, &key, sizeof(key), row);
	if (!row) {
		row = row_new(p);
		memcpy(&row->key, &key, sizeof(key));
		HASH_ADD(hh, p->by_id, key, sizeof(key), row);
	}
	return row;
}

static struct row *object_of(struct pass *p, const struct op *op)
{
	return row_of(p, TABLE_OBJECTS + (int)op->u.object.kind, &op->u.object.id);
}

/* KEY is borrowed until the end of the second pass. */
static struct row *message_of(struct pass *p, const char *key)
{
	struct row *row;

	HASH_FIND_STR(p->by_key, key, row);
	if (!row) {
		row = row_new(p);
		HASH_ADD_KEYPTR(hh, p->by_key, key, strlen(key), row);
	}
	return row;
}

static void rows_free(struct pass *p)
{
	HASH_CLEAR(hh, p->by_id);
	HASH_CLEAR(hh, p->by_key);
	for (struct row *row; (row = p->newest);) {
		p->newest = row->older;
		free(row);
	}
}

/* ---- the first pass */

static bool is_event(const struct op *op, enum event_type type)
{
	return strcmp(op->u.event.type, event_type_names[type]) == 0;
}

static struct row *note_write(struct row *row, const struct op *op)
{
	if (!row->first)
		row->first = op;
	row->last = op;
	return row;
}

static void note(struct pass *p, struct op *op)
{
	struct row *row;

	switch (op->kind) {
	case OP_PUT:
		if (op->u.object.kind == STORE_DISMISSED)
			row_of(p, TABLE_ALERT, &op->u.object.id)->is_needed = true;
		note_write(object_of(p, op), op);
		break;
	case OP_REMOVE:
		note_write(object_of(p, op), op);
		break;
	case OP_ALERT:
		note_write(row_of(p, TABLE_ALERT, &op->u.alert.id), op)->is_new |=
			op->u.alert.is_new;
		break;
	case OP_EVENT:
		row = row_of(p, TABLE_ALERT, &op->u.event.alert);
		row->is_new |= is_event(op, EVENT_OPENED);
		row->is_needed = true;
		break;
	case OP_MESSAGE:
		message_of(p, op->u.message.key)->is_new = true;
		break;
	case OP_MARK:
		note_write(message_of(p, op->u.mark.key), op);
		break;
	case OP_BUNDLE:
		message_of(p, op->u.bundle.key)->bundle = op;
		break;
	case OP_SPAN_END:
		if (p->depth == CONDENSE_ENDED)
			note_write(row_of(p, TABLE_LEDGER, &op->u.span.monitor), op);
		break;
	case OP_BEAT:
		if (p->beat)
			p->beat->dropped = true;
		p->beat = op;
		break;
	case OP_SPANS_END:
		p->beat = NULL;
		break;
	default:
		break;
	}
}

/* ---- the second pass */

static void widen(struct gap *gap, int64_t wall_ms)
{
	if (gap->from_wall_ms == 0 || wall_ms < gap->from_wall_ms)
		gap->from_wall_ms = wall_ms;
	if (wall_ms > gap->until_wall_ms)
		gap->until_wall_ms = wall_ms;
}

static bool was_sent(const struct row *message)
{
	return message->is_new && message->last && message->last->u.mark.state == OUTBOX_SENT;
}

static bool has_ended(struct pass *p, const struct id *alert)
{
	if (p->depth != CONDENSE_ENDED)
		return false;
	const struct row *row = row_of(p, TABLE_ALERT, alert);
	return row->is_new && !row->is_needed && row->last && !row->last->u.alert.open;
}

static bool drops_object(struct pass *p, const struct op *op)
{
	enum store_kind kind = op->u.object.kind;

	return object_of(p, op)->last != op ||
	       ((kind == STORE_NOTIFIED || kind == STORE_DISMISSED || kind == STORE_PICTURE) &&
		       has_ended(p, &op->u.object.id));
}

static bool drops_alert(struct pass *p, struct op *op)
{
	const struct row *row = row_of(p, TABLE_ALERT, &op->u.alert.id);

	/* The event that marks it as new may be dropped before the next call. */
	op->u.alert.is_new = row->is_new;
	if (row->last != op)
		return true;
	bool ended = has_ended(p, &op->u.alert.id);
	p->gap->alerts += ended;
	return ended;
}

static bool drops_span(struct pass *p, struct op *op)
{
	if (p->depth != CONDENSE_ENDED)
		return false;
	struct row *row = row_of(p, TABLE_LEDGER, &op->u.span.monitor);
	if (op == row->last) {
		row->place = FROM_LAST;
	} else if (op == row->first) {
		row->place = BETWEEN;
		op->u.span.state = 0; /* ends the stored span, whatever its state is */
		return false;
	}
	if (row->place == BETWEEN && op->kind == OP_SPAN_ADD) {
		p->gap->spans++;
		widen(p->gap, op->u.span.from_wall_s * 1000);
	}
	return row->place == BETWEEN;
}

static bool drops(struct pass *p, struct op *op)
{
	const struct row *row;

	switch (op->kind) {
	case OP_PUT:
	case OP_REMOVE:
		return drops_object(p, op);
	case OP_ALERT:
		return drops_alert(p, op);
	case OP_MESSAGE:
		return was_sent(message_of(p, op->u.message.key));
	case OP_MARK:
		row = message_of(p, op->u.mark.key);
		return row->last != op || was_sent(row);
	case OP_BUNDLE:
		row = message_of(p, op->u.bundle.key);
		return row->bundle != op || was_sent(row);
	case OP_SPAN_END:
	case OP_SPAN_ADD:
	case OP_SPAN_NAME:
		return drops_span(p, op);
	default:
		return op->dropped;
	}
}

/* A message refers to the event before it in its batch. */
static void drop_events(struct pass *p, struct store_batch *b)
{
	for (struct op *op = b->ops; op < b->ops + b->n_ops; op++)
		if (op->kind == OP_EVENT && !is_event(op, EVENT_DEGRADED) &&
			!is_event(op, EVENT_RECOVERED)) {
			op->dropped = true;
			p->gap->events++;
			widen(p->gap, op->u.event.wall_ms);
		}
}

/* Returns whether something is left of B. */
static bool mark(struct pass *p, struct store_batch *b)
{
	bool has_message = false, is_left = false;

	for (struct op *op = b->ops; op < b->ops + b->n_ops; op++) {
		op->dropped = drops(p, op);
		has_message |= op->kind == OP_MESSAGE && !op->dropped;
	}
	if (!has_message)
		drop_events(p, b);
	/* These two only accompany other writes. */
	for (const struct op *op = b->ops; op < b->ops + b->n_ops; op++)
		is_left |= !op->dropped && op->kind != OP_MIN_VERSION &&
			   op->kind != OP_EXPIRE_PICTURES;
	return is_left;
}

/* ---- the third pass */

/* Sweeps the batches of LIST from *AT on, and frees those that become empty. */
static size_t sweep(struct batches *list, struct store_batch **at)
{
	size_t dropped = 0;

	while (*at) {
		struct store_batch *b = *at;
		dropped += store_batch_sweep(b);
		if (store_batch_is_empty(b)) {
			*at = b->next;
			store_batch_free(b);
		} else {
			at = &b->next;
		}
	}
	list->end = at;
	return dropped;
}

size_t condense(struct batches *list, enum condense_depth depth, struct gap *gap)
{
	struct pass p = {.depth = depth, .gap = gap};
	struct store_batch **start = &list->first;

	while (*start && (*start)->tried)
		start = &(*start)->next;
	for (struct store_batch *b = *start; b; b = b->next)
		for (size_t i = 0; i < b->n_ops; i++)
			note(&p, &b->ops[i]);
	for (struct store_batch *b = *start; b; b = b->next)
		if (!mark(&p, b))
			for (size_t i = 0; i < b->n_ops; i++)
				b->ops[i].dropped = true;
	rows_free(&p);
	return sweep(list, start);
}
