// SPDX-License-Identifier: MIT
/*
 * A task is not in the list while its step runs, so that the step may free it. Tasks are scheduled
 * round-robin, so a long task does not make a short one wait.
 */
#include "proto/base/task.h"

#include "proto/base/clock.h"
#include "proto/base/i18n.h"

#include <utlist.h>

void stopwatch_begin(struct stopwatch *w)
{
	if (w && w->running++ == 0)
		w->began_us = clock_now_us();
}

void stopwatch_end(struct stopwatch *w)
{
	if (w && --w->running == 0)
		w->total_us += clock_now_us() - w->began_us;
}

static void turn_cb(void *arg)
{
	struct tasks *all = arg;
	int64_t until_us = clock_now_us() + TASKS_SLICE_US;

	while (all->first && clock_now_us() < until_us) {
		struct task *c = all->first;
		struct stopwatch *watch = c->watch;
		DL_DELETE(all->first, c);
		c->waits = false;
		if (c->before_step)
			c->before_step(c->owner);
		stopwatch_begin(watch);
		const struct translation *previous = i18n_use(c->catalog);
		bool more = c->step(c->arg);
		i18n_use(previous);
		stopwatch_end(watch);
		if (!more)
			continue;
		DL_APPEND(all->first, c);
		c->waits = true;
	}
	if (all->first)
		timer_set(&all->turn, 0);
}

void tasks_init(struct tasks *all, struct loop *loop)
{
	*all = (struct tasks){0};
	timer_init(&all->turn, loop, turn_cb, all);
}

void task_start(struct task *c, struct loop *loop, bool (*step)(void *arg), void *arg)
{
	struct tasks *all = loop_tasks(loop);

	task_stop(c);
	*c = (struct task){.all = all, .step = step, .arg = arg, .waits = true};
	DL_APPEND(all->first, c);
	if (!timer_is_set(&all->turn))
		timer_set(&all->turn, 0);
}

void task_stop(struct task *c)
{
	if (c->waits)
		DL_DELETE(c->all->first, c);
	c->waits = false;
}
