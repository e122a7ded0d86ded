// SPDX-License-Identifier: MIT
/* Startup and shutdown. Loads the open and dismissed alerts and their histories from the store. */
#include "coordinator/alerts/internal.h"

#include "coordinator/alerts/shared_incidents.h"
#include "coordinator/alerts/stand_ins.h"
#include "coordinator/alerts/acknowledge.h"
#include "coordinator/alerts/episodes.h"
#include "coordinator/alerts/position.h"
#include "coordinator/explain/paths.h"
#include "coordinator/store/dismissed.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "quorate/monitor.h"

#include <stdlib.h>
#include <string.h>

struct open_alert *alert_load(struct alerts *a, const struct id *id, const json_t *document)
{
	struct alert doc;

	if (!alert_decode_unchanged(document, &doc))
		log_warning("alert.incomplete case=%s", log_quote(doc.case_id));
	if (doc.kind == ALERT_KIND_COUNT || !doc.case_id ||
		strlen(doc.case_id) != ALERT_CASE_SIZE - 1 || id_is_zero(alert_subject_id(&doc))) {
		log_error("alert.unreadable case=%s", log_quote(doc.case_id));
		alert_clear(&doc);
		return NULL;
	}
	json_t *paths = paths_correct(json_object_get(document, "paths"));

	if (paths)
		(void)json_block_take(&doc.paths, paths);
	doc.id = *id;
	if (doc.severity == SEVERITY_NONE)
		doc.severity = SEVERITY_WARNING;
	if (doc.opened_wall_ms == UNSET)
		doc.opened_wall_ms = clock_wall_ms();
	return alert_add_open(a, alert_subject_id(&doc), &doc);
}

static void load_open(void *a, const struct id *id, const json_t *document)
{
	(void)alert_load(a, id, document);
}

static void load_dismissed(void *a, const struct id *id, const json_t *document)
{
	struct open_alert *alert = alert_load(a, id, document);

	if (!alert)
		return;
	alert_dismiss(a, alert);
	alert->kept = true;
}

static void strip_dismissal_marker(void *batch, const struct id *id, const json_t *document)
{
	if (json_object_size(document) > 0)
		alert_put_dismissal(batch, id);
}

/*
 * Releases up to 0.2 stored a copy of the alert in its dismissal marker. This removes the copies.
 */
static int strip_dismissal_markers(struct store *store)
{
	struct store_batch *b = store_batch_new(store);
	int result = store_each(store, STORE_DISMISSED, strip_dismissal_marker, b);

	if (result == 0 && !store_batch_is_empty(b))
		store_submit(store, b, STORE_EVENTUALLY, NULL, NULL);
	else
		store_batch_free(b);
	return result;
}

struct history_loader {
	struct alerts *alerts;
	/*
	 * A batch that deletes histories without an alert. An earlier release leaves these when it
	 * closes an alert.
	 */
	struct store_batch *orphans;
};

static bool may_have_worsened(const struct alert *doc)
{
	if (doc->opening.reason.unconfirmed)
		return true;
	return doc->severity == SEVERITY_CRITICAL &&
	       (doc->kind != ALERT_DOWN || doc->opening.kind == ALERT_REGIONAL);
}

static void load_history(void *arg, const struct id *id, const json_t *document)
{
	const struct history_loader *l = arg;
	struct open_alert *alert;

	HASH_FIND(hh_id, l->alerts->ids, id, sizeof(*id), alert);
	if (!alert) {
		store_remove(l->orphans, STORE_NOTIFIED, id);
		return;
	}
	alert->history = history_decode(document);
	shared_incidents_recount(l->alerts, alert);
	alert->ended_wall_ms = json_integer_value(json_object_get(document, "ended_wall_ms"));
	alert->got_worse = alert->is_worse_than_relapse =
		json_is_true(json_object_get(document, "graver"));
	/*
	 * The history records that an update was withheld, as during a mute, but not what has
	 * changed. If the alert may have become worse, assume that it has.
	 */
	if (alert->history->withheld && may_have_worsened(&alert->doc))
		alert->got_worse = true;
}

/* The dismissed alerts are loaded first, since they pass through the table of the open ones. */
static bool load_all(struct alerts *a)
{
	struct history_loader l = {a, store_batch_new(a->store)};
	bool loaded = store_each_dismissed_alert(a->store, load_dismissed, a) == 0 &&
		      strip_dismissal_markers(a->store) == 0 &&
		      store_each_open_alert(a->store, load_open, a) == 0 &&
		      store_each(a->store, STORE_NOTIFIED, load_history, &l) == 0;

	if (loaded && !store_batch_is_empty(l.orphans))
		store_submit(a->store, l.orphans, STORE_EVENTUALLY, NULL, NULL);
	else
		store_batch_free(l.orphans);
	return loaded;
}

struct alerts *alerts_new(struct store *store, struct notify *notify, const char *url)
{
	struct alerts *a = mem_alloc(sizeof(*a));
	int64_t last_sequence = store_last_sequence(store);

	a->store = store;
	a->notify = notify;
	a->url = mem_strdup(url);
	a->started_at_ms = clock_now_ms();
	alerts_set_delays(a, REGIONAL_DELAY_DEFAULT_MS, 0);
	a->positions = json_object();
	position_advance(a, NULL, last_sequence);
	if (last_sequence == -1 || !load_all(a)) {
		alerts_free(a);
		return NULL;
	}
	return a;
}

void alerts_free(struct alerts *a)
{
	struct open_alert *alert, *next;

	acknowledge_cancel_all(a);
	episodes_clear(a);
	HASH_ITER (hh, a->open, alert, next)
		alert_free_open(a, alert);
	HASH_ITER (hh, a->dismissed, alert, next)
		alert_free_open(a, alert);
	stand_ins_clear(a);
	alerts_plan_cleanup(a);
	alerts_publish_cleanup(a);
	json_decref(a->positions);
	free(a->url);
	free(a);
}
