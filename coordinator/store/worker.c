// SPDX-License-Identifier: MIT
/*
 * The threads of a store: a writer and a reader for each queue. The lock protects completions, stopping, running, and the queries
 * and busy_s of the readers.
 */
#include "coordinator/store/writer.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <signal.h>
#include <stdlib.h>

#define SLOW_STOP_MS   1500
#define LAST_COMMIT_MS 500 /* no commit begins later than this before the end of a limited stop */
/* No alert waits for results, and some work on them is slow, such as the index after an upgrade. */
#define RESULTS_DEADLINE_S 60

/* Answers the queries about one queue, in the order in which they came. */
struct reader {
	struct worker *worker;
	pthread_t thread;
	pthread_cond_t asked;
	struct query *questions, **questions_end;
	const struct query *current; /* NULL: none, or its callback was called already */
	bool busy;
	int busy_s; /* how often worker_watch() has seen the thread busy since a query succeeded */
};

struct worker {
	const struct backend_ops *ops;
	void *backend;
	void (*wake)(void *arg);
	void *arg;
	pthread_mutex_t lock;
	pthread_cond_t ended;
	struct completion *completions, **completions_end;
	bool stopping;
	int running;
	struct writer *writer[QUEUE_COUNT];
	struct reader reader[QUEUE_COUNT];
};

void completion_free(struct completion *n)
{
	json_decref(n->list);
	free(n->detail);
	free(n);
}

static void query_free(struct query *q)
{
	free(q->text);
	free(q->monitor_text);
	free(q->scope);
	free(q->key);
	free(q->after_key);
	free(q);
}

/* ---- threads */

void store_cond_init(pthread_cond_t *cond)
{
	pthread_condattr_t attr;
	pthread_condattr_init(&attr);
	pthread_condattr_setclock(&attr, CLOCK_MONOTONIC);
	pthread_cond_init(cond, &attr);
	pthread_condattr_destroy(&attr);
}

void store_cond_wait_until(pthread_cond_t *cond, pthread_mutex_t *lock, int64_t at_ms)
{
	struct timespec ts = {at_ms / 1000, at_ms % 1000 * 1000000};
	(void)pthread_cond_timedwait(cond, lock, &ts);
}

void store_thread_start(pthread_t *thread, void *(*run)(void *), void *arg)
{
	sigset_t all, old;
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	ensure(pthread_create(thread, NULL, run, arg) == 0);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
}

/* ---- what threads tell */

/* The caller holds the lock. */
static void add_completion(struct worker *w, struct completion *n)
{
	*w->completions_end = n;
	w->completions_end = &n->next;
	w->wake(w->arg);
}

static void tell(void *worker, struct completion *n)
{
	struct worker *w = worker;
	pthread_mutex_lock(&w->lock);
	add_completion(w, n);
	pthread_mutex_unlock(&w->lock);
}

static void thread_left(void *worker)
{
	struct worker *w = worker;
	pthread_mutex_lock(&w->lock);
	w->running--;
	pthread_cond_broadcast(&w->ended);
	pthread_mutex_unlock(&w->lock);
}

/* ---- readers */

/* LIST is taken; NULL: the query failed. The caller holds the lock. */
static void answer(struct worker *w, const struct query *q, json_t *list)
{
	struct completion *n = mem_alloc(sizeof(*n));
	n->kind = COMPLETION_LIST;
	n->list = list;
	n->error = n->list ? STORE_OK : STORE_FAILED;
	n->list_done = q->done;
	n->arg = q->arg;
	add_completion(w, n);
}

static void *reader_run(void *arg)
{
	struct reader *r = arg;
	struct worker *w = r->worker;
	pthread_mutex_lock(&w->lock);
	while (!w->stopping) {
		struct query *q = r->questions;
		if (!q) {
			pthread_cond_wait(&r->asked, &w->lock);
			continue;
		}
		r->questions = q->next;
		if (!r->questions)
			r->questions_end = &r->questions;
		r->current = q;
		r->busy = true;
		pthread_mutex_unlock(&w->lock);
		json_t *list = w->ops->query(w->backend, q);
		pthread_mutex_lock(&w->lock);
		r->busy = false;
		if (list)
			r->busy_s = 0;
		if (r->current)
			answer(w, q, list);
		else
			json_decref(list);
		r->current = NULL;
		query_free(q);
	}
	pthread_mutex_unlock(&w->lock);
	thread_left(w);
	return NULL;
}

/* While commits fail, queries that wait for a reader that hangs fail too, so that they do not pile up. The caller holds the lock. */
static void reader_watch(struct reader *r, bool degraded)
{
	r->busy_s = r->busy && degraded ? r->busy_s + 1 : 0;
	if (r->busy_s < r->worker->ops->deadline_s)
		return;
	if (r->current)
		answer(r->worker, r->current, NULL);
	r->current = NULL;
	for (struct query *q; (q = r->questions);) {
		r->questions = q->next;
		answer(r->worker, q, NULL);
		query_free(q);
	}
	r->questions_end = &r->questions;
}

