// SPDX-License-Identifier: MIT
/*
 * The store without threads: SQLite commits and answers queries at once, and the callbacks follow
 * from the loop. The disk never fails, and nothing is pruned or verified.
 */
#include "tests/whole/machine.h"

#include "coordinator/store/verifier.h"
#include "coordinator/store/worker.h"
#include "proto/base/mem.h"

#include <stdlib.h>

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

REPLACES struct worker *worker_start(const struct backend_ops *ops, void *backend,
	struct store_clock *clock UNUSED, void (*wake)(void *arg), void *arg)
{
	struct worker *w = mem_alloc(sizeof(*w));

	*w = (struct worker){ops, backend, wake, arg, NULL, &w->completions};
	return w;
}

REPLACES bool worker_stop(struct worker *w)
{
	for (struct completion *n = w->completions, *next; n; n = next) {
		next = n->next;
		completion_free(n);
	}
	free(w);
	return true;
}

REPLACES void worker_submit(struct worker *w, struct store_batch *taken)
{
	char why[WHY_SIZE];

	taken->next = NULL;
	ensure(w->ops->commit(w->backend, taken->queue, taken, why) == 0);
	ensure(taken->error == STORE_OK);
	if (taken->done || taken->event_done)
		add_completion(w, &(struct completion){.kind = COMPLETION_DONE,
					  .done = taken->done,
					  .event_done = taken->event_done,
					  .sequence = taken->sequence,
					  .arg = taken->arg});
	store_batch_free(taken);
}

REPLACES void worker_ask(struct worker *w, struct query *taken)
{
	json_t *list = w->ops->query(w->backend, taken);

	ensure(list);
	add_completion(w, &(struct completion){.kind = COMPLETION_LIST,
				  .list = list,
				  .list_done = taken->done,
				  .arg = taken->arg});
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
