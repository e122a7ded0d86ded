// SPDX-License-Identifier: MIT
/*
 * Decides for each trigger whether an action of Zabbix notifies anybody of it. The answer is "no"
 * only if it holds whatever the unknown conditions give. The working hours of media, and the
 * permissions of users, are not examined, since they can only prevent a notification.
 */
#include "cli/import/zabbix_internal.h"

#include "proto/base/member.h"
#include "proto/base/text.h"

#include <string.h>

#define ALL_SEVERITIES    0x3f /* a bit for each, as in the media of a user */
#define FORMULA_DEPTH_MAX 32
#define SOURCE_TRIGGERS   0

enum filter_type { AND_BETWEEN_TYPES, ALL_CONDITIONS, ANY_CONDITION, FORMULA };
enum operation_type { SEND_MESSAGE = 0, NOTIFY_INVOLVED = 11 };

/* ---- recipients: each function returns the severities of which somebody is notified */

static int64_t severities_of_user(const json_t *user, const char *media_type)
{
	const json_t *media = json_object_get(user, "medias"), *one;
	int64_t severities = media ? 0 : ALL_SEVERITIES;
	size_t i;

	json_array_foreach (media, i, one)
		if (zabbix_integer(one, "active") == 0 && /* 0 means enabled */
			(text_same(media_type, "0") ||
				text_same(media_type, member_text(one, "mediatypeid"))))
			severities |= zabbix_integer(one, "severity");
	return severities;
}

static bool is_recipient(const json_t *user, const json_t *operation)
{
	const json_t *group;
	size_t i;

	json_array_foreach (json_object_get(user, "usrgrps"), i, group)
		if (item_with(json_object_get(operation, "opmessage_grp"), "usrgrpid",
			    member_text_or_empty(group, "usrgrpid")))
			return true;
	return item_with(json_object_get(operation, "opmessage_usr"), "userid",
		       member_text_or_empty(user, "userid")) != NULL;
}

static int64_t severities_of_operation(const json_t *operation, const json_t *users)
{
	int64_t type = zabbix_integer(operation, "operationtype"), severities = 0;
	const json_t *user;
	size_t i;

	if (type == NOTIFY_INVOLVED)
		return 0;
	/* A script may page somebody. */
	if (type != SEND_MESSAGE || json_array_size(users) == 0)
		return ALL_SEVERITIES;
	json_array_foreach (users, i, user)
		if (is_recipient(user, operation))
			severities |= severities_of_user(
				user, value_text(operation, "opmessage.mediatypeid", "0"));
	return severities;
}

static int64_t severities_of_action(const json_t *action, const json_t *users)
{
	static const char *const lists[] = {"operations", "recovery_operations"};
	int64_t severities = json_object_get(action, "operations") ? 0 : ALL_SEVERITIES;
	const json_t *operation;
	size_t i;

	for (size_t k = 0; k < ARRAY_LEN(lists); k++)
		json_array_foreach (json_object_get(action, lists[k]), i, operation)
			severities |= severities_of_operation(operation, users);
	return severities;
}

/* ---- filters */

struct evaluation {
	const json_t *index, *trigger, *conditions;
	const char *at; /* the rest of the formula */
	bool is_invalid;
};

static bool accept_token(struct evaluation *e, const char *token)
{
	e->at += strspn(e->at, " \t\r\n");
	bool is_next = strncmp(e->at, token, strlen(token)) == 0;

	e->at += is_next ? strlen(token) : 0;
	return is_next;
}

/* Reads the name of a condition, such as "A". */
static enum zabbix_truth evaluate_name(struct evaluation *e)
{
	size_t n = strspn(e->at, "ABCDEFGHIJKLMNOPQRSTUVWXYZ"), i;
	const char *name = e->at;
	const json_t *one;

	e->at += n;
	json_array_foreach (e->conditions, i, one) {
		const char *id = member_text_or_empty(one, "formulaid");

		if (n > 0 && strlen(id) == n && strncmp(id, name, n) == 0)
			return zabbix_event_meets(e->index, e->trigger, one);
	}
	e->is_invalid = true;
	return ZABBIX_MAYBE;
}

static enum zabbix_truth evaluate_formula(struct evaluation *e, int depth);

static enum zabbix_truth evaluate_operand(struct evaluation *e, int depth)
{
	if ((e->is_invalid |= depth > FORMULA_DEPTH_MAX))
		return ZABBIX_MAYBE;
	if (accept_token(e, "not"))
		return zabbix_not(evaluate_operand(e, depth + 1));
	if (!accept_token(e, "("))
		return evaluate_name(e);
	enum zabbix_truth inner = evaluate_formula(e, depth + 1);

	e->is_invalid |= !accept_token(e, ")");
	return inner;
}

