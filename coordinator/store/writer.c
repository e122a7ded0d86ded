// SPDX-License-Identifier: MIT
/*
 * Commits batches in groups: all batches that have arrived while the disk was busy share one
 * transaction. If it fails, batches that may wait (STORE_EVENTUALLY) stay at the head of the queue,
 * in their order, and are tried again every second. The others are dropped. The queue is then
 * degraded: no callback waits for the thread, until a commit succeeds in time.
 *
 * A disk that hangs reports no error, so the loop's thread degrades the queue if an iteration of
 * this thread misses its deadline.
 *
 * The lock protects queue, busy, busy_s, retention, has_retention, prune_at_ms, stop_at_ms and
 * stopping, the list `group`, and the callbacks of its batches. It is never held during a call of
 * the backend. All else belongs to the thread.
 */
#include "coordinator/store/writer.h"

#include "coordinator/store/backlog.h"
#include "coordinator/store/store_clock.h"
#include "coordinator/store/write_queue.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define RETRY_MS        1000
#define PRUNE_PERIOD_MS 60000
#define PRUNE_PAUSE_MS  20
#define SPACE_PERIOD_MS 5000
#define HANG_PAUSE_US   1000

struct writer {
	struct writer_place at;
	pthread_t thread;
	pthread_mutex_t lock;
	pthread_cond_t written;
	struct retention retention;
	bool has_retention; /* nothing is removed before the configured retention is set */
	int64_t prune_at_ms, stop_at_ms;
	bool stopping;
	struct write_queue queue;
	struct batches group; /* the batches that the backend is committing */
	bool busy;            /* the thread is in an iteration */
	int busy_s;           /* how often writer_watch() has seen that iteration */
	/* on the disk, when it was last measured; the writer of results only */
	struct disk_space space;
	enum disk_level level;
	int64_t space_at_ms;
	atomic_llong queued;
	atomic_int faults; /* for tests: how many commits are still to fail */
};

/* ---- reporting to the loop */

static void batch_complete(
	struct writer *w, struct store_batch *b, enum store_error error, const char *detail)
{
	if (b->answered)
		return;
	b->answered = true;
	if (!b->done && !b->event_done && !detail)
		return;
	struct completion *n = mem_alloc(sizeof(*n));
	n->kind = COMPLETION_DONE;
	n->error = error;
	n->done = b->done;
	n->event_done = b->event_done;
	n->sequence = error == STORE_OK ? b->sequence : 0;
	n->arg = b->arg;
	n->detail = mem_strdup(detail);
	w->at.tell(w->at.arg, n);
}

static void report_health(struct writer *w, const char *detail, bool unreachable)
{
	struct completion *n = mem_alloc(sizeof(*n));
	n->kind = COMPLETION_HEALTH;
	n->queue = w->at.queue;
	n->unreachable = unreachable;
	n->detail = mem_strdup(detail);
	w->at.tell(w->at.arg, n);
}

static void report_loss(struct writer *w)
{
	struct lost_commits lost;
	if (w->at.queue != QUEUE_STATE || !w->at.ops->take_loss ||
		!w->at.ops->take_loss(w->at.backend, &lost))
		return;
	struct completion *n = mem_alloc(sizeof(*n));
	n->kind = COMPLETION_LOSS;
	n->lost = lost;
	w->at.tell(w->at.arg, n);
}

/* ---- batches */

/* If the callback was called already, with STORE_DEGRADED, the rejection can only be logged. */
static void batch_reject(struct writer *w, struct store_batch *b)
{
	if (b->answered) {
		b->answered = false;
		b->done = NULL;
		b->event_done = NULL;
	}
	batch_complete(w, b, b->error, "the store refused a batch: a repeated key");
}

/* The queue is degraded. B is added to it if it may wait, and is dropped otherwise. The caller
 * holds the lock. */
static void keep_or_drop(struct writer *w, struct store_batch *b)
{
	if (b->mode != STORE_EVENTUALLY)
		atomic_fetch_sub(&w->queued, (long long)b->n_ops);
	batch_complete(w, b, STORE_DEGRADED, NULL);
	if (b->mode == STORE_EVENTUALLY)
		batches_add(&w->queue.pending, b);
	else
		store_batch_free(b);
}

