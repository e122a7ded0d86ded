// SPDX-License-Identifier: MIT
/*
 * The problem that a trigger of Zabbix would raise, and whether it meets a condition of an action.
 * This reads the responses of the API, because conditions name objects by their ids. A fact that
 * the responses lack makes a condition uncertain, and never false.
 */
#include "cli/import/zabbix_internal.h"

#include "proto/base/member.h"
#include "proto/base/text.h"

#include <ctype.h>
#include <string.h>

enum condition_type { BY_GROUP = 0, BY_HOST = 1, BY_SEVERITY = 4, BY_TAG = 25, BY_TAG_VALUE = 26 };
enum condition_operator {
	IS = 0,
	IS_NOT = 1,
	CONTAINS = 2,
	CONTAINS_NOT = 3,
	AT_LEAST = 5,
	AT_MOST = 6
};

json_t *zabbix_event_index(const json_t *responses)
{
	static const char *const lists[][2] = {{"hosts", "hostid"}, {"all_groups", "groupid"},
		{"templates", "templateid"}, {"tagged_items", "itemid"}};
	json_t *index = json_object();

	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		json_object_set_new(index, lists[i][0],
			zabbix_index_by(json_object(), json_object_get(responses, lists[i][0]),
				lists[i][1]));
	return index;
}

/* The object of LIST whose id is the member NAME of FROM, borrowed, or NULL. */
static json_t *find_in(const json_t *index, const char *list, const json_t *from, const char *name)
{
	return json_object_get(json_object_get(index, list), member_text_or_empty(from, name));
}

static enum zabbix_truth truth_of(bool holds)
{
	return holds ? ZABBIX_YES : ZABBIX_NO;
}

/* ---- tags */

/* Zabbix replaces the macros in a tag, and trims it, only when the problem begins. */
static enum zabbix_truth matches_text(const char *text, const char *wanted, bool is_part)
{
	size_t n = strlen(text);

	if (strchr(text, '{') ||
		(n > 0 && (isspace((unsigned char)*text) || isspace((unsigned char)text[n - 1]))))
		return ZABBIX_MAYBE;
	return truth_of(is_part ? strstr(text, wanted) != NULL : text_same(text, wanted));
}

/* Whether OWNER, which is NULL if it is unknown, has a tag that CONDITION asks or excludes. */
static enum zabbix_truth has_tag(const json_t *owner, const json_t *condition)
{
	const char *wanted = member_text_or_empty(condition, "value");
	bool is_part = zabbix_integer(condition, "operator") >= CONTAINS;
	enum zabbix_truth any = owner ? ZABBIX_NO : ZABBIX_MAYBE;
	const json_t *tag;
	size_t i;

	json_array_foreach (json_object_get(owner, "tags"), i, tag) {
		const char *name = member_text_or_empty(tag, "tag");

		if (zabbix_integer(condition, "conditiontype") == BY_TAG)
			any = zabbix_or(any, matches_text(name, wanted, is_part));
		else
			any = zabbix_or(any,
				zabbix_and(
					matches_text(name,
						member_text_or_empty(condition, "value2"), false),
					matches_text(member_text_or_empty(tag, "value"), wanted,
						is_part)));
	}
	return any;
}

static bool is_inherited(const json_t *item)
{
	return !text_same(value_text(item, "templateid", "0"), "0");
}

/* An item passes on the tags of the templates that it is inherited through. */
static enum zabbix_truth template_has_tag(
	const json_t *index, const json_t *item, const json_t *condition)
{
	enum zabbix_truth any = ZABBIX_NO;
	const char *id;
	json_t *template;

	/* Those of a discovered item come through its prototype, which is not read. */
	if (text_same(member_text(item, "flags"), ZABBIX_DISCOVERED))
		json_object_foreach (json_object_get(index, "templates"), id, template)
			any = zabbix_or(
				any, zabbix_and(ZABBIX_MAYBE, has_tag(template, condition)));
	for (int depth = 0; is_inherited(item); depth++) {
		if (depth == ZABBIX_LEVELS_MAX)
			return zabbix_or(any, ZABBIX_MAYBE);
		item = find_in(index, "tagged_items", item, "templateid");
		any = zabbix_or(
			any, has_tag(find_in(index, "templates", item, "hostid"), condition));
	}
	return any;
}

