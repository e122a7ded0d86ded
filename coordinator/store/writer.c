// SPDX-License-Identifier: MIT
/*
 * Commits batches in groups: all batches that have arrived while the disk was busy share one transaction. If it fails,
 * batches that may wait (STORE_EVENTUALLY) stay at the head of the queue, in their order, and are tried again every second.
 * The others are dropped, and their callbacks are called at once.
 *
 * The lock protects inbox, retention, has_retention, prune_at_ms, stop_at_ms and stopping. All else belongs to the thread.
 */
#include "coordinator/store/writer.h"

#include "coordinator/store/store_clock.h"
#include "coordinator/store/write_queue.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define RETRY_MS        1000
#define PRUNE_PERIOD_MS 60000
#define PRUNE_PAUSE_MS  20
#define SPACE_PERIOD_MS 5000

struct writer {
	struct writer_place at;
	pthread_t thread;
	pthread_mutex_t lock;
	pthread_cond_t written;
	struct batches inbox;
	struct retention retention;
	bool has_retention; /* nothing is removed before the configured retention is set */
	int64_t prune_at_ms, stop_at_ms;
	bool stopping;
	struct write_queue queue;
	/* on the disk, when it was last measured; the writer of results only */
	struct disk_space space;
	enum disk_level level;
	int64_t space_at_ms;
	atomic_llong queued;
	atomic_int faults; /* for tests: how many commits are still to fail */
};

/* ---- telling the loop */

static void batch_answer(
	struct writer *w, struct store_batch *b, enum store_error error, const char *detail)
{
	if (b->answered)
		return;
	b->answered = true;
	if (!b->done && !b->event_done && !detail)
		return;
	struct notice *n = mem_alloc(sizeof(*n));
	n->kind = NOTICE_DONE;
	n->error = error;
	n->done = b->done;
	n->event_done = b->event_done;
	n->sequence = error == STORE_OK ? b->sequence : 0;
	n->arg = b->arg;
	n->detail = mem_strdup(detail);
	w->at.tell(w->at.arg, n);
}

static void tell_health(struct writer *w, const char *detail)
{
	struct notice *n = mem_alloc(sizeof(*n));
	n->kind = NOTICE_HEALTH;
	n->queue = w->at.queue;
	n->detail = mem_strdup(detail);
	w->at.tell(w->at.arg, n);
}

static void tell_loss(struct writer *w)
{
	struct lost_commits lost;
	if (w->at.queue != QUEUE_STATE || !w->at.ops->take_loss ||
		!w->at.ops->take_loss(w->at.backend, &lost))
		return;
	struct notice *n = mem_alloc(sizeof(*n));
	n->kind = NOTICE_LOSS;
	n->lost = lost;
	w->at.tell(w->at.arg, n);
}

/* ---- batches */

/* Ends a batch that was committed, refused or dropped. Every batch ends here. */
static void batch_end(
	struct writer *w, struct store_batch *b, enum store_error error, const char *detail)
{
	/* The callback was called already, with STORE_DEGRADED. So a refusal can only be logged. */
	if (detail && b->answered) {
		b->answered = false;
		b->done = NULL;
		b->event_done = NULL;
	}
	atomic_fetch_sub(&w->queued, (long long)b->n_ops);
	batch_answer(w, b, error, detail);
	store_batch_free(b);
}

/* Commits fail. Batches that may wait stay in the queue, and their callbacks are called once; the others are dropped. */
static void answer_degraded(struct writer *w)
{
	struct batches kept;
	batches_init(&kept);
	for (struct store_batch *b = w->queue.pending.first, *next; b; b = next) {
		next = b->next;
		if (b->mode == STORE_EVENTUALLY) {
			batch_answer(w, b, STORE_DEGRADED, NULL);
			batches_add(&kept, b);
		} else {
			batch_end(w, b, STORE_DEGRADED, NULL);
		}
	}
	batches_init(&w->queue.pending);
	batches_move(&w->queue.pending, &kept);
}

static void on_committed(struct writer *w, struct store_batch *first)
{
	if (w->queue.degraded) {
		w->queue.degraded = false;
		tell_health(w, NULL);
	}
	for (struct store_batch *b = first, *next; b; b = next) {
		next = b->next;
		const char *detail =
			b->error == STORE_OK ? NULL : "the store refused a batch: a repeated key";
		batch_end(w, b, b->error, detail);
	}
	tell_loss(w);
}

