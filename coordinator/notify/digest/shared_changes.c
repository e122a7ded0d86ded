// SPDX-License-Identifier: MIT
#include "coordinator/notify/digest/shared_changes.h"

#include "coordinator/explain/change_lists.h"
#include "coordinator/explain/change_words.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>
#include <uthash.h>

#define SHARED_MAX 2

/* This is read when a message is queued, because parsing the changes of thousands of alerts for
 * their digest would hold the event loop. */
struct change_key {
	char *text;
	uint64_t from_hash, host_hash;
};

void shared_changes_read(const struct alert *alert, struct digest_facts *out)
{
	json_t *changes = json_block_load(&alert->changes), *change;
	size_t n = json_array_size(changes), i;
	struct change_key *keys = n > 0 ? mem_array(n, sizeof(*keys)) : NULL;

	for (i = 0; i < n; i++) {
		change = json_array_get(changes, i);
		keys[i] = (struct change_key){change_lists_key(change),
			hash_text(member_text_or_empty(change, "from")),
			hash_text(member_text_or_empty(change, "host"))};
	}
	out->change_keys = (struct list){keys, n};
	json_block_copy(&out->changes, &alert->changes);
	json_decref(changes);
}

void shared_changes_clear(struct digest_facts *facts)
{
	for (size_t i = 0; i < facts->change_keys.n; i++)
		free(((struct change_key *)facts->change_keys.item)[i].text);
	free(facts->change_keys.item);
	facts->change_keys = (struct list){0};
	json_block_set(&facts->changes, NULL);
}

/* The alerts that have a change with one key. */
struct change_count {
	const struct digest_facts *first; /* the first of them */
	size_t position;                  /* of the change in that alert */
	size_t alerts, last_alert;
	bool is_from_mixed, is_host_mixed;
	UT_hash_handle hh;
};

static void count_change(struct change_count **counts, const struct digest_facts *facts,
	size_t position, size_t alert)
{
	const struct change_key *key = (const struct change_key *)facts->change_keys.item +
				       position,
				*first;
	struct change_count *count;

	HASH_FIND_STR(*counts, key->text, count);
	if (!count) {
		count = mem_alloc(sizeof(*count));
		*count = (struct change_count){.first = facts, .position = position};
		HASH_ADD_KEYPTR(hh, *counts, key->text, strlen(key->text), count);
	} else if (count->last_alert == alert) {
		return; /* two hosts of one redirect chain have changed alike */
	}
	first = (const struct change_key *)count->first->change_keys.item + count->position;
	count->is_from_mixed |= key->from_hash != first->from_hash;
	count->is_host_mixed |= key->host_hash != first->host_hash;
	count->alerts++;
	count->last_alert = alert;
}

/* The most frequent change that at least LEAST alerts have, or NULL. */
static struct change_count *most_frequent(struct change_count *counts, size_t least)
{
	struct change_count *best = NULL;

	for (struct change_count *count = counts; count; count = count->hh.next)
		if (count->alerts >= (best ? best->alerts + 1 : least))
			best = count;
	return best;
}

/* Keeps only what is true of all alerts with the change. A new reference. */
static json_t *describe_change(const struct change_count *count, size_t n)
{
	static const char *const of_one_alert[] = {
		"regions", "all_regions", "from_us", "to_us", "timed_out", "before_ms"};
	json_t *changes = json_block_load(&count->first->changes),
	       *change = json_incref(json_array_get(changes, count->position));

	json_decref(changes);
	if (count->is_from_mixed)
		json_object_del(change, "from");
	if (count->is_host_mixed)
		json_object_del(change, "host");
	for (size_t i = 0; count->alerts > 1 && i < ARRAY_LEN(of_one_alert); i++)
		json_object_del(change, of_one_alert[i]);
	json_object_set_new(change, "alerts", json_integer((json_int_t)count->alerts));
	json_object_set_new(change, "of", json_integer((json_int_t)n));
	change_words_set(change, NOTIFICATION_ENGLISH);
	return change;
}

void shared_changes_add(json_t *data, const struct digest_item *items, size_t n)
{
	struct change_count *counts = NULL, *count, *next;
	json_t *out = json_array();

	for (size_t i = 0; i < n; i++)
		for (size_t k = 0; k < items[i].last->change_keys.n; k++)
			count_change(&counts, items[i].last, k, i);
	while (json_array_size(out) < SHARED_MAX &&
		(count = most_frequent(counts, n > 1 ? 2 : 1))) {
		json_array_append_new(out, describe_change(count, n));
		count->alerts = 0;
	}
	if (json_array_size(out) > 0)
		json_object_set(data, "changes", out);
	json_decref(out);
	HASH_ITER (hh, counts, count, next) {
		HASH_DEL(counts, count);
		free(count);
	}
}
