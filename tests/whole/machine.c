// SPDX-License-Identifier: MIT
/* Unlike tests/unit/virtual_time.h, this clock has no threads to wait for, and starts at a fixed date. */
#include "tests/whole/machine.h"

#include "proto/base/thread_task.h"
#include "proto/base/mem.h"
#include "tests/prop/rng.h"
#include "tests/whole/world.h"

#include <event2/event.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/random.h>
#include <sys/timerfd.h>
#include <time.h>

#define UPTIME_US INT64_C(1000000000000) /* the monotonic clock at second 0 */

static int64_t now_us, alarm_at_us = INT64_MAX;
static int alarm_fd;
static struct rng rng;

void machine_boot(int now_s)
{
	now_us = now_s * INT64_C(1000000);
	rng.state = (uint64_t)now_s;
}

int64_t machine_now_ms(void)
{
	return now_us / 1000;
}

void machine_stall(int for_s)
{
	now_us += for_s * INT64_C(1000000);
	if (alarm_at_us < now_us)
		alarm_at_us = now_us;
}

void machine_settle(struct loop *loop)
{
	ensure(event_base_loop(loop_base(loop), EVLOOP_NONBLOCK) != -1);
}

void machine_step(struct loop *loop, int64_t until_ms)
{
	if (alarm_at_us > until_ms * 1000) {
		now_us = until_ms * 1000;
	} else {
		now_us = alarm_at_us;
		alarm_at_us = INT64_MAX;
		ensure(eventfd_write(alarm_fd, 1) == 0);
	}
	machine_settle(loop);
}

/* Work takes no time, so the clocks of processor time stand still. */
REPLACES int clock_gettime(clockid_t id, struct timespec *out)
{
	bool wall = id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE;
	int64_t us = now_us + (wall ? world_origin_wall_ms() * 1000 : UPTIME_US);

	if (id == CLOCK_THREAD_CPUTIME_ID || id == CLOCK_PROCESS_CPUTIME_ID)
		us = 0;
	*out = (struct timespec){.tv_sec = us / 1000000, .tv_nsec = us % 1000000 * 1000};
	return 0;
}

REPLACES int timerfd_create(int id UNUSED, int flags UNUSED)
{
	return eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
}

REPLACES int timerfd_settime(
	int fd, int flags, const struct itimerspec *value, struct itimerspec *old)
{
	ensure(flags == 0 && old == NULL);
	alarm_fd = fd;
	alarm_at_us = now_us + value->it_value.tv_sec * 1000000 + value->it_value.tv_nsec / 1000;
	return 0;
}

REPLACES ssize_t getrandom(void *out, size_t size_bytes, unsigned flags UNUSED)
{
	for (size_t i = 0; i < size_bytes; i++)
		((unsigned char *)out)[i] = (unsigned char)rng_next(&rng);
	return (ssize_t)size_bytes;
}

/* A thread would end at a different virtual time in each run, so its work is done at once. */
struct thread_task {
	struct loop_waker *waker;
	void (*done)(void *arg);
	void *arg;
};

REPLACES void thread_task_join(struct thread_task *a)
{
	loop_waker_free(a->waker);
	free(a);
}

static void thread_ended_cb(void *arg)
{
	struct thread_task ended = *(struct thread_task *)arg;

	thread_task_join(arg);
	ended.done(ended.arg);
}

REPLACES struct thread_task *thread_task_start(
	struct loop *loop, void (*work)(void *arg), void (*done)(void *arg), void *arg)
{
	struct thread_task *a = mem_alloc(sizeof(*a));

	*a = (struct thread_task){loop_waker_new(loop, thread_ended_cb, a), done, arg};
	work(arg);
	loop_waker_wake(a->waker);
	return a;
}
