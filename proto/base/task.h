// SPDX-License-Identifier: MIT
/*
 * An incremental task: long work in small steps, so that it does not block the loop. All tasks
 * together get TASKS_SLICE_US of each turn of the loop, and other events are handled in between.
 * What a step reads may have changed since the previous step.
 */
#ifndef QUORATE_BASE_TASK_H
#define QUORATE_BASE_TASK_H

#include "proto/base/loop.h"

#define TASKS_SLICE_US 20000

struct tasks;
struct translation;

/* Accumulates elapsed time. Nested intervals are counted once. */
struct stopwatch {
	int64_t total_us, began_us;
	int running;
};
void stopwatch_begin(struct stopwatch *w); /* NULL: nothing happens */
void stopwatch_end(struct stopwatch *w);

/* Embedded and zeroed. Stop the task before its memory is freed. */
struct task {
	struct tasks *all;
	bool (*step)(void *arg);
	void *arg;
	bool waits;              /* the task is queued for its next step */
	struct stopwatch *watch; /* may be set after the start, and then times the steps */
	/* May be set after the start, and is then current during its steps (i18n.h). */
	const struct translation *catalog;
	/* May be set after the start, and is then called with `owner` before each step. */
	void (*before_step)(void *owner);
	void *owner;
	struct task *prev, *next;
};

/*
 * Calls STEP(arg) from the loop until it returns false. A step takes a millisecond at most, and its
 * last one may free C. From inside of a step, a task must not be started again if the step returns
 * true.
 */
void task_start(struct task *c, struct loop *loop, bool (*step)(void *arg), void *arg);
void task_stop(struct task *c); /* does nothing if the task is not started */

/* The queue of tasks. Each event loop has one. */
struct tasks {
	struct timer turn;
	struct task *first;
};
void tasks_init(struct tasks *all, struct loop *loop);
struct tasks *loop_tasks(struct loop *loop);

#endif
