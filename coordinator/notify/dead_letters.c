// SPDX-License-Identifier: MIT
/*
 * Resends or removes dead letters, in slices, so that neither the loop nor a commit handles
 * thousands at once. Only one such operation runs at a time, so that no message is loaded twice.
 */
#include "coordinator/notify/notify_internal.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <inttypes.h>
#include <stdlib.h>

#define SLICE 50

/* One call of notify_treat_dead(). */
struct dead_letter_job {
	struct notify *notify;
	enum dead_verb verb;
	char *channel, *key; /* those that were chosen; NULL: any */
	char *last;          /* the key of the last dead letter that was examined; NULL: none yet */
	int64_t last_sequence;
	json_t *slice;      /* those whose change is being committed */
	bool is_last_slice; /* the slice is the last one */
	int64_t n;
	dead_done_fn done;
	void *arg;
};

void dead_letter_job_free(struct dead_letter_job *t)
{
	if (!t)
		return;
	json_decref(t->slice);
	free(t->channel);
	free(t->key);
	free(t->last);
	free(t);
}

static void end(struct dead_letter_job *t, enum store_error error)
{
	t->notify->dead_letter_job = NULL;
	log_info("notify.dead_letters verb=%s messages=%" PRId64,
		t->verb == DEAD_SEND ? "send" : "remove", t->n);
	t->done(t->arg, error, t->n);
	dead_letter_job_free(t);
}

static void load(struct notify *n, const json_t *letter, int64_t now_wall_ms)
{
	const struct store_message m = {.channel = member_text(letter, "channel"),
		.key = member_text(letter, "key"),
		.body = member_text(letter, "body"),
		.created_wall_ms = now_wall_ms,
		.waits_since_wall_ms = now_wall_ms};
	message_load(n, &m);
}

static void query_next_slice(struct dead_letter_job *t);

static void on_committed(void *arg, enum store_error error)
{
	struct dead_letter_job *t = arg;
	const json_t *letter;
	size_t i;
	if (error != STORE_OK) {
		end(t, error);
		return;
	}
	t->n += (int64_t)json_array_size(t->slice);
	t->notify->counts.dead -= (int64_t)json_array_size(t->slice);
	json_array_foreach (t->slice, i, letter)
		if (t->verb == DEAD_SEND)
			load(t->notify, letter, clock_wall_ms());
	if (t->is_last_slice)
		end(t, STORE_OK);
	else
		query_next_slice(t);
}

/* Whether LETTER can be resent: its text is known, and its channel is configured and has room for
 * it besides MORE_BYTES. */
static bool can_resend(const struct notify *n, const json_t *letter, int64_t more_bytes)
{
	const struct channel *c = channel_find(n, member_text(letter, "channel"));
	const char *body = member_text(letter, "body");
	return c && c->conf && body[0] == '{' && !channel_rejection_reason(c, body, more_bytes);
}

/* Chooses from LIST what can be sent again or removed, and notes it in B. */
static void choose(struct dead_letter_job *t, struct store_batch *b, const json_t *list)
{
	const json_t *letter;
	int64_t size_bytes = 0;
	size_t i;
	json_array_foreach (list, i, letter) {
		const char *key = member_text(letter, "key");
		mem_set(&t->last, key);
		t->last_sequence = json_integer_value(json_object_get(letter, "sequence"));
		if (t->verb == DEAD_SEND && !can_resend(t->notify, letter, size_bytes))
			continue;
		size_bytes += message_size(member_text(letter, "body"));
		if (t->verb == DEAD_SEND)
			store_revive_message(b, key, clock_wall_ms());
		else
			store_forget_message(b, key);
		json_array_append(t->slice, (json_t *)(uintptr_t)letter);
	}
}

static void on_list(void *arg, enum store_error error, const json_t *list)
{
	struct dead_letter_job *t = arg;
	if (error != STORE_OK || !list) {
		end(t, STORE_FAILED);
		return;
	}
	struct store_batch *b = store_batch_new(t->notify->store);
	json_decref(t->slice);
	t->slice = json_array();
	t->is_last_slice = json_array_size(list) < SLICE;
	choose(t, b, list);
	store_submit(t->notify->store, b, STORE_OR_FAIL, on_committed, t);
}

static void query_next_slice(struct dead_letter_job *t)
{
	const struct dead_filter f = {.channel = t->channel,
		.key = t->key,
		.after = t->last,
		.after_sequence = t->last_sequence,
		.oldest_first = true,
		.limit = SLICE};
	store_query_dead(t->notify->store, &f, on_list, t);
}

bool notify_treat_dead(struct notify *n, enum dead_verb verb, const struct dead_choice *choice,
	dead_done_fn done, void *arg)
{
	if (n->dead_letter_job)
		return false;
	struct dead_letter_job *t = mem_alloc(sizeof(*t));
	n->dead_letter_job = t;
	t->notify = n;
	t->verb = verb;
	t->channel = mem_strdup(choice->channel);
	t->key = mem_strdup(choice->key);
	t->done = done;
	t->arg = arg;
	query_next_slice(t);
	return true;
}
