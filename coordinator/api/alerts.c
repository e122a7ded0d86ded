// SPDX-License-Identifier: MIT
/*
 * Lists alerts, newest first. Open ones come from memory, which is right even while the store is
 * broken; closed ones and "any" come from the store, and only when it has every change.
 */
#include "coordinator/api/hidden_keys.h"
#include "coordinator/explain/alert_story.h"
#include "coordinator/api/handlers.h"
#include "coordinator/api/person_names.h"
#include "coordinator/explain/audience.h"
#include "coordinator/explain/seat_words.h"
#include "coordinator/explain/paths.h"
#include "coordinator/registry/receivers/customer_routes.h"
#include "coordinator/verdicts/verdicts.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <ctype.h>
#include <string.h>

enum { WANT_OPEN, WANT_CLOSED, WANT_ANY };
const char *const alert_choice_names[] = {"open", "closed", "any", NULL};

/*
 * Reads the monitor to filter by. The id may be unknown here, since alerts of removed monitors are
 * still stored. Returns false after answering with an error.
 */
static bool monitor_filter(struct api_request *r, char id[ID_TEXT_SIZE], const char **out)
{
	const char *text = api_query(r, "monitor");
	struct registered *found;
	char several[256], why[384];
	struct id parsed;

	*out = NULL;
	if (!text)
		return true;
	*out = id;
	found = api_find_monitor(r, text);
	if (found)
		id_format(&found->m.id, id);
	else if (id_parse(text, &parsed) == 0)
		id_format(&parsed, id);
	else {
		int n = scope_is_wide(caller_scope(r))
				? registry_namesakes(r->coordinator->registry, caller_scope(r),
					  text, several, sizeof(several))
				: 0;
		snprintf(why, sizeof(why), "query parameter monitor: %s%s",
			n > 1 ? "several monitors have this name; specify one of: "
			      : "there is no monitor with this name or external_id",
			n > 1 ? several : "");
		api_problem(r, 400, "bad-query", why, NULL);
		return false;
	}
	return true;
}

static bool alert_is_of(const json_t *alert, const char *scope)
{
	return registry_owns(scope, json_string_value(json_object_get(alert, "organization")));
}

/*
 * Corrects what older versions stored: their words about paths, and the null that 0.1.0 had in
 * place of an empty list of votes.
 */
static json_t *for_provider(const json_t *alert)
{
	json_t *paths = paths_correct(json_object_get(alert, "paths")), *out;
	bool lacks_votes = json_is_null(json_object_get(alert, "votes"));

	if (!lacks_votes && !paths)
		return json_incref((json_t *)(uintptr_t)alert);
	out = json_copy((json_t *)(uintptr_t)alert);
	if (lacks_votes)
		json_object_set_new(out, "votes", json_array());
	if (paths)
		json_object_set_new(out, "paths", paths);
	return out;
}

json_t *alert_for_caller(const struct api_request *r, const json_t *alert)
{
	if (!alert_is_of(alert, caller_scope(r)))
		return NULL;
	return api_about_alerts(
		r, caller_scope(r) ? audience_own_alert(alert) : for_provider(alert));
}

/* Takes ownership of ALERT, which is as its reader may see it, and adds the wording for people. */
static json_t *worded(json_t *alert, bool japanese)
{
	alert = seat_words_display(alert, japanese ? NOTIFICATION_JAPANESE : NOTIFICATION_ENGLISH);
	return japanese ? json_convert(alert, audience_japanese) : alert;
}

/* A page takes too long for one turn of the loop, so each step writes one alert. */
struct page {
	struct listing listing;
	json_t *found; /* documents from the store, or ids of open alerts */
	size_t next, limit;
	bool japanese;
};

static void clear_page(struct listing *l)
{
	json_decref(((struct page *)l)->found);
}

