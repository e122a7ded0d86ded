// SPDX-License-Identifier: MIT
/*
 * What people do with alerts: acknowledge one, comment on it, close it by hand, reopen it. A
 * repeated command changes nothing and sends no message.
 */
#include "coordinator/alerts/internal.h"

#include "coordinator/explain/json.h"
#include "proto/base/clock.h"
#include "proto/base/i18n.h"
#include "proto/base/member.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

/* ---- finding: case ids in either case of letters, as people type them */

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

struct open_alert *alert_find_named(const struct alerts *a, const char *text)
{
	struct open_alert *alert = find_by_case(a, text);
	struct id id;

	if (!alert && id_parse(text, &id) == 0)
		HASH_FIND(hh_id, a->ids, &id, sizeof(id), alert);
	return alert;
}

json_t *alerts_find(const struct alerts *a, const char *id_or_case)
{
	const struct open_alert *alert = alert_find_named(a, id_or_case);

	if (!alert)
		return NULL;
	return alert->packed ? alert_peek(alert) : json_deep_copy(alert->document);
}

const char *alerts_hushed_case(
	const struct alerts *a, enum alert_kind kind, const struct id *subject)
{
	const struct open_alert *alert = alert_find(a->hushed, kind, subject);

	return alert ? alert->case_id : NULL;
}

/* ---- parts of the document */

static const char *text_in(const struct open_alert *alert, const char *name)
{
	return json_string_value(json_object_get(alert->document, name));
}

static void set_state(struct open_alert *alert, enum alert_state state)
{
	json_object_set_new(alert->document, "state", json_string(alert_state_names[state]));
}

/* Sets "acknowledged_at", "acknowledged_by" and the like. BY is NULL to clear them. */
static void set_act(struct open_alert *alert, const char *what, const char *by)
{
	char name[32];

	snprintf(name, sizeof(name), "%s_at", what);
	json_object_set_new(alert->document, name, by ? json_time(clock_wall_ms()) : json_null());
	snprintf(name, sizeof(name), "%s_by", what);
	json_object_set_new(alert->document, name, by ? json_string(by) : json_null());
}

/*
 * Keeps an act for the alert's story before the members that tell of it are used again. The oldest
 * ones go when there are too many.
 */
static void keep_act(struct open_alert *alert, const char *what)
{
	json_t *acts = json_object_get(alert->document, "past_acts");
	char at[32], by[32];

	snprintf(at, sizeof(at), "%s_at", what);
	snprintf(by, sizeof(by), "%s_by", what);
	if (!text_in(alert, at) || !text_in(alert, by))
		return;
	if (!acts) {
		acts = json_array();
		json_object_set_new(alert->document, "past_acts", acts);
	}
	if (json_array_size(acts) == PAST_ACTS_MAX)
		json_array_remove(acts, 0);
	json_array_append_new(acts, json_pack("{s:s, s:s, s:s}", "what", what, "at",
					    text_in(alert, at), "by", text_in(alert, by)));
}

void alert_lapse_acknowledgement(struct open_alert *alert)
{
	alert_log(alert, "alert.unacknowledged", NULL, NULL);
	keep_act(alert, "acknowledged");
	set_state(alert, ALERT_OPEN);
	set_act(alert, "acknowledged", NULL);
}

/* ---- comments */

static bool same_text(const json_t *object, const char *name, const char *text)
{
	const char *value = json_string_value(json_object_get(object, name));

	return value && strcmp(value, text) == 0;
}

/*
 * Whether the newest comment has the same text by the same person, which means that a command was
 * repeated.
 */
static bool is_repeated(const struct open_alert *alert, const struct alert_act *act)
{
	const json_t *comments = json_object_get(alert->document, "comments");
	size_t n = json_array_size(comments);
	const json_t *last = n ? json_array_get(comments, n - 1) : NULL;

	return last && same_text(last, "by", act->by) && same_text(last, "text", act->comment);
}

static void add_comment(struct open_alert *alert, const struct alert_act *act)
{
	json_t *comments = json_object_get(alert->document, "comments");

	if (!comments) {
		comments = json_array();
		json_object_set_new(alert->document, "comments", comments);
	}
	json_array_append_new(
		comments, json_pack("{s:o, s:s, s:s}", "at", json_time(clock_wall_ms()), "by",
				  act->by, "text", act->comment));
}

/* ---- the verbs. Each returns the event's type, EVENT_UNKNOWN when there is nothing to do. */

static enum event_type acknowledge(struct open_alert *alert, const struct alert_act *act)
{
	if (alert_state_of(alert) == ALERT_ACKNOWLEDGED)
		return EVENT_UNKNOWN;
	set_state(alert, ALERT_ACKNOWLEDGED);
	set_act(alert, "acknowledged", act->by);
	return EVENT_ACKNOWLEDGED;
}

