// SPDX-License-Identifier: MIT
/* Iterates over all watched monitors, a few in each iteration of the event loop. */
#include "coordinator/verdicts/internal.h"

/*
 * Visiting this many monitors takes less than a millisecond. The event loop runs one step of each
 * task in turn, so with smaller steps a walk would mostly wait for other tasks.
 */
#define MONITORS_PER_STEP 64

#define CACHE_LINE_BYTES 64 /* as on x86-64 */

static void prefetch(const void *memory, size_t size_bytes)
{
	for (size_t at = 0; memory && at < size_bytes; at += CACHE_LINE_BYTES) {
		__builtin_prefetch((const char *)memory + at);
		/* Without a side effect, GCC removes the calls of this function. */
		__asm__ volatile("");
	}
}

void walk_prefetch(const struct watched_monitor *wd)
{
	prefetch(wd->w, sizeof(struct watch) + 3 * sizeof(struct watch_voter));
	prefetch(wd->evidence, 3 * sizeof(struct evidence));
	__builtin_prefetch(&wd->entry->m.type);
}

static bool walk_step(void *arg)
{
	struct walk *walk = arg;
	struct watched_monitor *wd;

	for (int i = 0; i < MONITORS_PER_STEP && (wd = walk->next); i++) {
		walk->next = wd->hh.next;
		if (walk->next) {
			prefetch(walk->next->hh.next, sizeof(*wd));
			walk_prefetch(walk->next);
		}
		walk->visit(wd);
	}
	if (walk->next)
		return true;
	bool again = walk->again;
	walk->walks = again;
	walk->again = false;
	walk->next = walk->v->watched;
	if (walk->done)
		walk->done(walk->v); /* may restart this walk */
	return again;
}

void walk_start(struct verdicts *v, enum walk_purpose purpose,
	void (*visit)(struct watched_monitor *wd), void (*done)(struct verdicts *v))
{
	struct walk *walk = &v->walk[purpose];

	walk->again = walk->walks;
	if (walk->walks)
		return;
	*walk = (struct walk){
		.v = v, .visit = visit, .done = done, .next = v->watched, .walks = true};
	task_start(&walk->task, v->c->loop, walk_step, walk);
}

void walks_remove_monitor(struct verdicts *v, const struct watched_monitor *wd)
{
	for (int i = 0; i < N_WALKS; i++)
		if (v->walk[i].next == wd)
			v->walk[i].next = wd->hh.next;
}

void walks_stop(struct verdicts *v)
{
	for (int i = 0; i < N_WALKS; i++)
		task_stop(&v->walk[i].task);
}
