// SPDX-License-Identifier: MIT
/*
 * Batches: documents become texts in the caller's thread, so that no json_t is ever shared with the
 * writer.
 */
#include "coordinator/store/backend.h"
#include "coordinator/store/deliveries.h"
#include "coordinator/store/store_clock.h"
#include "coordinator/store/expect.h"
#include "coordinator/store/min_version.h"

#include "proto/alert.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/rand.h"
#include "proto/schema/wire.h"

#include <stdlib.h>
#include <string.h>

#define DOCUMENT_BYTES 1024 /* few results have more */

struct store_batch *store_batch_new(struct store *store UNUSED)
{
	struct store_batch *b = mem_alloc(sizeof(*b));
	b->owners = mem_alloc(sizeof(*b->owners));
	*b->owners = 1;
	return b;
}

struct store_batch *store_batch_share(const struct store_batch *b)
{
	struct store_batch *twin = mem_alloc(sizeof(*twin));

	*twin = (struct store_batch){.ops = b->ops,
		.n_ops = b->n_ops,
		.room_ops = b->room_ops,
		.owners = b->owners,
		.min_version = b->min_version,
		.queue = b->queue};
	++*b->owners;
	return twin;
}

static void op_clear(struct op *op)
{
	for (size_t i = 0; i < op->n_owned; i++)
		free(op->owned[i]);
}

void store_batch_free(struct store_batch *b)
{
	if (--*b->owners == 0) {
		for (size_t i = 0; i < b->n_ops; i++)
			op_clear(&b->ops[i]);
		free(b->ops);
		free(b->owners);
	}
	free(b);
}

bool store_batch_is_empty(const struct store_batch *b)
{
	return b->n_ops == 0;
}

size_t store_batch_size(struct store_batch *b)
{
	if (b->size_bytes > 0)
		return b->size_bytes;
	b->size_bytes = sizeof(*b) + b->room_ops * sizeof(*b->ops);
	for (size_t i = 0; i < b->n_ops; i++)
		for (size_t k = 0; k < b->ops[i].n_owned; k++)
			b->size_bytes += strlen(b->ops[i].owned[k]) + 1;
	return b->size_bytes;
}

size_t store_batch_sweep(struct store_batch *b)
{
	size_t before = b->n_ops;

	ensure(*b->owners == 1);
	b->n_ops = 0;
	for (size_t i = 0; i < before; i++)
		if (b->ops[i].dropped)
			op_clear(&b->ops[i]);
		else
			b->ops[b->n_ops++] = b->ops[i];
	if (b->n_ops > 0 && b->n_ops < before) {
		store_batch_expect(b, 0);
		b->size_bytes = 0;
	}
	return before - b->n_ops;
}

void store_batch_expect(struct store_batch *b, size_t n)
{
	b->room_ops = b->n_ops + n;
	b->ops = mem_resize(b->ops, b->room_ops, sizeof(*b->ops));
}

static struct op *batch_add(struct store_batch *b, enum op_kind kind)
{
	enum queue_kind queue =
		kind == OP_RESULT || kind == OP_PURGE_RESULTS ? QUEUE_RESULTS : QUEUE_STATE;
	ensure(b->n_ops == 0 || b->queue == queue); /* results or state, not both */
	b->queue = queue;
	if (b->n_ops == b->room_ops)
		store_batch_expect(b, b->n_ops ? b->n_ops : 4);
	struct op *op = &b->ops[b->n_ops++];
	memset(op, 0, sizeof(*op));
	op->kind = kind;
	return op;
}

static const char *op_keep(struct op *op, char *taken)
{
	if (taken) {
		ensure(op->n_owned < OP_OWNED_MAX);
		op->owned[op->n_owned++] = taken;
	}
	return taken;
}

static const char *op_text(struct op *op, const char *text)
{
	return op_keep(op, mem_strdup(text));
}

static const char *op_json(struct op *op, const json_t *document)
{
	return op_keep(op, wire_tree(document));
}

/* Each batch repeats this, since an earlier one may fail, or be lost in a failover of the database. */
static void require_version(struct store_batch *b, int version)
{
	if (version > b->min_version)
		batch_add(b, OP_MIN_VERSION)->u.min_version = b->min_version = version;
}

void store_put(struct store_batch *b, enum store_kind kind, const struct id *id, const char *name,
	const json_t *document)
{
	ensure(kind < STORE_KIND_COUNT || kind == STORE_CLOCK_KIND);
	require_version(b, min_version_of(kind, document));
	struct op *op = batch_add(b, OP_PUT);
	op->u.object.kind = kind;
	op->u.object.id = *id;
	op->u.object.name = op_text(op, name ? name : "");
	op->u.object.document = op_json(op, document);
}

void store_put_new(struct store_batch *b, enum store_kind kind, const struct id *id,
	const char *name, json_t *document)
{
	store_put(b, kind, id, name, document);
	json_decref(document);
}

