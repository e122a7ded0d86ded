// SPDX-License-Identifier: MIT
/*
 * User actions on alerts: acknowledge, comment, close manually, reopen, and request a channel's
 * action. Except for the last, a repeated command changes nothing and sends no notification.
 */
#include "coordinator/alerts/internal.h"

#include "coordinator/alerts/causes.h"
#include "coordinator/alerts/episodes.h"
#include "coordinator/alerts/former_alerts.h"
#include "coordinator/alerts/people.h"
#include "coordinator/alerts/provider.h"
#include "coordinator/alerts/shared_incidents.h"
#include "coordinator/registry/shown.h"
#include "proto/alert_closing.h"
#include "proto/base/clock.h"
#include "proto/base/i18n.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/monitor.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* ---- lookup. People type case ids, so these are case-insensitive. */

static struct open_alert *find_by_case(const struct alerts *a, const char *text)
{
	char case_id[ALERT_CASE_SIZE] = "";
	struct open_alert *alert;

	if (strlen(text) != ALERT_CASE_SIZE - 1)
		return NULL;
	for (int i = 0; i < ALERT_CASE_SIZE - 1; i++)
		case_id[i] = (char)toupper((unsigned char)text[i]);
	HASH_FIND(hh_case, a->cases, case_id, ALERT_CASE_SIZE - 1, alert);
	return alert;
}

struct open_alert *alert_find_by_id_or_case(const struct alerts *a, const char *text)
{
	struct open_alert *alert = find_by_case(a, text);
	struct id id;

	if (!alert && id_parse(text, &id) == 0)
		HASH_FIND(hh_id, a->ids, &id, sizeof(id), alert);
	return alert;
}

const struct alert *alerts_get(const struct alerts *a, const char *id_or_case)
{
	const struct open_alert *alert = alert_find_by_id_or_case(a, id_or_case);

	return alert ? &alert->doc : NULL;
}

json_t *alerts_find(const struct alerts *a, const char *id_or_case)
{
	const struct alert *doc = alerts_get(a, id_or_case);

	return doc ? alert_encode(doc) : NULL;
}

struct open_alert *alert_find_current(const struct alerts *a, const char *id_or_case)
{
	struct open_alert *alert = alert_find_by_id_or_case(a, id_or_case);

	return alert ? alert : former_alerts_find_holder(a, id_or_case);
}

bool alerts_resolve_to_same(const struct alerts *a, const char *x, const char *y)
{
	const struct open_alert *alert = alert_find_current(a, x);

	return alert && alert == alert_find_current(a, y);
}

static json_t *encode_for_viewer(const struct alert *doc, bool customer)
{
	const struct alert view = customer ? *doc : provider_view(doc);

	return alert_encode(&view);
}

json_t *alerts_find_current(const struct alerts *a, const char *id_or_case, bool customer)
{
	const struct open_alert *alert = alert_find_current(a, id_or_case);
	struct alert last;

	if (!alert || alert->doc.case_id)
		return alert ? encode_for_viewer(&alert->doc, customer) : NULL;
	episodes_stub_document(a, alert, &last);
	json_t *document = encode_for_viewer(&last, customer);
	alert_clear(&last);
	return document;
}

const char *alerts_dismissed_case(
	const struct alerts *a, enum alert_kind kind, const struct id *subject)
{
	const struct open_alert *alert = alert_find(a->dismissed, kind, subject);

	return alert ? alert->doc.case_id : NULL;
}

/* ---- parts of the document */

/* BY is NULL to clear ACTION. */
static void set_action(struct alert_action *action, const char *by)
{
	action->wall_ms = by ? clock_wall_ms() : UNSET;
	mem_set(&action->by, by);
}

/*
 * Appends ACTION to the alert's past actions before it is replaced. A full list drops its oldest
 * entry.
 */
static void archive_action(struct alert *doc, const char *what, const struct alert_action *action)
{
	struct list *list = &doc->past_actions;
	struct alert_past_action *past = list->item;

	if (action->wall_ms == UNSET || !action->by)
		return;
	if (list->n == PAST_ACTS_MAX) {
		free(past->what);
		free(past->action.by);
		json_block_set(&past->others, NULL);
		memmove(past, past + 1, --list->n * sizeof(*past));
	}
	list->item = past = mem_resize(past, list->n + 1, sizeof(*past));
	past[list->n++] = (struct alert_past_action){
		.what = mem_strdup(what), .action = {action->wall_ms, mem_strdup(action->by)}};
}

