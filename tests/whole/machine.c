// SPDX-License-Identifier: MIT
/* Unlike tests/unit/virtual_time.h, this clock has no threads to wait for, and starts at a fixed date. */
#include "tests/whole/machine.h"

#include "proto/base/thread_task.h"
#include "proto/base/mem.h"
#include "tests/prop/rng.h"

#include <event2/event.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/random.h>
#include <sys/timerfd.h>
#include <time.h>

#define UPTIME_US INT64_C(1000000000000) /* the monotonic clock at second 0 */

static int64_t now_us, origin_wall_ms;
static uint64_t time_seed;

/* Each machine has one loop, and random numbers of its own. */
static struct machine {
	int alarm_fd;
	int64_t alarm_at_us;
	struct rng rng;
} local = {.alarm_at_us = INT64_MAX}, remote = {.alarm_fd = -1, .alarm_at_us = INT64_MAX};
static struct machine *running = &local;
static struct loop *remote_loop;

void machine_boot(int64_t wall_ms, int now_s)
{
	origin_wall_ms = wall_ms;
	now_us = now_s * INT64_C(1000000);
	local.rng.state = (uint64_t)now_s;
}

void machine_seed_by_time(int seed)
{
	time_seed = (uint64_t)seed << 48;
}

struct loop *machine_boot_remote(uint64_t seed)
{
	remote.rng.state = ~seed;
	running = &remote;
	remote_loop = loop_new();
	running = &local;
	return remote_loop;
}

int64_t machine_now_ms(void)
{
	return now_us / 1000;
}

void machine_stall(int for_s)
{
	now_us += for_s * INT64_C(1000000);
}

void machine_settle(struct loop *loop)
{
	if (!loop)
		return;
	running = loop == remote_loop ? &remote : &local;
	ensure(event_base_loop(loop_base(loop), EVLOOP_NONBLOCK) != -1);
	running = &local;
}

void machine_step(struct loop *loop, int64_t until_ms)
{
	struct machine *next = !loop || remote.alarm_at_us < local.alarm_at_us ? &remote : &local;

	if (next->alarm_at_us > until_ms * 1000) {
		now_us = until_ms * 1000;
	} else {
		if (now_us < next->alarm_at_us)
			now_us = next->alarm_at_us;
		next->alarm_at_us = INT64_MAX;
		ensure(eventfd_write(next->alarm_fd, 1) == 0);
		if (next == &remote)
			machine_settle(remote_loop);
	}
	machine_settle(loop);
}

/* Work takes no time, so the clocks of processor time stand still. */
REPLACES int clock_gettime(clockid_t id, struct timespec *out)
{
	bool wall = id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE;
	int64_t us = now_us + (wall ? origin_wall_ms * 1000 : UPTIME_US);

	if (id == CLOCK_THREAD_CPUTIME_ID || id == CLOCK_PROCESS_CPUTIME_ID)
		us = 0;
	*out = (struct timespec){.tv_sec = us / 1000000, .tv_nsec = us % 1000000 * 1000};
	return 0;
}

REPLACES int timerfd_create(int id UNUSED, int flags UNUSED)
{
	running->alarm_fd = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
	running->alarm_at_us = INT64_MAX;
	return running->alarm_fd;
}

REPLACES int timerfd_settime(
	int fd, int flags, const struct itimerspec *value, struct itimerspec *old)
{
	struct machine *m = fd == remote.alarm_fd ? &remote : &local;

	ensure(flags == 0 && old == NULL && fd == m->alarm_fd);
	m->alarm_at_us = now_us + value->it_value.tv_sec * 1000000 + value->it_value.tv_nsec / 1000;
	return 0;
}

REPLACES ssize_t getrandom(void *out, size_t size_bytes, unsigned flags UNUSED)
{
	static int64_t seeded_at_us = -1;

	if (time_seed != 0 && seeded_at_us != now_us)
		running->rng.state = time_seed | (uint64_t)now_us;
	seeded_at_us = now_us;
	for (size_t i = 0; i < size_bytes; i++)
		((unsigned char *)out)[i] = (unsigned char)rng_next(&running->rng);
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

/* Their lookups would need a name server and real time. Releases that tests/compare builds lack their headers. */
struct notify;
REPLACES void forbidden_receivers_review_all(struct notify *notify);
REPLACES void forbidden_receivers_review_all(struct notify *notify UNUSED)
{
}

REPLACES bool receiver_lookups_are_busy(const struct notify *notify);
REPLACES bool receiver_lookups_are_busy(const struct notify *notify UNUSED)
{
	return true;
}