void store_remove(struct store_batch *b, enum store_kind kind, const struct id *id)
{
	struct op *op = batch_add(b, OP_REMOVE);
	op->u.object.kind = kind;
	op->u.object.id = *id;
}

void store_put_alert(struct store_batch *b, const struct alert *alert, const char *text)
{
	require_version(b, min_version_of_text(STORE_ALERT_KIND, text));
	char monitor[ID_TEXT_SIZE];
	struct op *op = batch_add(b, OP_ALERT);
	op->u.alert.id = alert->id;
	op->u.alert.case_id = op_text(op, alert->case_id);
	op->u.alert.open = alert->state != ALERT_CLOSED;
	op->u.alert.opened_wall_ms = alert->opened_wall_ms;
	op->u.alert.kind = op_text(op, alert_kind_names[alert->kind]);
	op->u.alert.monitor_id = op_text(
		op, id_is_zero(&alert->monitor.id) ? NULL : id_format(&alert->monitor.id, monitor));
	op->u.alert.organization = op_text(op, alert->organization);
	op->u.alert.document = op_text(op, text);
}

void store_add_event(struct store_batch *b, const struct alert_event *event, const char *text)
{
	const char *organization = event->alert.organization;
	struct op *op = batch_add(b, OP_EVENT);
	op->u.event.wall_ms = event->wall_ms;
	op->u.event.type = op_text(op, event_type_names[event->type]);
	op->u.event.alert = event->alert.id;
	op->u.event.organization = op_text(op, organization ? organization : "");
	op->u.event.document = op_text(op, text);
}

void store_add_message(struct store_batch *b, const struct store_message *m)
{
	struct op *op = batch_add(b, OP_MESSAGE);
	op->u.message = *m;
	op->u.message.channel = op_text(op, m->channel);
	op->u.message.key = op_text(op, m->key);
	op->u.message.body = op_text(op, m->body);
	op->u.message.last_error = op_text(op, m->last_error);
}

bool store_batch_has_message(const struct store_batch *b, const char *key)
{
	for (size_t i = 0; i < b->n_ops; i++)
		if (b->ops[i].kind == OP_MESSAGE && strcmp(b->ops[i].u.message.key, key) == 0)
			return true;
	return false;
}

void store_bundle_message(struct store_batch *b, const char *key, const struct id *bundle)
{
	struct op *op = batch_add(b, OP_BUNDLE);
	op->u.bundle.key = op_text(op, key);
	op->u.bundle.id = *bundle;
}

void store_revive_message(struct store_batch *b, const char *key, int64_t wall_ms)
{
	struct op *op = batch_add(b, OP_REVIVE);
	op->u.revive.key = op_text(op, key);
	op->u.revive.wall_ms = wall_ms;
}

void store_forget_message(struct store_batch *b, const char *key)
{
	struct op *op = batch_add(b, OP_FORGET);
	op->u.revive.key = op_text(op, key);
}

void store_move_messages(struct store_batch *b, const char *from, const char *to)
{
	struct op *op = batch_add(b, OP_MOVE);
	op->u.move.from = op_text(op, from);
	op->u.move.to = op_text(op, to);
}

void store_mark_message(struct store_batch *b, const char *key, enum message_state state,
	int64_t attempts, const char *last_error)
{
	struct op *op = batch_add(b, OP_MARK);
	op->u.mark.key = op_text(op, key);
	op->u.mark.state = state;
	op->u.mark.attempts = attempts;
	op->u.mark.last_error = op_text(op, last_error);
}

void store_mark_message_woke(
	struct store_batch *b, const char *key, int64_t attempts, const char *last_error)
{
	store_mark_message(b, key, OUTBOX_SENT, attempts, last_error);
	b->ops[b->n_ops - 1].u.mark.woke = 1;
}

void store_add_audit(struct store_batch *b, int64_t wall_ms, const char *organization,
	const struct id *object, const json_t *document)
{
	struct op *op = batch_add(b, OP_AUDIT);
	op->u.audit.wall_ms = wall_ms;
	op->u.audit.organization = op_text(op, organization ? organization : "");
	op->u.audit.object = *object;
	op->u.audit.document = op_json(op, document);
}

/* The key of a message ends with its channel, with '~' for each dot. A random part keeps the keys of two forgotten people unique. */
static void rename_keys(struct store_batch *b, const char *person, const char *somebody)
{
	struct op *op = batch_add(b, OP_PERSON_KEYS);
	char *from = mem_printf("/%s~", person);

	for (char *dot = from; (dot = strchr(dot, '.'));)
		*dot = '~';
	op->u.move.from = op_keep(op, from);
	op->u.move.to = op_keep(
		op, mem_printf("/%s-%llx~", somebody, (unsigned long long)rand_below(UINT64_MAX)));
}