void alert_set_acknowledged(
	struct alerts *a, struct open_alert *alert, const char *by, bool by_customer)
{
	if (alert_awaits_provider(&alert->doc)) {
		archive_action(&alert->doc, "acknowledged", &alert->doc.acknowledged);
		alert->history->state = ALERT_OPEN; /* so the planner sees a new acknowledgement */
	}
	alert->doc.seen_by_customer = by_customer && provider_needs_own_ack(a, alert);
	alert->doc.state = ALERT_ACKNOWLEDGED;
	set_action(&alert->doc.acknowledged, by);
}

void alert_lapse_acknowledgement(struct open_alert *alert)
{
	alert_log(alert, "alert.unacknowledged", NULL, NULL);
	archive_action(&alert->doc, "acknowledged", &alert->doc.acknowledged);
	alert->doc.state = ALERT_OPEN;
	set_action(&alert->doc.acknowledged, NULL);
}

void alert_restore_acknowledgement(struct open_alert *alert)
{
	struct alert *doc = &alert->doc;
	struct list *list = &doc->past_actions;

	doc->state = ALERT_ACKNOWLEDGED;
	if (list->n > 0) {
		struct alert_past_action *last = (struct alert_past_action *)list->item + --list->n;
		doc->acknowledged = last->action;
		free(last->what);
		json_block_set(&last->others, NULL);
	}
	alert_log(alert, "alert.reacknowledged", NULL, doc->acknowledged.by);
}

/* ---- comments */

/*
 * Whether the newest comment has the same text by the same person, which means that a command was
 * repeated.
 */
static bool is_repeated_comment(const struct alert *doc, const struct alert_act *act)
{
	const struct alert_comment *comments = doc->comments.item;
	size_t n = doc->comments.n;

	return n > 0 && text_same(comments[n - 1].action.by, act->by) &&
	       text_same(comments[n - 1].text, act->comment);
}

static void add_comment(struct alert *doc, const struct alert_act *act)
{
	struct list *list = &doc->comments;
	struct alert_comment *comments = mem_resize(list->item, list->n + 1, sizeof(*comments));

	comments[list->n++] = (struct alert_comment){
		.action = {clock_wall_ms(), mem_strdup(act->by)}, .text = mem_strdup(act->comment)};
	list->item = comments;
}

/* ---- the actions. The functions that apply one return the type of its event. */

/* Whether VERB would change the state of ALERT. */
static bool has_effect(const struct open_alert *alert, enum alert_verb verb, bool by_customer)
{
	switch (verb) {
	case VERB_ACKNOWLEDGE:
		return alert_state_for(&alert->doc, by_customer) != ALERT_ACKNOWLEDGED;
	case VERB_CLOSE:
		return !alert->dismissed;
	case VERB_REOPEN:
		return alert->dismissed || alert->doc.state == ALERT_ACKNOWLEDGED;
	default:
		return verb == VERB_REQUEST_ACTION;
	}
}

static enum event_type close_manually(
	struct alerts *a, struct open_alert *alert, const struct alert_act *act)
{
	alert->doc.state = ALERT_CLOSED;
	set_action(&alert->doc.closed, act->by);
	mem_set(&alert->doc.closed_because, CLOSED_BY_HAND);
	alert_force_closings(a, alert);
	if (act->by_customer)
		provider_force_closings(a, alert);
	alert_dismiss(a, alert);
	return EVENT_CLOSED;
}

/*
 * Undoes a manual close, or else an acknowledgement. The former is reported as EVENT_OPENED,
 * because some receivers understand only "opened" and "closed".
 */
static enum event_type reopen(
	struct alerts *a, struct open_alert *alert, const struct alert_act *act)
{
	bool dismissed = alert->dismissed;

	causes_remove_covers(a, alert); /* nobody is handling its cause any more */
	archive_action(&alert->doc, "acknowledged", &alert->doc.acknowledged);
	archive_action(&alert->doc, "closed", &alert->doc.closed);
	archive_action(&alert->doc, "reopened", &alert->doc.reopened);
	if (dismissed) {
		alert_undismiss(a, alert);
		set_action(&alert->doc.closed, NULL);
		mem_set(&alert->doc.closed_because, NULL);
	}
	alert->doc.state = ALERT_OPEN;
	set_action(&alert->doc.acknowledged, NULL);
	set_action(&alert->doc.reopened, act->by);
	alert->doc.seen_by_customer = false;
	return dismissed ? EVENT_OPENED : EVENT_CHANGED;
}

