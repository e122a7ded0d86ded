// SPDX-License-Identifier: MIT
/*
 * A writer is the thread that commits one queue of the store: state or results. Each queue has its
 * own thread, so that a disk that is busy with results delays no alert. The thread sends
 * completions to the loop through tell().
 */
#ifndef QUORATE_STORE_WRITER_H
#define QUORATE_STORE_WRITER_H

#include "coordinator/store/worker.h"

#include <pthread.h>

struct writer;

/* The dependencies and settings of a writer. Borrowed. */
struct writer_place {
	const struct backend_ops *ops;
	void *backend;
	struct store_clock *clock;
	enum queue_kind queue;
	int deadline_s; /* of one iteration of the thread: a commit, and the removal of old rows */
	void (*tell)(void *arg, struct completion *taken); /* from any thread */
	void (*left)(void *arg); /* called on the writer's thread just before it exits */
	void *arg;
};
struct writer *writer_start(const struct writer_place *place);
void writer_submit(struct writer *w, struct store_batch *taken);
/*
 * Enforces the deadline, and the limit of BACKLOG unless that is NULL. Call it once a second.
 * Returns whether the queue is degraded. The deadline is counted in calls, so a frozen process is
 * not mistaken for a slow disk.
 */
bool writer_watch(struct writer *w, struct write_backlog *backlog);
void writer_set_retention(struct writer *w, const struct retention *keep);
/* How many operations wait for their commit. */
int64_t writer_queued(const struct writer *w);
void writer_inject_fault(struct writer *w, int times);
/* Asks the thread to commit the pending batches, until STOP_AT_MS at the latest, and then to
 * exit. */
void writer_stop(struct writer *w, int64_t stop_at_ms);
/* Joins the thread, and frees the writer and its uncommitted batches. */
void writer_free(struct writer *w);
/* Abandons a thread that hangs in the kernel, without waiting. Nothing is freed, because the thread
 * may still use it. */
void writer_abandon(struct writer *w);

/* Starts a thread with signals blocked, because the loop's thread handles them. */
void store_thread_start(pthread_t *thread, void *(*run)(void *), void *arg);
/* Initializes a condition variable whose timeouts use CLOCK_MONOTONIC. */
void store_cond_init(pthread_cond_t *cond);
void store_cond_wait_until(pthread_cond_t *cond, pthread_mutex_t *lock, int64_t at_ms);

#endif