static enum zabbix_truth evaluate_formula(struct evaluation *e, int depth)
{
	enum zabbix_truth any = ZABBIX_NO;

	do {
		enum zabbix_truth all = evaluate_operand(e, depth);

		while (accept_token(e, "and"))
			all = zabbix_and(all, evaluate_operand(e, depth));
		any = zabbix_or(any, all);
	} while (accept_token(e, "or"));
	return any;
}

/* Whether a condition holds that has the type of LIKE; NULL: any type. */
static enum zabbix_truth meets_any(const struct evaluation *e, const json_t *like)
{
	enum zabbix_truth any = ZABBIX_NO;
	const json_t *one;
	size_t i;

	json_array_foreach (e->conditions, i, one)
		if (any != ZABBIX_YES && (!like || zabbix_integer(one, "conditiontype") ==
							   zabbix_integer(like, "conditiontype")))
			any = zabbix_or(any, zabbix_event_meets(e->index, e->trigger, one));
	return any;
}

/* With BY_TYPE, one condition of each type suffices. */
static enum zabbix_truth meets_all(const struct evaluation *e, bool by_type)
{
	enum zabbix_truth all = ZABBIX_YES;
	json_t *types = json_object(), *one;
	size_t i;

	json_array_foreach (e->conditions, i, one) {
		const char *type = member_text_or_empty(one, "conditiontype");

		if (!by_type)
			all = zabbix_and(all, zabbix_event_meets(e->index, e->trigger, one));
		else if (!json_object_get(types, type))
			all = zabbix_and(all, meets_any(e, one));
		json_object_set_new(types, type, json_null());
	}
	json_decref(types);
	return all;
}

static enum zabbix_truth passes_filter(
	const json_t *index, const json_t *trigger, const json_t *filter)
{
	struct evaluation e = {index, trigger, json_object_get(filter, "conditions"),
		member_text_or_empty(filter, "formula"), false};
	int64_t type = zabbix_integer(filter, "evaltype");

	if (type > FORMULA || !json_is_array(e.conditions))
		return ZABBIX_MAYBE;
	if (json_array_size(e.conditions) == 0)
		return ZABBIX_YES;
	if (type == ANY_CONDITION)
		return meets_any(&e, NULL);
	if (type != FORMULA)
		return meets_all(&e, type == AND_BETWEEN_TYPES);
	enum zabbix_truth result = evaluate_formula(&e, 0);

	return e.is_invalid || *e.at ? ZABBIX_MAYBE : result;
}

/* ---- actions */

/* The enabled actions that reach somebody: [{"action", "severities"}], a new reference. */
static json_t *working_actions(const json_t *responses)
{
	json_t *working = json_array(), *action;
	size_t i;

	json_array_foreach (json_object_get(responses, "actions"), i, action) {
		int64_t severities =
			severities_of_action(action, json_object_get(responses, "users"));

		if (!zabbix_is_disabled(action) && severities != 0)
			json_array_append_new(
				working, json_pack("{s:O, s:I}", "action", action, "severities",
						 (json_int_t)severities));
	}
	return working;
}

static enum zabbix_truth is_notified(
	const json_t *index, const json_t *actions, const json_t *trigger)
{
	enum zabbix_truth any = json_array_size(actions) > 0 ? ZABBIX_NO : ZABBIX_MAYBE;
	const json_t *one;
	size_t i;

	json_array_foreach (actions, i, one) {
		const json_t *action = json_object_get(one, "action");

		/* Any problem may change the status of a service, whose action then notifies. */
		if (zabbix_integer(action, "eventsource") != SOURCE_TRIGGERS)
			any = zabbix_or(any, ZABBIX_MAYBE);
		else if (member_int(one, "severities") >> zabbix_severity(trigger) & 1)
			any = zabbix_or(any,
				passes_filter(index, trigger, json_object_get(action, "filter")));
	}
	return any;
}

bool zabbix_judge_triggers(const json_t *responses)
{
	static const char *const lists[] = {"triggers", "host_triggers"};
	json_t *index = zabbix_event_index(responses), *actions = working_actions(responses),
	       *trigger;
	bool has_actions = json_array_size(actions) > 0;
	size_t i;

	for (size_t k = 0; k < ARRAY_LEN(lists); k++)
		json_array_foreach (json_object_get(responses, lists[k]), i, trigger)
			json_object_set_new(trigger, "notifies",
				json_integer(is_notified(index, actions, trigger)));
	json_decref(index);
	json_decref(actions);
	return has_actions;
}

enum zabbix_truth zabbix_notifies(const struct zabbix *z, const json_t *trigger)
{
	return z->has_actions ? (enum zabbix_truth)member_int(trigger, "notifies") : ZABBIX_MAYBE;
}