static enum event_type apply_verb(
	struct alerts *a, struct open_alert *alert, const struct alert_act *act)
{
	switch (act->verb) {
	case VERB_ACKNOWLEDGE:
		alert_set_acknowledged(a, alert, act->by, act->by_customer);
		return EVENT_ACKNOWLEDGED;
	case VERB_REQUEST_ACTION:
		set_action(&alert->doc.action_requested, act->by);
		return EVENT_ACTION;
	case VERB_CLOSE:
		return close_manually(a, alert, act);
	case VERB_REOPEN:
		return reopen(a, alert, act);
	default:
		return EVENT_UNKNOWN;
	}
}

static bool is_rejected(struct alerts *a, const struct open_alert *alert,
	const struct alert_act *act, bool commented, char why[ALERT_WHY_SIZE])
{
	if (act->verb == VERB_ACKNOWLEDGE && alert->dismissed) {
		tr_format(why, ALERT_WHY_SIZE,
			"alert %s was closed manually by %.128s; reopen it first",
			alert->doc.case_id, alert->doc.closed.by);
		return true;
	}
	if (act->verb == VERB_REOPEN && act->by_customer &&
		alert_state_for(&alert->doc, false) == ALERT_ACKNOWLEDGED &&
		provider_needs_own_ack(a, alert)) {
		tr_format(why, ALERT_WHY_SIZE,
			"alert %s was acknowledged by the provider; only the provider can undo that, unless its routes have shared_ack",
			alert->doc.case_id);
		return true;
	}
	if (commented && alert->doc.comments.n >= COMMENTS_MAX) {
		tr_format(why, ALERT_WHY_SIZE,
			"alert %s has reached the limit of %d comments; nothing was changed",
			alert->doc.case_id, COMMENTS_MAX);
		return true;
	}
	return false;
}

/*
 * Like alert_find_by_id_or_case(), but finds nothing to reopen if the monitor is paused. The
 * dismissed alert of a job survives a pause, and a paused monitor must have no open alert.
 */
static struct open_alert *find_for_verb(
	const struct alerts *a, const char *id_or_case, enum alert_verb verb)
{
	struct open_alert *alert = alert_find_by_id_or_case(a, id_or_case);

	if (!alert || verb != VERB_REOPEN || !a->registry)
		return alert;
	const struct registered *entry = registry_monitor(a->registry, &alert->doc.monitor.id);
	return entry && !registry_is_checked(entry) ? NULL : alert;
}

bool alerts_can_apply_action(
	struct alerts *a, const char *id_or_case, enum alert_verb verb, bool by_customer)
{
	const struct open_alert *alert = find_for_verb(a, id_or_case, verb);
	bool commented = verb == VERB_COMMENT;
	char why[ALERT_WHY_SIZE];

	return alert && (commented || has_effect(alert, verb, by_customer)) &&
	       !is_rejected(a, alert, &(struct alert_act){.verb = verb, .by_customer = by_customer},
		       commented, why);
}

/*
 * Acknowledges the detached episode of STUB (episodes.h). The next alert of the episode stores the
 * acknowledgement, and notifies the recipients.
 */
static enum alert_outcome acknowledge_episode(
	struct alerts *a, struct open_alert *stub, const struct alert_act *act, json_t **document)
{
	struct alert last;

	if (has_effect(stub, act->verb, act->by_customer))
		alert_set_acknowledged(a, stub, act->by, act->by_customer);
	if (act->comment && !is_repeated_comment(&stub->doc, act) &&
		stub->doc.comments.n < COMMENTS_MAX)
		add_comment(&stub->doc, act);
	shared_incidents_recount(a, stub);
	episodes_stub_document(a, stub, &last);
	log_info("alert.episode_acknowledged case=%s by=%s", last.case_id, log_quote(act->by));
	last.state = ALERT_CLOSED;
	if (document)
		*document = alert_encode(&last);
	alert_clear(&last);
	return ALERT_SAME;
}