/* An open alert may have closed since the page began. Customers do not see alerts about shared probes. */
static bool next_alert(struct listing *l)
{
	struct page *p = (struct page *)l;
	json_t *found = json_array_get(p->found, p->next++);

	if (!found)
		return false;
	const char *id = json_string_value(found);
	json_t *alert = id ? alert_find_open(l->r->coordinator->alerts, id) : json_incref(found);
	json_t *seen = !alert ? NULL : l->scope ? audience_own_alert(alert) : for_provider(alert);

	json_decref(alert);
	if ((seen = person_names_of_alert(l->r, api_about_alerts(l->r, seen))))
		json_array_append_new(l->items, worded(seen, p->japanese));
	if (p->next == p->limit && json_array_size(p->found) > p->limit)
		snprintf(l->cursor, sizeof(l->cursor), "%s",
			id ? id : member_text_or_empty(found, "id"));
	return p->next < p->limit;
}

/* Takes FOUND, and responds with at most LIMIT of its alerts. If it has one more, the cursor is the id of the last one. */
static void reply_page(struct api_request *r, json_t *found, int limit)
{
	struct page *p = mem_alloc(sizeof(*p));
	int language; /* it was validated before */

	p->found = found;
	p->limit = (size_t)limit;
	p->japanese = query_enum(r, "lang", language_names, &language) && language == 1;
	p->listing.clear = clear_page;
	listing_start(&p->listing, r, next_alert);
}

static void refuse_incomplete(struct api_request *r)
{
	api_refuse(r, 503, "store",
		"the store is unavailable, so alerts may be missing in it; open alerts are served from memory: "
		"use ?state=open, or 'quorate alert list --state open'");
}

static void list_cb(void *arg, enum store_error error, const json_t *list)
{
	struct api_request *r = arg;

	if (error == STORE_FAILED || !list)
		refuse_incomplete(r);
	else
		reply_page(r, json_incref((json_t *)(uintptr_t)list), (int)(intptr_t)r->context);
}

/* Reads the digest to filter by. Returns false after answering with an error. */
static bool digest_filter(struct api_request *r, struct id *out)
{
	const char *text = api_query(r, "digest");

	if (!text || id_parse(text, out) == 0)
		return true;
	api_refuse(r, 400, "bad-query",
		"query parameter digest: not accepted; accepted: the id in the link of a digest");
	return false;
}

static void stored_cb(void *arg, enum store_error error);

/* STORED: all changes that were made before the request are committed. A store that cannot commit can often still be read. */
static void list_alerts(struct api_request *r, bool stored)
{
	struct alert_filter f = {0};
	char monitor_id[ID_TEXT_SIZE];
	int want, kind, language;
	int64_t limit;

	if (!query_enum(r, "state", alert_choice_names, &want) ||
		!query_enum(r, "kind", alert_kind_names, &kind) ||
		!query_enum(r, "lang", language_names, &language) ||
		!query_int(r, "limit", 1, PAGE_MAX, PAGE_DEFAULT, &limit) ||
		!query_cursor(r, &f.before) || !monitor_filter(r, monitor_id, &f.monitor_id) ||
		!digest_filter(r, &f.bundle))
		return;
	f.kind = kind >= 0 ? alert_kind_names[kind] : NULL;
	f.scope = caller_scope(r);
	f.limit = (int)limit + 1; /* one more than asked for tells whether there is a next page */
	if (want == WANT_OPEN && id_is_zero(&f.bundle)) {
		reply_page(r, alerts_open_ids(r->coordinator->alerts, &f), (int)limit);
		return;
	}
	if (!stored) {
		when_stored(r, stored_cb);
		return;
	}
	f.state = want == WANT_CLOSED ? 0 : want == WANT_OPEN ? 1 : -1;
	r->context = (void *)(intptr_t)limit;
	store_query_alerts(r->coordinator->store, &f, list_cb, r);
}

static void stored_cb(void *arg, enum store_error error)
{
	if (error == STORE_OK)
		list_alerts(arg, true);
	else
		refuse_incomplete(arg);
}

static void handle_alerts_list(struct api_request *r)
{
	list_alerts(r, false);
}

/* ---- one, by id or case */

json_t *alert_find_open(struct alerts *alerts, const char *text)
{
	json_t *found = alerts_find(alerts, text);

	if (found && alert_view_of(found).state != ALERT_CLOSED)
		return found;
	json_decref(found);
	return NULL;
}

/* How to show the alert that was asked for; packed into the request's context. */
enum { SHOW_CUSTOMER = 1, SHOW_JAPANESE = 2, SHOW_STORY = 4, SHOW_OWN = 8 };

