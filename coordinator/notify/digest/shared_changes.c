// SPDX-License-Identifier: MIT
#include "coordinator/notify/digest/shared_changes.h"

#include "coordinator/explain/change_lists.h"
#include "coordinator/explain/change_words.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>

#define SHARED_MAX 2

/* Counts CHANGE in BY_KEY, and keeps only what is true of all alerts with its key. */
static void count_change(json_t *by_key, json_t *change, size_t alert)
{
	static const char *const of_one_alert[] = {
		"regions", "all_regions", "from_us", "to_us", "timed_out", "before_ms"};
	char *key = change_lists_key(change);
	json_t *shared = json_object_get(by_key, key);

	if (!shared) {
		json_object_set(by_key, key, shared = change);
	} else if (value_int(shared, "last_alert", -1) != (int64_t)alert) {
		change_lists_keep_common(shared, change);
		for (size_t i = 0; i < ARRAY_LEN(of_one_alert); i++)
			json_object_del(shared, of_one_alert[i]);
	} else {
		shared = NULL; /* two hosts of one redirect chain have changed alike */
	}
	json_object_set_new(shared, "alerts", json_integer(value_int(shared, "alerts", 0) + 1));
	json_object_set_new(shared, "last_alert", json_integer((json_int_t)alert));
	free(key);
}

/* Removes and returns the most frequent change that at least LEAST alerts have, or NULL. */
static json_t *pop_most_frequent(json_t *by_key, int64_t least)
{
	const char *key, *best = NULL;
	json_t *change;

	json_object_foreach (by_key, key, change)
		if (value_int(change, "alerts", 0) >= least) {
			best = key;
			least = value_int(change, "alerts", 0) + 1;
		}
	if (!best)
		return NULL;
	change = json_incref(json_object_get(by_key, best));
	json_object_del(by_key, best);
	return change;
}

void shared_changes_add(json_t *data, const struct digest_item *items, size_t n)
{
	json_t *by_key = json_object(), *out = json_array(), *change;
	size_t k;

	for (size_t i = 0; i < n; i++) {
		json_t *changes = json_block_load(&items[i].last->changes);
		json_array_foreach (changes, k, change)
			count_change(by_key, change, i);
		json_decref(changes);
	}
	while (json_array_size(out) < SHARED_MAX &&
		(change = pop_most_frequent(by_key, n > 1 ? 2 : 1))) {
		json_object_del(change, "last_alert");
		json_object_set_new(change, "of", json_integer((json_int_t)n));
		change_words_set(change, NOTIFICATION_ENGLISH);
		json_array_append_new(out, change);
	}
	if (json_array_size(out) > 0)
		json_object_set(data, "changes", out);
	json_decref(out);
	json_decref(by_key);
}
