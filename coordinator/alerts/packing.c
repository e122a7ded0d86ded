// SPDX-License-Identifier: MIT
/*
 * As trees of JSON values, the document and the history of an alert take 18 kB, and in a large outage nearly all alerts are only
 * waiting for its end. So from PACKING_FROM alerts on, all but the UNPACKED_MAX most recently used ones are kept as compressed text,
 * which takes 1 kB. Smaller outages are not worth it: a packed alert takes several times as long to change.
 */
#include "coordinator/alerts/internal.h"

#include "proto/base/gzip.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/schema/wire.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define TEXT_MAX_BYTES ((size_t)1 << 30)
/* Attempts for each alert that is unpacked. More than one, so that an excess shrinks; few, since all documents may be held. */
#define ATTEMPTS 4

/* ---- what is known without unpacking */

enum alert_state alert_state_of(const struct open_alert *alert)
{
	if (alert->packed)
		return alert->packed->state;
	return member_enum(alert->document, "state", alert_state_names, ALERT_OPEN);
}

bool alert_is_urgent(const struct open_alert *alert)
{
	if (alert->packed)
		return alert->packed->is_urgent;
	struct alert_view view = alert_view_of(alert->document);

	return view.severity == SEVERITY_CRITICAL && view.state == ALERT_OPEN &&
	       !json_object_get(alert->document, "muted_until");
}

bool alert_has_notified(const struct open_alert *alert, const char *channel)
{
	const struct packed_alert *p = alert->packed;

	if (!p)
		return history_has_notified(alert->history, channel);
	for (size_t at = 0; at < p->notified_bytes; at += strlen(p->data + at) + 1)
		if (strcmp(p->data + at, channel) == 0)
			return true;
	return false;
}

/* ---- text */

static void list_notified(const json_t *history, struct buf *out)
{
	const json_t *one;
	size_t i;

	json_array_foreach (json_object_get(history, "recipients"), i, one) {
		const char *channel = member_text_or_empty(one, "channel");
		if (history_has_notified(history, channel))
			ensure(buf_add(out, channel, strlen(channel) + 1) == 0);
	}
}

static struct packed_alert *encode(const struct open_alert *alert)
{
	json_t *both = json_pack("[O, O]", alert->document, alert->history);
	char *text = wire_tree(both);
	struct gzip *gzip = gzip_new();
	struct buf data, small;

	gzip_add(gzip, text, strlen(text));
	gzip_end(gzip, &small);
	buf_init(&data, TEXT_MAX_BYTES);
	list_notified(alert->history, &data);
	ensure(buf_add(&data, small.data, small.size_bytes) == 0);
	struct packed_alert *p = mem_alloc(sizeof(*p) + data.size_bytes);
	p->state = alert_state_of(alert);
	p->is_urgent = alert_is_urgent(alert);
	p->names_people = strstr(text, "by\":\"") != NULL;
	p->notified_bytes = (uint32_t)(data.size_bytes - small.size_bytes);
	p->text_bytes = (uint32_t)small.size_bytes;
	memcpy(p->data, data.data, data.size_bytes);
	buf_clear(&data);
	buf_clear(&small);
	free(text);
	json_decref(both);
	return p;
}

/* Returns [document, history], a new reference. */
static json_t *decode(const struct packed_alert *p)
{
	struct buf text;

	buf_init(&text, TEXT_MAX_BYTES);
	ensure(gzip_unfold(p->data + p->notified_bytes, p->text_bytes, &text) == 0);
	json_t *both = json_loadb(text.data, text.size_bytes, JSON_ALLOW_NUL, NULL);
	ensure(both);
	buf_clear(&text);
	return both;
}

json_t *alert_peek(const struct open_alert *alert)
{
	if (!alert->packed)
		return json_incref(alert->document);
	json_t *both = decode(alert->packed), *document = json_incref(json_array_get(both, 0));

	json_decref(both);
	return document;
}

/* ---- which alerts are packed */

/* The holder of a document expects it to change with the alert. Only monitors have many alerts, and an alert without a history
 * is still being opened. */
bool alert_pack(struct alerts *a, struct open_alert *alert)
{
	if (!alert->history || alert->document->refcount > 1 ||
		alert_traits(alert->kind)->subject != SUBJECT_MONITOR)
		return false;
	struct packed_alert *packed = encode(alert);

	alert_packing_remove(a, alert);
	alert->packed = packed;
	return true;
}

static void note_use(struct alerts *a, struct open_alert *alert)
{
	DL_DELETE(a->unpacked, alert);
	DL_APPEND(a->unpacked, alert);
}

void alert_packing_add(struct alerts *a, struct open_alert *alert)
{
	bool packs = HASH_CNT(hh_id, a->ids) >= a->packing_from;

	for (int i = 0; packs && i < ATTEMPTS && a->n_unpacked >= UNPACKED_MAX; i++)
		if (!alert_pack(a, a->unpacked))
			note_use(a, a->unpacked);
	DL_APPEND(a->unpacked, alert);
	a->n_unpacked++;
}

void alert_packing_remove(struct alerts *a, struct open_alert *alert)
{
	if (!alert->packed) {
		DL_DELETE(a->unpacked, alert);
		a->n_unpacked--;
	}
	json_decref(alert->document);
	json_decref(alert->history);
	free(alert->packed);
	alert->document = alert->history = NULL;
	alert->packed = NULL;
}

struct open_alert *alert_unpack(struct alerts *a, struct open_alert *alert)
{
	if (!alert)
		return NULL;
	if (!alert->packed) {
		note_use(a, alert);
		return alert;
	}
	json_t *both = decode(alert->packed);

	alert->document = json_incref(json_array_get(both, 0));
	alert->history = json_incref(json_array_get(both, 1));
	json_decref(both);
	free(alert->packed);
	alert->packed = NULL;
	alert_packing_add(a, alert);
	return alert;
}
