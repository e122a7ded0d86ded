// SPDX-License-Identifier: MIT
/* The start and the end: open alerts, their histories and the marks of those closed by hand are read from the store. */
#include "coordinator/alerts/internal.h"

#include "coordinator/store/hushed.h"
#include "proto/alert_view.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

struct open_alert *alert_load(struct alerts *a, const struct id *id, const json_t *document)
{
	const char *case_id = member_text(document, "case"),
		   *subject_text = alert_text_of_subject(document, "id");
	enum alert_kind kind = alert_view_of(document).kind;
	struct id subject;

	if (kind == ALERT_KIND_COUNT || !case_id || strlen(case_id) != ALERT_CASE_SIZE - 1 ||
		!subject_text || id_parse(subject_text, &subject) == -1) {
		log_error("alert.unreadable case=%s", log_quote(case_id));
		return NULL;
	}
	return alert_add_open(a, kind, &subject, id, case_id, json_deep_copy(document));
}

struct loading {
	struct alerts *alerts;
	json_t *histories; /* by the id of the alert, until that is loaded */
};

/* An alert gets its history at once, since it cannot be packed without one. */
static struct open_alert *load(const struct loading *l, const struct id *id, const json_t *document)
{
	struct open_alert *alert = alert_load(l->alerts, id, document);
	char text[ID_TEXT_SIZE];

	if (alert) {
		alert->history = json_incref(json_object_get(l->histories, id_format(id, text)));
		json_object_del(l->histories, text);
	}
	return alert;
}

static void load_open(void *arg, const struct id *id, const json_t *document)
{
	(void)load(arg, id, document);
}

static void load_hushed(void *arg, const struct id *id, const json_t *document)
{
	const struct loading *l = arg;
	struct open_alert *alert = load(l, id, document);

	if (!alert)
		return;
	alert_hush(l->alerts, alert);
	alert->kept = true;
}

static void empty_hush_mark(void *batch, const struct id *id, const json_t *document)
{
	if (json_object_size(document) > 0)
		alert_put_hush_mark(batch, id);
}

/* Releases up to 0.2 stored a copy of the alert in its mark. */
static int empty_hush_marks(struct store *store)
{
	struct store_batch *b = store_batch_new(store);
	int result = store_each(store, STORE_HUSHED, empty_hush_mark, b);

	if (result == 0 && !store_batch_is_empty(b))
		store_submit(store, b, STORE_EVENTUALLY, NULL, NULL);
	else
		store_batch_free(b);
	return result;
}

static void load_history(void *arg, const struct id *id, const json_t *document)
{
	char text[ID_TEXT_SIZE];

	json_object_set_new(arg, id_format(id, text), json_deep_copy(document));
}

/* A history without an alert is left by an earlier release that has closed the alert. */
static void remove_histories(struct alerts *a, json_t *histories)
{
	struct store_batch *b = store_batch_new(a->store);
	const char *text;
	json_t *history;
	struct id id;

	json_object_foreach (histories, text, history)
		if (id_parse(text, &id) == 0)
			store_remove(b, STORE_NOTIFIED, &id);
	store_submit(a->store, b, STORE_EVENTUALLY, NULL, NULL);
}

/* The hushed alerts are loaded first, since they pass through the table of the open ones. */
static bool load_all(struct alerts *a)
{
	struct loading l = {.alerts = a, .histories = json_object()};
	bool loaded = store_each(a->store, STORE_NOTIFIED, load_history, l.histories) == 0 &&
		      store_each_hushed_alert(a->store, load_hushed, &l) == 0 &&
		      empty_hush_marks(a->store) == 0 &&
		      store_each_open_alert(a->store, load_open, &l) == 0;

	if (loaded && json_object_size(l.histories) > 0)
		remove_histories(a, l.histories);
	json_decref(l.histories);
	return loaded;
}

struct alerts *alerts_new(struct store *store, struct notify *notify, const char *url)
{
	struct alerts *a = mem_alloc(sizeof(*a));

	a->store = store;
	a->notify = notify;
	a->url = mem_strdup(url);
	a->started_at_ms = clock_now_ms();
	a->packing_from = PACKING_FROM;
	a->regional_delay_ms = REGIONAL_DELAY_DEFAULT_MS;
	if (!load_all(a)) {
		alerts_free(a);
		return NULL;
	}
	return a;
}

void alerts_free(struct alerts *a)
{
	struct open_alert *alert, *next;

	HASH_ITER (hh, a->open, alert, next)
		alert_free_open(a, alert);
	HASH_ITER (hh, a->hushed, alert, next)
		alert_free_open(a, alert);
	alerts_plan_end(a);
	alerts_publish_end(a);
	free(a->url);
	free(a);
}