static enum event_type close_by_hand(
	struct alerts *a, struct open_alert *alert, const struct alert_act *act)
{
	if (alert->hushed)
		return EVENT_UNKNOWN;
	set_state(alert, ALERT_CLOSED);
	set_act(alert, "closed", act->by);
	json_object_set_new(alert->document, "closed_because", json_string("closed by hand"));
	alert_hush(a, alert);
	return EVENT_CLOSED;
}

/*
 * Undoes a close by hand, or else an acknowledgement. The event of a reopened alert is of a type
 * that receivers which know "opened" and "closed" only understand, too.
 */
static enum event_type reopen(
	struct alerts *a, struct open_alert *alert, const struct alert_act *act)
{
	bool hushed = alert->hushed;

	if (!hushed && alert_state_of(alert) != ALERT_ACKNOWLEDGED)
		return EVENT_UNKNOWN;
	keep_act(alert, "acknowledged");
	keep_act(alert, "closed");
	keep_act(alert, "reopened");
	if (hushed) {
		alert_unhush(a, alert);
		set_act(alert, "closed", NULL);
		json_object_del(alert->document, "closed_because");
	}
	set_state(alert, ALERT_OPEN);
	set_act(alert, "acknowledged", NULL);
	set_act(alert, "reopened", act->by);
	return hushed ? EVENT_OPENED : EVENT_CHANGED;
}

static enum event_type carry_out(
	struct alerts *a, struct open_alert *alert, const struct alert_act *act)
{
	switch (act->verb) {
	case VERB_ACKNOWLEDGE:
		return acknowledge(alert, act);
	case VERB_REQUEST_ACTION:
		set_act(alert, "action_requested", act->by);
		return EVENT_ACTION;
	case VERB_CLOSE:
		return close_by_hand(a, alert, act);
	case VERB_REOPEN:
		return reopen(a, alert, act);
	default:
		return EVENT_UNKNOWN;
	}
}

static bool is_refused(const struct open_alert *alert, const struct alert_act *act, bool commented,
	char why[ALERT_WHY_SIZE])
{
	if (act->verb == VERB_ACKNOWLEDGE && alert->hushed) {
		tr_format(why, ALERT_WHY_SIZE,
			"alert %s was closed manually by %.128s; reopen it first", alert->case_id,
			text_in(alert, "closed_by"));
		return true;
	}
	if (commented &&
		json_array_size(json_object_get(alert->document, "comments")) >= COMMENTS_MAX) {
		tr_format(why, ALERT_WHY_SIZE,
			"alert %s has reached the limit of %d comments; nothing was changed",
			alert->case_id, COMMENTS_MAX);
		return true;
	}
	return false;
}

enum alert_outcome alerts_act(struct alerts *a, const char *id_or_case, const struct alert_act *act,
	json_t **document, char why[ALERT_WHY_SIZE], alert_done_fn done, void *arg)
{
	struct open_alert *alert = alert_unpack(a, alert_find_named(a, id_or_case));
	enum event_type type;
	bool commented;

	if (!alert)
		return ALERT_UNKNOWN;
	commented = act->comment && !is_repeated(alert, act);
	if (is_refused(alert, act, commented, why))
		return ALERT_REFUSED;
	type = carry_out(a, alert, act);
	if (commented)
		add_comment(alert, act);
	if (type == EVENT_UNKNOWN && commented)
		type = EVENT_CHANGED;
	if (type != EVENT_UNKNOWN) {
		alert_log(alert, event_type_names[type], NULL, act->by);
		alert_commit(a, alert, type, done, arg);
	}
	*document = json_deep_copy(alert->document);
	return type != EVENT_UNKNOWN ? ALERT_ACTED : ALERT_SAME;
}

/* ---- a person who wants to be forgotten */

/* The depth is bounded, since the documents are our own. */
static void rename_in(json_t *value, const char *person, const char *somebody)
{
	const char *name, *text;
	json_t *inner;
	size_t i;

	json_array_foreach (value, i, inner)
		rename_in(inner, person, somebody);
	json_object_foreach (value, name, inner) {
		size_t n = strlen(name);
		text = json_string_value(inner);
		if (text && n >= 2 && strcmp(name + n - 2, "by") == 0 && strcmp(text, person) == 0)
			json_string_set(inner, somebody);
		else
			rename_in(inner, person, somebody);
	}
}

void alerts_rename_person(struct alerts *a, const char *person, const char *somebody)
{
	for (struct open_alert *alert = a->cases; alert; alert = alert->hh_case.next)
		if (!alert->packed || alert->packed->names_people)
			rename_in(alert_unpack(a, alert)->document, person, somebody);
}