static void reader_start(struct worker *w, struct reader *r)
{
	r->worker = w;
	r->questions_end = &r->questions;
	store_cond_init(&r->asked);
	store_thread_start(&r->thread, reader_run, r);
}

static void reader_clear(struct reader *r)
{
	pthread_join(r->thread, NULL);
	for (struct query *q = r->questions, *next; q; q = next) {
		next = q->next;
		query_free(q);
	}
	pthread_cond_destroy(&r->asked);
}

/* ---- start and end */

struct worker *worker_start(const struct backend_ops *ops, void *backend, struct store_clock *clock,
	void (*wake)(void *arg), void *arg)
{
	struct worker *w = mem_alloc(sizeof(*w));
	w->ops = ops;
	w->backend = backend;
	w->wake = wake;
	w->arg = arg;
	w->completions_end = &w->completions;
	w->running = 2 * QUEUE_COUNT;
	pthread_mutex_init(&w->lock, NULL);
	store_cond_init(&w->ended);
	for (int k = 0; k < QUEUE_COUNT; k++) {
		const struct writer_place place = {ops, backend, clock, (enum queue_kind)k,
			k == QUEUE_STATE ? ops->deadline_s : RESULTS_DEADLINE_S, tell, thread_left,
			w};
		w->writer[k] = writer_start(&place);
		reader_start(w, &w->reader[k]);
	}
	return w;
}

/* The caller holds the lock. Returns whether all threads have ended. */
static bool await_threads(struct worker *w, int64_t until_ms)
{
	while (w->running > 0 && clock_now_ms() < until_ms)
		store_cond_wait_until(&w->ended, &w->lock, until_ms);
	return w->running == 0;
}

/* Returns whether all threads have ended in time. */
static bool end_threads(struct worker *w)
{
	int64_t now_ms = clock_now_ms(), limit_ms = w->ops->stop_ms;
	for (int k = 0; k < QUEUE_COUNT; k++)
		writer_stop(
			w->writer[k], limit_ms ? now_ms + limit_ms - LAST_COMMIT_MS : INT64_MAX);
	pthread_mutex_lock(&w->lock);
	w->stopping = true;
	for (int k = 0; k < QUEUE_COUNT; k++)
		pthread_cond_signal(&w->reader[k].asked);
	if (!await_threads(w, now_ms + (limit_ms ? limit_ms : SLOW_STOP_MS)) && !limit_ms) {
		log_warning(
			"store.closing detail=\"the disk is slow; waiting for the last commits\"");
		while (w->running > 0)
			pthread_cond_wait(&w->ended, &w->lock);
	}
	bool ended = w->running == 0;
	pthread_mutex_unlock(&w->lock);
	return ended;
}

bool worker_stop(struct worker *w)
{
	bool ended = end_threads(w);
	for (int k = 0; k < QUEUE_COUNT && !ended; k++) {
		writer_abandon(w->writer[k]);
		pthread_detach(w->reader[k].thread);
	}
	if (!ended)
		return false;
	for (int k = 0; k < QUEUE_COUNT; k++) {
		writer_free(w->writer[k]);
		reader_clear(&w->reader[k]);
	}
	for (struct completion *n = w->completions, *next; n; n = next) {
		next = n->next;
		completion_free(n);
	}
	pthread_cond_destroy(&w->ended);
	pthread_mutex_destroy(&w->lock);
	free(w);
	return true;
}

/* ---- the loop's side */

void worker_submit(struct worker *w, struct store_batch *taken)
{
	writer_submit(w->writer[taken->queue], taken);
}

void worker_ask(struct worker *w, struct query *taken)
{
	bool results = taken->kind == QUERY_RESULTS || taken->kind == QUERY_HISTORY;
	struct reader *r = &w->reader[results ? QUEUE_RESULTS : QUEUE_STATE];
	taken->next = NULL;
	pthread_mutex_lock(&w->lock);
	*r->questions_end = taken;
	r->questions_end = &taken->next;
	pthread_cond_signal(&r->asked);
	pthread_mutex_unlock(&w->lock);
}

void worker_watch(struct worker *w, struct write_backlog *backlog)
{
	bool degraded = writer_watch(w->writer[QUEUE_STATE], backlog);

	(void)writer_watch(w->writer[QUEUE_RESULTS], NULL);
	pthread_mutex_lock(&w->lock);
	for (int k = 0; k < QUEUE_COUNT; k++)
		reader_watch(&w->reader[k], degraded);
	pthread_mutex_unlock(&w->lock);
}

struct completion *worker_take_completions(struct worker *w)
{
	pthread_mutex_lock(&w->lock);
	struct completion *first = w->completions;
	w->completions = NULL;
	w->completions_end = &w->completions;
	pthread_mutex_unlock(&w->lock);
	return first;
}

void worker_set_retention(struct worker *w, const struct retention *keep)
{
	for (int k = 0; k < QUEUE_COUNT; k++)
		writer_set_retention(w->writer[k], keep);
}

int64_t worker_results_queued(const struct worker *w)
{
	return writer_queued(w->writer[QUEUE_RESULTS]);
}

void worker_inject_fault(struct worker *w, enum queue_kind queue, int times)
{
	writer_inject_fault(w->writer[queue], times);
}