/* The caller holds the lock. */
static void degrade(struct writer *w, const char *why, bool unreachable)
{
	struct store_batch *first = w->queue.pending.first;

	if (!w->queue.degraded)
		report_health(w, why, unreachable);
	w->queue.degraded = true;
	/* A commit that hangs may still succeed, so a change in it cannot be reported as
	 * dropped. */
	for (struct store_batch *b = w->group.first; b; b = b->next)
		if (b->mode == STORE_EVENTUALLY || store_batch_is_empty(b))
			batch_complete(w, b, STORE_DEGRADED, NULL);
	batches_init(&w->queue.pending);
	for (struct store_batch *b = first, *next; b; b = next) {
		next = b->next;
		keep_or_drop(w, b);
	}
}

static void on_committed(struct writer *w)
{
	pthread_mutex_lock(&w->lock);
	struct store_batch *first = w->group.first;
	batches_init(&w->group);
	/* A late commit is no recovery: a disk that stays slow would be announced again and
	 * again. */
	if (w->queue.degraded && w->busy_s < w->at.deadline_s) {
		w->queue.degraded = false;
		report_health(w, NULL, false);
	}
	/* The callbacks keep their order, although the loop's thread may degrade the queue at any
	 * time. */
	for (struct store_batch *b = first; b; b = b->next) {
		atomic_fetch_sub(&w->queued, (long long)b->n_ops);
		if (b->error == STORE_OK)
			batch_complete(w, b, STORE_OK, NULL);
		else
			batch_reject(w, b);
	}
	pthread_mutex_unlock(&w->lock);
	for (struct store_batch *b = first, *next; b; b = next) {
		next = b->next;
		store_batch_free(b);
	}
	report_loss(w);
}

static void on_failed(struct writer *w, const char *why)
{
	pthread_mutex_lock(&w->lock);
	batches_move(&w->group, &w->queue.pending);
	batches_move(&w->queue.pending, &w->group);
	w->queue.retry_at_ms = clock_now_ms() + RETRY_MS;
	degrade(w, why,
		w->at.ops->is_disconnected &&
			w->at.ops->is_disconnected(w->at.backend, w->at.queue));
	pthread_mutex_unlock(&w->lock);
}

/* ---- commits */

static int commit_group(struct writer *w, struct store_batch *first, char why[WHY_SIZE])
{
	int faults;

	while ((faults = atomic_load(&w->faults)) == FAULT_HANGING)
		usleep(HANG_PAUSE_US);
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

/* Returns whether batches were committed. */
static bool write_some(struct writer *w, bool stopping)
{
	struct write_queue *queue = &w->queue;
	char why[WHY_SIZE] = "";

	pthread_mutex_lock(&w->lock);
	bool due = queue->degraded ? stopping || clock_now_ms() >= queue->retry_at_ms
				   : queue->pending.first != NULL;
	if (due)
		write_queue_cut(queue, &w->group);
	struct store_batch *first = w->group.first;
	pthread_mutex_unlock(&w->lock);
	if (!due)
		return false;
	if (commit_group(w, first, why) == -1) {
		on_failed(w, why);
		return false;
	}
	bool had_batches = first != NULL;
	on_committed(w);
	return had_batches;
}

/* ---- disk space. Only results are removed to free space, so only their writer measures it. */

/* Measures the disk space when that is due, and reports it to the loop. */
static void measure_disk(struct writer *w)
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
	struct completion *n = mem_alloc(sizeof(*n));
	n->kind = COMPLETION_DISK;
	n->level = level;
	n->space = space;
	w->at.ops->measure_results(w->at.backend, &n->results);
	n->put_aside = w->at.ops->damage ? w->at.ops->damage(w->at.backend) : NULL;
	w->at.tell(w->at.arg, n);
}

/* While commits fail, rows are removed only if the disk is full: this helps then. */
static bool may_prune(const struct writer *w)
{
	return w->has_retention && (!w->queue.degraded || w->level >= DISK_SHRINK);
}