void store_rename_person(struct store_batch *b, const char *person, const char *somebody)
{
	static const enum op_kind kinds[] = {OP_PERSON, OP_PERSON_WAYS};
	/* The second takes the name as it is, and no person of receivers has one that JSON would escape. */
	size_t n = strpbrk(person, "\"\\") ? 1 : 2;

	for (size_t i = 0; i < n; i++) {
		struct op *op = batch_add(b, kinds[i]);
		op->u.move.from = op_text(op, person);
		op->u.move.to = op_text(op, somebody);
	}
	rename_keys(b, person, somebody);
}

void store_replace_in_audit(
	struct store_batch *b, const char *marker, const char *from, const char *to)
{
	struct op *op = batch_add(b, OP_AUDIT_REPLACE);
	op->u.replace.marker = op_text(op, marker);
	op->u.replace.from = op_text(op, from);
	op->u.replace.to = op_text(op, to);
}

void store_expire_pictures(struct store_batch *b, const char *organization, int64_t until_wall_ms)
{
	struct op *op = batch_add(b, OP_EXPIRE_PICTURES);

	/* An id begins with its time. */
	op->u.object.id = (struct id){{0}};
	for (int i = 0; i < 6 && until_wall_ms > 0; i++)
		op->u.object.id.byte[i] = (uint8_t)(until_wall_ms >> (40 - 8 * i));
	op->u.object.name = op_text(op, organization);
}

void store_expire_people(struct store_batch *b, const char *organization, int64_t wall_ms)
{
	struct op *op = batch_add(b, OP_EXPIRE);
	op->u.audit.organization = op_text(op, organization);
	op->u.audit.wall_ms = wall_ms;
}

static struct op *add_organization(struct store_batch *b, enum op_kind kind, const char *name)
{
	struct op *op = batch_add(b, kind);
	op->u.organization.name = op_text(op, name);
	return op;
}

void store_rename_organization(
	struct store_batch *b, const char *from, const char *to, int64_t until_wall_ms)
{
	struct op *op = add_organization(b, OP_RENAME, from);
	op->u.organization.to = op_text(op, to);
	op->u.organization.until_wall_ms = until_wall_ms;
}

void store_purge_records(struct store_batch *b, const char *organization)
{
	(void)add_organization(b, OP_PURGE_RECORDS, organization);
}

void store_purge_channels(struct store_batch *b, const char *organization)
{
	(void)add_organization(b, OP_PURGE_CHANNELS, organization);
}

void store_purge_ledger(struct store_batch *b, const struct id *monitor)
{
	batch_add(b, OP_PURGE_LEDGER)->u.span.monitor = *monitor;
}

void store_purge_results(struct store_batch *b, const struct id *monitor)
{
	batch_add(b, OP_PURGE_RESULTS)->u.result.monitor = *monitor;
}

static void add_span(struct store_batch *b, enum op_kind kind, const struct store_span *span)
{
	struct op *op = batch_add(b, kind);
	op->u.span = *span;
	op->u.span.alert_case = op_text(op, span->alert_case);
}

void store_begin_span(struct store_batch *b, const struct store_span *span)
{
	add_span(b, OP_SPAN_END, span);
	if (span->state != 0)
		add_span(b, OP_SPAN_ADD, span);
}

void store_name_span(struct store_batch *b, const struct id *monitor, const char *alert_case)
{
	struct store_span span = {.monitor = *monitor, .alert_case = alert_case};
	add_span(b, OP_SPAN_NAME, &span);
}

void store_beat(struct store_batch *b, int64_t wall_s)
{
	batch_add(b, OP_BEAT)->u.span.from_wall_s = wall_s;
}

void store_end_spans(struct store_batch *b)
{
	batch_add(b, OP_SPANS_END);
}

/* Documents share blocks, which grow with the batch: it is slow to free hundreds of them in another thread. */
static const char *op_document(struct store_batch *b, struct op *op, const char *text)
{
	size_t size_bytes = strlen(text) + 1;

	if (size_bytes > b->spare_bytes) {
		size_t each_bytes = size_bytes < DOCUMENT_BYTES ? size_bytes : DOCUMENT_BYTES;
		b->spare_bytes =
			size_bytes + (b->room_ops - b->n_ops) * (each_bytes + each_bytes / 8);
		b->spare = mem_resize(NULL, b->spare_bytes, 1);
		op_keep(op, b->spare);
	}
	text = memcpy(b->spare, text, size_bytes);
	b->spare += size_bytes;
	b->spare_bytes -= size_bytes;
	return text;
}

void store_add_result(struct store_batch *b, const struct store_result *r)
{
	struct op *op = batch_add(b, OP_RESULT);
	op->u.result = *r;
	op->u.result.document = r->document ? op_document(b, op, r->document) : NULL;
}