static void on_failed(struct writer *w, struct batches *group, const char *why)
{
	batches_move(group, &w->queue.pending);
	batches_init(&w->queue.pending);
	batches_move(&w->queue.pending, group);
	w->queue.retry_at_ms = clock_now_ms() + RETRY_MS;
	if (!w->queue.degraded) {
		w->queue.degraded = true;
		tell_health(w, why);
	}
	answer_degraded(w);
}

/* ---- commits */

static int commit_group(struct writer *w, struct store_batch *first, char why[WHY_SIZE])
{
	int faults = atomic_load(&w->faults);
	if (w->level >= DISK_CLOSED) {
		char *sentence = disk_sentence(w->level, &w->space);
		snprintf(why, WHY_SIZE, "%s", sentence);
		free(sentence);
		return -1;
	}
	if (faults == 0)
		return w->at.ops->commit(w->at.backend, w->at.queue, first, why);
	if (faults != FAULT_LASTING)
		atomic_fetch_sub(&w->faults, 1);
	memcpy(why, "injected fault", sizeof("injected fault"));
	return -1;
}

static void write_some(struct writer *w, bool stopping)
{
	struct write_queue *queue = &w->queue;
	if (!queue->pending.first && !queue->degraded)
		return;
	if (queue->degraded && clock_now_ms() < queue->retry_at_ms && !stopping) {
		answer_degraded(w);
		return;
	}
	char why[WHY_SIZE] = "";
	struct batches group;
	write_queue_cut(queue, &group);
	if (commit_group(w, group.first, why) == 0)
		on_committed(w, group.first);
	else
		on_failed(w, &group, why);
}

/* ---- room on the disk. Only results are removed to make room, so only their writer measures it. */

/* Measures the room on the disk, if it is time, and tells the loop. */
static void measure(struct writer *w)
{
	int64_t now_ms = clock_now_ms();
	struct disk_space space;
	if (now_ms < w->space_at_ms)
		return;
	w->space_at_ms = now_ms + SPACE_PERIOD_MS;
	if (!w->at.ops->space || w->at.ops->space(w->at.backend, &space) == -1)
		return;
	enum disk_level level = disk_level(w->level, &space);
	pthread_mutex_lock(&w->lock);
	if (level >= DISK_SHRINK && level > w->level)
		w->prune_at_ms = now_ms;
	pthread_mutex_unlock(&w->lock);
	w->level = level;
	w->space = space;
	struct notice *n = mem_alloc(sizeof(*n));
	n->kind = NOTICE_DISK;
	n->level = level;
	n->space = space;
	w->at.ops->measure_results(w->at.backend, &n->results);
	w->at.tell(w->at.arg, n);
}

/* While commits fail, rows are removed only if the disk is full: this helps then. */
static bool may_prune(const struct writer *w)
{
	return w->has_retention && (!w->queue.degraded || w->level >= DISK_SHRINK);
}

/* Returns whether there is more to do soon. */
static bool tidy(const struct writer *w, const struct retention *keep)
{
	const struct backend_ops *ops = w->at.ops;
	const struct expiry expiry = {
		.results_wall_ms = store_clock_cutoff(w->at.clock, keep->age_ms),
		.audit_wall_ms = store_clock_cutoff(w->at.clock, AUDIT_KEPT_MS),
		.hours_wall_ms = store_clock_cutoff(w->at.clock, HOURS_KEPT * HOUR_S * 1000),
		.size_bytes = keep->size_bytes,
		.now_wall_ms = clock_wall_ms()};
	bool more = ops->prune(w->at.backend, w->at.queue, &expiry);
	if (w->at.queue == QUEUE_RESULTS && ops->roll_up)
		more |= ops->roll_up(w->at.backend, clock_wall_ms());
	return more;
}

/* Removes some rows that are kept no longer, and sums up some results, if it is time. The next time is set before, so that a retention that is set
 * meanwhile is not overlooked. */
