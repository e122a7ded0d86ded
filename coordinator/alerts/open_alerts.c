// SPDX-License-Identifier: MIT
/*
 * Keeps the document of each open alert, in memory and in the store. An event is committed in one
 * transaction with the document and the outgoing messages, and published afterwards.
 */
#include "coordinator/alerts/internal.h"

#include "coordinator/alerts/causes.h"
#include "coordinator/alerts/shared_incidents.h"
#include "proto/base/mem.h"

#include <stdlib.h>

/* ---- in memory */

#define KEY_BYTES offsetof(struct open_alert, opening_event)
static_assert(KEY_BYTES == sizeof(enum alert_kind) + sizeof(struct id), "a key has no padding");

struct open_alert *alert_find(
	struct open_alert *table, enum alert_kind kind, const struct id *subject)
{
	struct open_alert key, *alert;

	key.kind = kind;
	key.subject = *subject;
	HASH_FIND(hh, table, &key, KEY_BYTES, alert);
	return alert;
}

void alert_update_unreached_count(struct alerts *a, struct open_alert *alert)
{
	a->n_unreached -= alert->unreached;
	alert->unreached = !alert->dismissed && alert->doc.reaches_nobody;
	a->n_unreached += alert->unreached;
}

void alert_link_open(struct alerts *a, struct open_alert *alert)
{
	HASH_ADD_KEYPTR(hh, a->open, alert, KEY_BYTES, alert);
}

void alert_unlink_open(struct alerts *a, struct open_alert *alert)
{
	if (a->review_cursor == alert)
		a->review_cursor = alert->hh.next;
	if (a->planned_scan_cursor == alert)
		a->planned_scan_cursor = alert->hh.next;
	HASH_DEL(a->open, alert);
}

void alert_dismiss(struct alerts *a, struct open_alert *alert)
{
	alert_unlink_open(a, alert);
	HASH_ADD_KEYPTR(hh, a->dismissed, alert, KEY_BYTES, alert);
	alert->dismissed = true;
	alert_update_unreached_count(a, alert);
}

void alert_undismiss(struct alerts *a, struct open_alert *alert)
{
	HASH_DEL(a->dismissed, alert);
	alert_link_open(a, alert);
	alert->dismissed = false;
	alert_update_unreached_count(a, alert);
}

void alert_free_open(struct alerts *a, struct open_alert *alert)
{
	if (alert->dismissed)
		HASH_DEL(a->dismissed, alert);
	else
		alert_unlink_open(a, alert);
	HASH_DELETE(hh_case, a->cases, alert);
	HASH_DELETE(hh_id, a->ids, alert);
	a->n_unreached -= alert->unreached;
	alert_clear(&alert->doc);
	free(alert->history);
	alert->history = NULL;
	shared_incidents_recount(a, alert);
	causes_unindex(a, alert);
	free(alert);
}

struct open_alert *alert_add_open(
	struct alerts *a, const struct id *subject, const struct alert *doc)
{
	struct open_alert *alert = mem_alloc(sizeof(*alert));

	alert->kind = doc->kind;
	alert->subject = *subject;
	alert->doc = *doc;
	alert_link_open(a, alert);
	HASH_ADD_KEYPTR(hh_case, a->cases, doc->case_id, ALERT_CASE_SIZE - 1, alert);
	HASH_ADD(hh_id, a->ids, doc.id, sizeof(doc->id), alert);
	alert_update_unreached_count(a, alert);
	causes_index_by_host(a, alert);
	return alert;
}

/* ---- in the store */

void alert_put_dismissal(struct store_batch *b, const struct id *alert)
{
	json_t *empty = json_object();

	store_put(b, STORE_DISMISSED, alert, NULL, empty);
	json_decref(empty);
}

static void store_dismissal(struct store_batch *b, struct open_alert *alert)
{
	if (alert->dismissed)
		alert_put_dismissal(b, &alert->doc.id);
	else if (alert->kept)
		store_remove(b, STORE_DISMISSED, &alert->doc.id);
	alert->kept = alert->dismissed;
}

void alert_put_history(struct store_batch *b, const struct open_alert *alert)
{
	json_t *stored = history_encode(alert->history);

	if (alert->ended_wall_ms != 0)
		json_object_set_new(stored, "ended_wall_ms", json_integer(alert->ended_wall_ms));
	if (alert->is_worse_than_relapse && alert->history->withheld)
		json_object_set_new(stored, "graver", json_true());
	store_put_new(b, STORE_NOTIFIED, &alert->doc.id, alert->doc.case_id, stored);
}

/* Adds the alert's present state to B. Returns its text, which the caller frees. */
static char *put_alert(struct store_batch *b, struct open_alert *alert)
{
	const struct alert *doc = &alert->doc;
	char *text = alert_text(doc);

	store_put_alert(b, doc, text);
	store_dismissal(b, alert);
	if (!alert->dismissed && doc->state == ALERT_CLOSED)
		store_remove(b, STORE_NOTIFIED, &doc->id);
	else if (alert->history)
		alert_put_history(b, alert);
	return text;
}

void alert_save(struct alerts *a, struct open_alert *alert)
{
	struct store_batch *b = store_batch_new(a->store);

	free(put_alert(b, alert));
	store_submit(a->store, b, STORE_EVENTUALLY, NULL, NULL);
}

void alert_publish(struct alerts *a, struct open_alert *alert, struct transition *t)
{
	if (a->condition) {
		const struct alert_condition now = a->condition(a->condition_arg, &alert->subject);
		alert_rename_monitor(a, alert, &now);
	}
	struct store_batch *b = store_batch_new(a->store);
	char *text = put_alert(b, alert);

	if (!alert->history || !alert->history->withheld)
		alert->got_worse = false;
	if (!alert->got_worse)
		alert->is_worse_than_relapse = false;
	alerts_publish(a, b, &alert->doc, text, t);
	free(text);
}
