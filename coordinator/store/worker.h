// SPDX-License-Identifier: MIT
/*
 * The threads of a store. State and results have two each: a writer, which commits batches in groups, and
 * a reader, which runs queries. So slow results delay no alert. The threads queue completions for the loop's
 * thread, and then call WAKE.
 */
#ifndef QUORATE_STORE_WORKER_H
#define QUORATE_STORE_WORKER_H

#include "coordinator/store/backend.h"

/* A completion is a message from a store thread to the loop's thread. The comments name the kinds that use
 * each field. */
enum completion_kind {
	COMPLETION_DONE,
	COMPLETION_HEALTH,
	COMPLETION_DISK,
	COMPLETION_LIST,
	COMPLETION_LOSS
};

struct completion {
	struct completion *next;
	enum completion_kind kind;
	enum store_error error;
	store_done_fn done; /* DONE; if both are NULL, the completion is only logged */
	store_event_fn event_done;
	int64_t sequence;
	store_list_fn list_done; /* LIST */
	void *arg;
	json_t *list;          /* owned */
	enum queue_kind queue; /* HEALTH */
	bool unreachable;
	enum disk_level level; /* DISK */
	struct disk_space space;
	const char *put_aside;       /* see damage() in backend.h */
	struct lost_commits lost;    /* LOSS */
	struct results_room results; /* without the limits */
	char *detail; /* DONE with STORE_FAILED: why; HEALTH: why, or NULL when commits work again; owned */
};
void completion_free(struct completion *n);

struct worker;
struct store_clock;
struct worker *worker_start(const struct backend_ops *ops, void *backend, struct store_clock *clock,
	void (*wake)(void *arg), void *arg);
/* Commits the pending batches and stops the threads. Returns false if a thread has not exited within the
 * backend's stop_ms. That thread is then abandoned, and W and the backend are not freed, because it may
 * still use them. */
MUST_CHECK bool worker_stop(struct worker *w);
void worker_submit(struct worker *w, struct store_batch *taken);
void worker_ask(struct worker *w, struct query *taken);
/* Times out threads that hang, and keeps the pending state within the limit of BACKLOG. Call it once a
 * second. */
struct write_backlog;
void worker_watch(struct worker *w, struct write_backlog *backlog);
/* Returns the queued completions, oldest first; the caller frees them. */
struct completion *worker_take_completions(struct worker *w);
void worker_set_retention(struct worker *w, const struct retention *keep);
int64_t worker_results_queued(const struct worker *w);
void worker_inject_fault(struct worker *w, enum queue_kind queue, int times);

#endif