static void prune(struct writer *w)
{
	int64_t now_ms = clock_now_ms();
	pthread_mutex_lock(&w->lock);
	struct retention keep = w->retention;
	bool due = now_ms >= w->prune_at_ms && may_prune(w);
	if (w->level >= DISK_SHRINK)
		keep.size_bytes = 0;
	if (due)
		w->prune_at_ms = now_ms + PRUNE_PERIOD_MS;
	pthread_mutex_unlock(&w->lock);
	if (!due || !tidy(w, &keep))
		return;
	int64_t soon_ms = clock_now_ms() + PRUNE_PAUSE_MS;
	pthread_mutex_lock(&w->lock);
	if (soon_ms < w->prune_at_ms)
		w->prune_at_ms = soon_ms;
	pthread_mutex_unlock(&w->lock);
}

/* ---- the thread */

/* The instant until which the thread has nothing to do if no batch arrives; INT64_MIN: it has something to do now. */
static int64_t idle_until(const struct writer *w)
{
	int64_t until_ms = may_prune(w) ? w->prune_at_ms : INT64_MAX;
	if (w->inbox.first || (w->queue.pending.first && !w->queue.degraded))
		return INT64_MIN;
	if (w->space_at_ms < until_ms)
		until_ms = w->space_at_ms;
	if (w->queue.degraded && w->queue.retry_at_ms < until_ms)
		until_ms = w->queue.retry_at_ms;
	return until_ms;
}

/* Waits for work, and moves batches that have arrived into the queue. Returns whether the writer has to stop. */
static bool wait_for_work(struct writer *w)
{
	pthread_mutex_lock(&w->lock);
	int64_t until_ms = idle_until(w);
	while (!w->stopping && clock_now_ms() < until_ms) {
		store_cond_wait_until(&w->written, &w->lock, until_ms);
		until_ms = idle_until(w);
	}
	batches_move(&w->queue.pending, &w->inbox);
	bool stopping = w->stopping;
	pthread_mutex_unlock(&w->lock);
	return stopping;
}

static void *writer_run(void *arg)
{
	struct writer *w = arg;
	while (!wait_for_work(w)) {
		if (w->at.queue == QUEUE_RESULTS)
			measure(w);
		write_some(w, false);
		prune(w);
	}
	/* The last attempts: until all is committed, the queue fails, or the time is up. */
	do
		write_some(w, true);
	while (w->queue.pending.first && !w->queue.degraded && clock_now_ms() < w->stop_at_ms);
	w->at.left(w->at.arg);
	return NULL;
}

/* ---- the loop's side */

struct writer *writer_start(const struct writer_place *place)
{
	struct writer *w = mem_alloc(sizeof(*w));
	w->at = *place;
	if (place->queue != QUEUE_RESULTS)
		w->space_at_ms = INT64_MAX;
	batches_init(&w->inbox);
	batches_init(&w->queue.pending);
	pthread_mutex_init(&w->lock, NULL);
	store_cond_init(&w->written);
	store_thread_start(&w->thread, writer_run, w);
	return w;
}

void writer_submit(struct writer *w, struct store_batch *taken)
{
	atomic_fetch_add(&w->queued, (long long)taken->n_ops);
	pthread_mutex_lock(&w->lock);
	batches_add(&w->inbox, taken);
	pthread_cond_signal(&w->written);
	pthread_mutex_unlock(&w->lock);
}

void writer_set_retention(struct writer *w, const struct retention *keep)
{
	pthread_mutex_lock(&w->lock);
	w->retention = *keep;
	w->has_retention = true;
	w->prune_at_ms = clock_now_ms();
	pthread_cond_signal(&w->written);
	pthread_mutex_unlock(&w->lock);
}

int64_t writer_queued(const struct writer *w)
{
	return atomic_load(&w->queued);
}

void writer_inject_fault(struct writer *w, int times)
{
	atomic_store(&w->faults, times);
}

void writer_stop(struct writer *w, int64_t stop_at_ms)
{
	pthread_mutex_lock(&w->lock);
	w->stopping = true;
	w->stop_at_ms = stop_at_ms;
	pthread_cond_signal(&w->written);
	pthread_mutex_unlock(&w->lock);
}

void writer_free(struct writer *w)
{
	pthread_join(w->thread, NULL);
	batches_move(&w->queue.pending, &w->inbox);
	for (struct store_batch *b = w->queue.pending.first, *next; b; b = next) {
		next = b->next;
		store_batch_free(b);
	}
	pthread_cond_destroy(&w->written);
	pthread_mutex_destroy(&w->lock);
	free(w);
}

void writer_abandon(struct writer *w)
{
	pthread_detach(w->thread);
}