static enum zabbix_truth event_has_tag(
	const json_t *index, const json_t *trigger, const json_t *condition)
{
	const json_t *items = json_object_get(trigger, "items"), *one;
	enum zabbix_truth any = ZABBIX_NO;
	size_t i;

	json_array_foreach (items, i, one) {
		const json_t *item = find_in(index, "tagged_items", one, "itemid");

		any = zabbix_or(any, has_tag(item, condition));
		any = zabbix_or(any, has_tag(find_in(index, "hosts", one, "hostid"), condition));
		any = zabbix_or(any, template_has_tag(index, item, condition));
	}
	/* An item that only the recovery expression uses gives no tags. */
	if (json_array_size(items) > 1 && *member_text_or_empty(trigger, "recovery_expression"))
		any = zabbix_and(any, ZABBIX_MAYBE);
	return zabbix_or(any, has_tag(trigger, condition));
}

/* ---- hosts, groups and the severity */

static enum zabbix_truth is_in_group(const json_t *host, const json_t *group)
{
	const json_t *groups = zabbix_groups_of(host), *one;
	size_t i;

	if (!groups || !group)
		return ZABBIX_MAYBE;
	json_array_foreach (groups, i, one)
		if (zabbix_is_in_group(
			    member_text_or_empty(one, "name"), member_text_or_empty(group, "name")))
			return ZABBIX_YES;
	return ZABBIX_NO;
}

static enum zabbix_truth event_is_in_group(
	const json_t *index, const json_t *trigger, const json_t *condition)
{
	const json_t *group = find_in(index, "all_groups", condition, "value"), *item;
	enum zabbix_truth any = ZABBIX_NO;
	size_t i;

	json_array_foreach (json_object_get(trigger, "items"), i, item)
		any = zabbix_or(any, is_in_group(find_in(index, "hosts", item, "hostid"), group));
	return any;
}

/* A trigger of two hosts is of each, and is also "not" of each. */
static bool has_host(const json_t *trigger, const char *id, bool is_same)
{
	const json_t *item;
	size_t i;

	json_array_foreach (json_object_get(trigger, "items"), i, item)
		if (text_same(member_text(item, "hostid"), id) == is_same)
			return true;
	return false;
}

static enum zabbix_truth meets_severity(int64_t severity, int64_t comparison, int64_t bound)
{
	if (comparison == IS || comparison == IS_NOT)
		return truth_of((severity == bound) == (comparison == IS));
	if (comparison == AT_LEAST || comparison == AT_MOST)
		return truth_of(comparison == AT_LEAST ? severity >= bound : severity <= bound);
	return ZABBIX_MAYBE;
}

bool zabbix_is_tag_condition(const json_t *condition)
{
	int64_t type = zabbix_integer(condition, "conditiontype");

	return type == BY_TAG || type == BY_TAG_VALUE;
}

enum zabbix_truth zabbix_event_meets(
	const json_t *index, const json_t *trigger, const json_t *condition)
{
	int64_t type = zabbix_integer(condition, "conditiontype"),
		comparison = zabbix_integer(condition, "operator");
	enum zabbix_truth found = ZABBIX_MAYBE;

	if (type == BY_SEVERITY)
		return meets_severity(
			zabbix_severity(trigger), comparison, zabbix_integer(condition, "value"));
	if (type == BY_HOST && comparison <= IS_NOT)
		return truth_of(
			has_host(trigger, member_text(condition, "value"), comparison == IS));
	if (type == BY_GROUP && comparison <= IS_NOT)
		found = event_is_in_group(index, trigger, condition);
	if (zabbix_is_tag_condition(condition) && comparison <= CONTAINS_NOT)
		found = event_has_tag(index, trigger, condition);
	return comparison == IS_NOT || comparison == CONTAINS_NOT ? zabbix_not(found) : found;
}