/*
 * If the partial outage of ALERT has become total, acknowledges the alert of the total outage too.
 * Both alerts are open then, and the person may be responding to the earlier page, which names
 * ALERT.
 */
static void acknowledge_total_outage(
	struct alerts *a, const struct open_alert *alert, const struct alert_act *act)
{
	if (!outage_is_partial_kind(alert->kind) || !alert->history || episodes_is_open(alert))
		return;
	struct open_alert *total = episodes_find_current_alert(
		a, alert->kind, &alert->subject, alert->history->episode.woken_wall_ms);
	if (!total || !total->doc.case_id || !has_effect(total, act->verb, act->by_customer))
		return;
	alert_log(total, event_type_names[EVENT_ACKNOWLEDGED], NULL, act->by);
	alert_commit(a, total, apply_verb(a, total, act), NULL, NULL);
}

static enum alert_outcome apply_action(struct alerts *a, struct open_alert *alert,
	const struct alert_act *act, json_t **document, char why[ALERT_WHY_SIZE],
	alert_done_fn done, void *arg)
{
	enum event_type type;
	bool commented;

	if (!alert->doc.case_id)
		return acknowledge_episode(a, alert, act, document);
	commented = act->comment && !is_repeated_comment(&alert->doc, act);
	if (is_rejected(a, alert, act, commented, why))
		return ALERT_REFUSED;
	if (act->verb == VERB_ACKNOWLEDGE)
		acknowledge_total_outage(a, alert, act);
	type = has_effect(alert, act->verb, act->by_customer) ? apply_verb(a, alert, act)
							      : EVENT_UNKNOWN;
	if (commented)
		add_comment(&alert->doc, act);
	if (type == EVENT_UNKNOWN && commented)
		type = EVENT_CHANGED;
	if (type != EVENT_UNKNOWN) {
		alert_log(alert, event_type_names[type], NULL, act->by);
		alert_commit(a, alert, type, done, arg);
	}
	if (document)
		*document = alert_encode(&alert->doc);
	return type != EVENT_UNKNOWN ? ALERT_ACTED : ALERT_SAME;
}

enum alert_outcome alerts_apply_action(struct alerts *a, const char *id_or_case,
	const struct alert_act *act, json_t **document, char why[ALERT_WHY_SIZE],
	alert_done_fn done, void *arg)
{
	struct open_alert *alert = act->verb == VERB_ACKNOWLEDGE
					   ? alert_find_current(a, id_or_case)
					   : find_for_verb(a, id_or_case, act->verb);

	if (!alert)
		return ALERT_UNKNOWN;
	/* A comment outlives the keys by which it could be redacted later. */
	const struct registered *entry =
		act->comment && a->registry ? registry_monitor(a->registry, &alert->subject) : NULL;
	char *hidden = entry ? shown_writing(a->registry, &entry->m, act->comment) : NULL;
	struct alert_act shown = *act;

	shown.comment = hidden ? hidden : act->comment;
	enum alert_outcome outcome = apply_action(a, alert, &shown, document, why, done, arg);

	free(hidden);
	return outcome;
}

/* ---- anonymizing a person */

static void rename_in_action(struct alert_action *action, const char *person, const char *somebody)
{
	if (action->by && strcmp(action->by, person) == 0)
		mem_set(&action->by, somebody);
}

void alert_rename_person(struct alert *doc, const char *person, const char *somebody)
{
	struct alert_action *latest[] = {
		&doc->acknowledged, &doc->closed, &doc->reopened, &doc->action_requested};
	struct alert_past_action *past = doc->past_actions.item;
	struct alert_comment *comments = doc->comments.item;

	for (size_t i = 0; i < ARRAY_LEN(latest); i++)
		rename_in_action(latest[i], person, somebody);
	for (size_t i = 0; i < doc->past_actions.n; i++)
		rename_in_action(&past[i].action, person, somebody);
	for (size_t i = 0; i < doc->comments.n; i++)
		rename_in_action(&comments[i].action, person, somebody);
}

void alerts_rename_person(struct alerts *a, const char *person, const char *somebody)
{
	causes_forget_person(a, person);
	episodes_rename_person(a, person, somebody);
	for (struct open_alert *alert = a->cases; alert; alert = alert->hh_case.next)
		alert_rename_person(&alert->doc, person, somebody);
}
