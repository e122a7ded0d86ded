// SPDX-License-Identifier: MIT
/*
 * The store without threads: SQLite commits and answers queries at once, unless a delay is set, and the
 * callbacks follow from the loop. The disk never fails, and nothing is pruned or verified.
 */
#include "tests/whole/disk.h"

#include "coordinator/store/verifier.h"
#include "coordinator/store/worker.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "tests/whole/machine.h"

#include <stdlib.h>
#include <utlist.h>

struct worker {
	const struct backend_ops *ops;
	void *backend;
	void (*wake)(void *arg);
	void *arg;
	struct completion *completions, **completions_end;
};

static void add_completion(struct worker *w, const struct completion *n)
{
	*w->completions_end = mem_alloc(sizeof(*n));
	**w->completions_end = *n;
	w->completions_end = &(*w->completions_end)->next;
	w->wake(w->arg);
}

static void commit(struct worker *w, struct store_batch *taken)
{
	char why[WHY_SIZE];

	taken->next = NULL;
	ensure(w->ops->commit(w->backend, taken->queue, taken, why) == 0);
	if (taken->error != STORE_OK)
		log_error("store.refused error=%d", taken->error);
	ensure(taken->error == STORE_OK);
	if (taken->done || taken->event_done)
		add_completion(w, &(struct completion){.kind = COMPLETION_DONE,
					  .done = taken->done,
					  .event_done = taken->event_done,
					  .sequence = taken->sequence,
					  .arg = taken->arg});
	store_batch_free(taken);
}

/* ---- delays */

/* A batch that waits for its commit, or else the response to a query, which gets stale meanwhile. */
struct pending {
	struct worker *worker;
	struct store_batch *batch;
	struct completion response;
	int64_t due_at_ms;
	struct pending *prev, *next;
};

static struct lane {
	int64_t delay_ms;
	struct pending *queue;
} lanes[DISK_LANES];

static void finish(const struct pending *p)
{
	if (p->batch)
		commit(p->worker, p->batch);
	else
		add_completion(p->worker, &p->response);
}

static void enqueue(struct lane *lane, const struct pending *p)
{
	if (lane->delay_ms == 0 && !lane->queue) {
		finish(p);
		return;
	}
	struct pending *copy = mem_alloc(sizeof(*copy));

	*copy = *p;
	copy->due_at_ms = machine_now_ms() + lane->delay_ms;
	DL_APPEND(lane->queue, copy);
}

void disk_set_delay(enum disk_lane lane, int64_t delay_ms)
{
	lanes[lane].delay_ms = delay_ms;
}

int64_t disk_next_ms(int64_t until_ms)
{
	for (const struct lane *lane = lanes; lane < lanes + DISK_LANES; lane++)
		if (lane->queue && lane->queue->due_at_ms < until_ms)
			until_ms = lane->queue->due_at_ms;
	return until_ms;
}

bool disk_finish(int64_t until_ms)
{
	bool found = false;

	for (struct lane *lane = lanes; lane < lanes + DISK_LANES; lane++)
		for (struct pending *p; (p = lane->queue) && p->due_at_ms <= until_ms;) {
			DL_DELETE(lane->queue, p);
			finish(p);
			free(p);
			found = true;
		}
	return found;
}

/* ---- the worker */

REPLACES struct worker *worker_start(const struct backend_ops *ops, void *backend,
	struct store_clock *clock UNUSED, void (*wake)(void *arg), void *arg)
{
	struct worker *w = mem_alloc(sizeof(*w));

	*w = (struct worker){ops, backend, wake, arg, NULL, &w->completions};
	return w;
}

REPLACES bool worker_stop(struct worker *w)
{
	disk_finish(INT64_MAX);
	for (struct completion *n = w->completions, *next; n; n = next) {
		next = n->next;
		completion_free(n);
	}
	free(w);
	return true;
}

REPLACES void worker_submit(struct worker *w, struct store_batch *taken)
{
	enqueue(&lanes[taken->queue == QUEUE_STATE ? DISK_STATE : DISK_RESULTS],
		&(struct pending){.worker = w, .batch = taken});
}

REPLACES void worker_ask(struct worker *w, struct query *taken)
{
	const struct completion response = {.kind = COMPLETION_LIST,
		.list = w->ops->query(w->backend, taken),
		.list_done = taken->done,
		.arg = taken->arg};

	ensure(response.list);
	enqueue(&lanes[DISK_QUERIES], &(struct pending){.worker = w, .response = response});
	free(taken->text);
	free(taken->monitor_text);
	free(taken->scope);
	free(taken->key);
	free(taken->after_key);
	free(taken);
}

REPLACES struct completion *worker_take_completions(struct worker *w)
{
	struct completion *first = w->completions;

	w->completions = NULL;
	w->completions_end = &w->completions;
	return first;
}

REPLACES void worker_set_retention(struct worker *w UNUSED, const struct retention *keep UNUSED)
{
}

REPLACES int64_t worker_results_queued(const struct worker *w UNUSED)
{
	return 0;
}

REPLACES const char *verifier_poll(struct verifier *v UNUSED)
{
	return NULL;
}

REPLACES void worker_watch(struct worker *w UNUSED, struct write_backlog *backlog UNUSED)
{
}
