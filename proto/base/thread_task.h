// SPDX-License-Identifier: MIT
/*
 * Runs blocking work, such as one long library call, in a temporary thread while the loop
 * continues. No other thread may access the data of WORK meanwhile.
 */
#ifndef QUORATE_BASE_THREAD_TASK_H
#define QUORATE_BASE_THREAD_TASK_H

#include "proto/base/loop.h"

struct thread_task;
/* Calls WORK(arg) in a thread of its own, and then DONE(arg) from the loop. The result is valid
 * until DONE is called. */
struct thread_task *thread_task_start(
	struct loop *loop, void (*work)(void *arg), void (*done)(void *arg), void *arg);
/* Waits for the end of WORK. DONE is not called. */
void thread_task_join(struct thread_task *a);

#endif