static json_t *shown(const struct api_request *r, const json_t *alert, int how)
{
	json_t *out = how & SHOW_OWN        ? audience_own_alert(alert)
		      : how & SHOW_CUSTOMER ? audience_alert(alert)
					    : for_provider(alert);

	out = worded(api_about_alerts(r, out), how & SHOW_JAPANESE);
	return how & SHOW_STORY ? json_convert(out, alert_story) : out;
}

/* For a customer, alerts about shared probes do not exist. */
static void one_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct api_request *r = arg;
	const json_t *alert = alert_found(r, list);
	json_t *out = alert ? shown(r, alert, (int)(intptr_t)r->context) : NULL;

	/* A key of `default` and some customers has their view, but acts for the provider. */
	if (out && caller_scope(r) && !scope_is_customers(caller_scope(r)) &&
		!((intptr_t)r->context & SHOW_STORY))
		json_object_set(
			out, "seen_by_customer", json_object_get(alert, "seen_by_customer"));
	if (out)
		api_reply_json(r, 200, person_names_of_alert(r, out));
	else if (alert)
		reply_not_found(r, "alert");
}

static void handle_alert(struct api_request *r)
{
	int how = r->variant;
	struct api_view view;

	if (!query_view(r, &view))
		return;
	how |= (view.customer ? SHOW_CUSTOMER : 0) | (view.japanese ? SHOW_JAPANESE : 0);
	how |= caller_scope(r) ? SHOW_OWN : 0;
	r->context = (void *)(intptr_t)how;
	alert_fetch(r, one_cb);
}

void alert_query(struct api_request *r, store_list_fn fn)
{
	char text[NAME_MAX_BYTES] = "";
	struct id id;

	if (strlen(r->params[0]) >= sizeof(text)) {
		reply_not_found(r, "alert");
		return;
	}
	/* Ids are stored in lower case and case ids in upper case; people type either. */
	if (id_parse(r->params[0], &id) == 0)
		id_format(&id, text);
	else
		for (size_t i = 0; r->params[0][i]; i++)
			text[i] = (char)toupper((unsigned char)r->params[0][i]);
	store_query_alert(r->coordinator->store, text, fn, r);
}

void alert_fetch(struct api_request *r, store_list_fn fn)
{
	json_t *open = json_pack("[o*]", alert_find_open(r->coordinator->alerts, r->params[0]));

	if (json_array_size(open) > 0) {
		verdicts_update_diagnosis(r->coordinator->verdicts, json_array_get(open, 0));
		fn(r, STORE_OK, open);
	} else {
		alert_query(r, fn);
	}
	json_decref(open);
}

const json_t *alert_found(struct api_request *r, const json_t *list)
{
	const json_t *alert = json_array_get(list, 0);

	if (alert && alert_is_of(alert, caller_scope(r)))
		return alert;
	if (list && r->coordinator->store_problem[STORE_PART_STATE])
		refuse_incomplete(r); /* it may have opened and closed since the last commit */
	else if (require_rows(r, list))
		reply_not_found(r, "alert");
	return NULL;
}

static const struct route routes[] = {
	{"GET", API_V1 "/alerts", "listAlerts", ROLE_VIEWER, handle_alerts_list,
		.by_organization = true, .query = "state kind monitor digest lang limit cursor",
		.gives = "[alert]", .statuses = "503", .summary = "Alerts, newest first."},
	{"GET", API_V1 "/alerts/{alert}", "getAlert", ROLE_VIEWER, handle_alert,
		.by_organization = true, .query = "audience lang", .gives = "alert",
		.statuses = "503",
		.summary = "One alert, by id or case; ?audience=customer leaves out probes, "
			   "people and other tenants."},
	{"GET", API_V1 "/alerts/{alert}/explain", "explainAlert", ROLE_VIEWER, handle_alert,
		.by_organization = true, .query = "audience lang", .variant = SHOW_STORY,
		.gives = "story", .statuses = "503",
		.summary =
			"Why an alert opened, what happened since and why it closed, from stored data."},
	{0},
};
const struct api_resource alerts_resource = {"alerts", routes};