/* Prunes and rolls up one portion. Returns whether more work remains. */
static bool prune_and_roll_up(const struct writer *w, const struct retention *keep)
{
	const struct backend_ops *ops = w->at.ops;
	const struct expiry expiry = {
		.results_wall_ms = store_clock_cutoff(w->at.clock, keep->age_ms),
		.audit_wall_ms = store_clock_cutoff(w->at.clock, AUDIT_KEPT_MS),
		.hours_wall_ms = store_clock_cutoff(w->at.clock, HOURS_KEPT * HOUR_S * 1000),
		.size_bytes = keep->size_bytes,
		.short_of_room = w->level >= DISK_SHRINK,
		.now_wall_ms = clock_wall_ms()};
	bool more = ops->prune(w->at.backend, w->at.queue, &expiry);
	if (w->at.queue == QUEUE_RESULTS && ops->roll_up)
		more |= ops->roll_up(w->at.backend, clock_wall_ms());
	return more;
}

/* Removes some expired rows and rolls up some results, when that is due. The next time is set
 * first, so that a retention that is set meanwhile is not overlooked. */
static void prune(struct writer *w)
{
	int64_t now_ms = clock_now_ms();
	pthread_mutex_lock(&w->lock);
	struct retention keep = w->retention;
	bool due = now_ms >= w->prune_at_ms && may_prune(w);
	keep.size_bytes = disk_results_bytes(w->level, &w->space, keep.size_bytes);
	if (due)
		w->prune_at_ms = now_ms + PRUNE_PERIOD_MS;
	pthread_mutex_unlock(&w->lock);
	if (!due || !prune_and_roll_up(w, &keep))
		return;
	int64_t soon_ms = clock_now_ms() + PRUNE_PAUSE_MS;
	pthread_mutex_lock(&w->lock);
	if (soon_ms < w->prune_at_ms)
		w->prune_at_ms = soon_ms;
	pthread_mutex_unlock(&w->lock);
}

/* ---- the thread */

/* The time until which the thread is idle if no batch arrives; INT64_MIN: it has work now. */
static int64_t idle_until(const struct writer *w)
{
	int64_t until_ms = may_prune(w) ? w->prune_at_ms : INT64_MAX;
	if (w->queue.pending.first && !w->queue.degraded)
		return INT64_MIN;
	if (w->space_at_ms < until_ms)
		until_ms = w->space_at_ms;
	if (w->queue.degraded && w->queue.retry_at_ms < until_ms)
		until_ms = w->queue.retry_at_ms;
	return until_ms;
}

/* Waits for work, and begins an iteration. Returns whether the writer has to stop. */
static bool wait_for_work(struct writer *w)
{
	pthread_mutex_lock(&w->lock);
	w->busy = false;
	int64_t until_ms = idle_until(w);
	while (!w->stopping && clock_now_ms() < until_ms) {
		store_cond_wait_until(&w->written, &w->lock, until_ms);
		until_ms = idle_until(w);
	}
	w->busy = true;
	w->busy_s = 0;
	bool stopping = w->stopping;
	pthread_mutex_unlock(&w->lock);
	return stopping;
}

static void *writer_run(void *arg)
{
	struct writer *w = arg;
	while (!wait_for_work(w)) {
		if (w->at.queue == QUEUE_RESULTS)
			measure_disk(w);
		(void)write_some(w, false);
		prune(w);
	}
	/* The last attempts: until all is committed, the queue fails, or the time is up. */
	while (write_some(w, true) && clock_now_ms() < w->stop_at_ms)
		;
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
	batches_init(&w->group);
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
	if (w->queue.degraded)
		keep_or_drop(w, taken);
	else
		batches_add(&w->queue.pending, taken);
	pthread_cond_signal(&w->written);
	pthread_mutex_unlock(&w->lock);
}

bool writer_watch(struct writer *w, struct write_backlog *backlog)
{
	pthread_mutex_lock(&w->lock);
	if (w->busy && ++w->busy_s == w->at.deadline_s) {
		char why[WHY_SIZE];
		snprintf(why, sizeof(why), "the %s has not responded for %d s", w->at.ops->medium,
			w->at.deadline_s);
		degrade(w, why, w->at.ops->is_disconnected != NULL);
	}
	bool degraded = w->queue.degraded;
	if (backlog)
		atomic_fetch_sub(&w->queued, (long long)backlog_limit(backlog, &w->queue));
	pthread_mutex_unlock(&w->lock);
	return degraded;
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
