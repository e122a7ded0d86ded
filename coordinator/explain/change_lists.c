// SPDX-License-Identifier: MIT
#include "coordinator/explain/change_lists.h"

#include "coordinator/explain/change_words.h"
#include "coordinator/explain/changes.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>

#define CHANGES_MAX 8 /* keeps an alert small */

/* Regions may have had different addresses, so only the new value identifies a change. */
char *change_lists_key(const json_t *change)
{
	const char *to = member_text(change, "to");
	char *key = mem_printf("%s %s%s %s", member_text_or_empty(change, "what"),
		member_text_or_empty(change, "phase"), to ? to : "",
		to ? "" : member_text_or_empty(change, "from"));
	const json_t *option;
	size_t i;

	json_array_foreach (json_object_get(change, "options"), i, option)
		mem_append(&key, " %s", json_is_string(option) ? json_string_value(option) : "");
	return key;
}

/* Removes from INTO the values that are not true of OTHER, which has the same key. */
static void keep_common(json_t *into, const json_t *other)
{
	static const char *const members[] = {"from", "host"};

	for (size_t i = 0; i < ARRAY_LEN(members); i++)
		if (!json_equal(
			    json_object_get(into, members[i]), json_object_get(other, members[i])))
			json_object_del(into, members[i]);
}

/*
 * Keeps the shortest duration that a voter measured, which holds for all. The age of an edit is
 * that at the first failure.
 */
static void keep_least_time(json_t *into, const json_t *other)
{
	if (value_int(other, "before_ms", 0) < value_int(into, "before_ms", 0))
		json_object_set(into, "before_ms", json_object_get(other, "before_ms"));
	if (value_int(other, "to_us", 0) >= value_int(into, "to_us", 0))
		return;
	json_object_del(into, "timed_out");
	json_object_update(into, (json_t *)(uintptr_t)other);
}

static void add_region(json_t *change, const char *region)
{
	json_t *regions = json_object_get(change, "regions");

	if (!text_same(json_string_value(json_array_get(regions, json_array_size(regions) - 1)),
		    region))
		json_array_append_new(regions, json_string(region));
}

/* BY_KEY has an object for each change that some voter has found recently. */
static void add_voter(json_t *by_key, const struct regional_changes *voter, bool creates)
{
	const json_t *change;
	size_t i;

	json_array_foreach (voter->changes, i, change) {
		char *name = change_lists_key(change),
		     *key = mem_printf("%s %s", name, member_text_or_empty(change, "host"));
		json_t *combined = json_object_get(by_key, key);
		if (!combined && creates) {
			combined = json_deep_copy(change);
			json_object_set_new(combined, "regions", json_array());
			json_object_set_new(by_key, key, combined);
		} else if (combined && !creates) {
			keep_common(combined, change);
			keep_least_time(combined, change);
			add_region(combined, voter->region);
		}
		free(key);
		free(name);
	}
}

json_t *change_lists_combine(const struct regional_changes *voters, size_t n, size_t all_regions)
{
	json_t *by_key = json_object(), *out = json_array(), *change;
	const char *key;

	for (size_t i = 0; i < n; i++)
		if (!voters[i].is_old)
			add_voter(by_key, &voters[i], true);
	for (size_t i = 0; i < n; i++)
		add_voter(by_key, &voters[i], false);
	for (int kind = 0; kind < CHANGE_KIND_COUNT; kind++)
		json_object_foreach (by_key, key, change) {
			if (member_enum(change, "what", change_kind_names, -1) != kind ||
				json_array_size(out) == CHANGES_MAX)
				continue;
			json_object_set_new(
				change, "all_regions", json_integer((json_int_t)all_regions));
			change_words_set(change, NOTIFICATION_ENGLISH);
			json_array_append(out, change);
		}
	json_decref(by_key);
	return out;
}
