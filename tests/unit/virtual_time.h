// SPDX-License-Identifier: MIT
/*
 * A clock that the test moves. One file of a program includes this header, after <cmocka.h>.
 *
 *   test_advance(loop, ms)              moves the clock; each timer runs at its own instant
 *   test_wait(loop, condition)          waits for sockets and threads while the clock stands still
 *   test_advance_until(loop, condition) goes from timer to timer; returns the milliseconds passed
 *   loop_run(loop)                      goes from timer to timer, too, until loop_stop()
 *
 * The clock moves only when the loop has no events and all other threads sleep. A thread that
 * sleeps on a real timer, as nanomsg's does before it reconnects, looks idle: use test_wait() for
 * it. Callbacks may call loop_stop() only under loop_run(). There is one loop at a time.
 *
 * Our code has this clock in all threads. Libraries have it in the main thread only.
 */
#ifndef QUORATE_TESTS_VIRTUAL_TIME_H
#define QUORATE_TESTS_VIRTUAL_TIME_H

#include "proto/base/clock.h"
#include "proto/base/loop.h"
#include "proto/base/mem.h"

#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <event2/event.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#define TEST_GUARD_MS     60000  /* real time, against hangs */
#define TEST_HORIZON_MS   600000 /* virtual time, for a condition that never holds */
#define VIRTUAL_SECOND_US INT64_C(1000000)
#define VIRTUAL_START_US  (1000000 * VIRTUAL_SECOND_US)
#define VIRTUAL_NEVER     INT64_MAX
#define VIRTUAL_SLEEPERS  16

/* A thread in pthread_cond_timedwait(). */
struct virtual_sleeper {
	pthread_cond_t *cond; /* NULL: the entry is free */
	pthread_mutex_t *mutex;
	int64_t until_us;
};

static struct {
	_Atomic int64_t now_us;
	int64_t wall_ahead_us;
	int alarm_fd; /* the loop's timerfd */
	int64_t alarm_at_us;
	long events; /* that the main thread has received */
	pthread_mutex_t mutex;
	struct virtual_sleeper sleeper[VIRTUAL_SLEEPERS];
} virtual = {.now_us = VIRTUAL_START_US,
	.alarm_at_us = VIRTUAL_NEVER,
	.mutex = PTHREAD_MUTEX_INITIALIZER};

static thread_local bool virtual_main_thread;

static inline int64_t virtual_us(const struct timespec *t)
{
	if (t->tv_sec >= VIRTUAL_NEVER / VIRTUAL_SECOND_US)
		return VIRTUAL_NEVER;
	return t->tv_sec * VIRTUAL_SECOND_US + t->tv_nsec / 1000;
}

static inline struct timespec virtual_timespec(int64_t us)
{
	return (struct timespec){
		.tv_sec = us / VIRTUAL_SECOND_US, .tv_nsec = us % VIRTUAL_SECOND_US * 1000};
}

static inline int virtual_real_clock(clockid_t id, struct timespec *out)
{
	static int (*_Atomic libc)(clockid_t id, struct timespec * out);

	if (!libc)
		libc = (int (*)(clockid_t, struct timespec *))dlsym(RTLD_NEXT, "clock_gettime");
	return libc(id, out);
}

static inline int64_t virtual_real_us(clockid_t id)
{
	struct timespec t;

	ensure(virtual_real_clock(id, &t) == 0);
	return virtual_us(&t);
}

/* The wall clock starts at the real date, by which certificates are verified. */
__attribute__((constructor)) static void virtual_start(void)
{
	int64_t wall_us = virtual_real_us(CLOCK_REALTIME);

	virtual.wall_ahead_us = wall_us - wall_us % VIRTUAL_SECOND_US - VIRTUAL_START_US;
	virtual_main_thread = true;
}

/* ---- moving the clock */

static inline long virtual_sleeps_of_others(void)
{
	struct rusage all, own;

	ensure(getrusage(RUSAGE_SELF, &all) == 0 && getrusage(RUSAGE_THREAD, &own) == 0);
	return all.ru_nvcsw - own.ru_nvcsw;
}

static inline bool virtual_thread_sleeps(int threads, const char *thread)
{
	char path[300], stat[128] = "";

	snprintf(path, sizeof(path), "%s/stat", thread);
	int fd = openat(threads, path, O_RDONLY | O_CLOEXEC);
	if (fd == -1)
		return false; /* it has just ended */
	const char *name_end = read(fd, stat, sizeof(stat) - 1) > 0 ? strrchr(stat, ')') : NULL;
	close(fd);
	return name_end && name_end[2] == 'S';
}

/* The count reveals a thread that woke another one and fell asleep during the scan. */
static inline bool virtual_others_sleep(void)
{
	static DIR *threads;
	long sleeps = virtual_sleeps_of_others();

	if (!threads)
		threads = opendir("/proc/self/task");
	ensure(threads != NULL);
	rewinddir(threads);
	for (const struct dirent *t; (t = readdir(threads));)
		if (t->d_name[0] != '.' && atoi(t->d_name) != getpid() &&
			!virtual_thread_sleeps(dirfd(threads), t->d_name))
			return false;
	return sleeps == virtual_sleeps_of_others();
}

static inline struct virtual_sleeper virtual_sleeper_at(int i)
{
	pthread_mutex_lock(&virtual.mutex);
	struct virtual_sleeper s = virtual.sleeper[i];
	pthread_mutex_unlock(&virtual.mutex);
	return s;
}

/* Moves the clock as if a callback took so long. Timers that become due run late. */
static inline void test_spend_us(int64_t us)
{
	virtual.now_us += us;
	for (int i = 0; i < VIRTUAL_SLEEPERS; i++) {
		struct virtual_sleeper s = virtual_sleeper_at(i);
		if (!s.cond || s.until_us > virtual.now_us)
			continue;
		pthread_mutex_lock(s.mutex);
		pthread_cond_broadcast(s.cond);
		pthread_mutex_unlock(s.mutex);
	}
	if (virtual.alarm_at_us > virtual.now_us)
		return;
	virtual.alarm_at_us = VIRTUAL_NEVER;
	ensure(eventfd_write(virtual.alarm_fd, 1) == 0);
}

/* Moves the clock to the next timer, but not beyond LIMIT_US. False: there is neither. */
static inline bool virtual_step(int64_t limit_us)
{
	int64_t next_us = virtual.alarm_at_us < limit_us ? virtual.alarm_at_us : limit_us;

	for (int i = 0; i < VIRTUAL_SLEEPERS; i++) {
		struct virtual_sleeper s = virtual_sleeper_at(i);
		if (s.cond && s.until_us < next_us)
			next_us = s.until_us;
	}
	if (next_us == VIRTUAL_NEVER)
		return false;
	test_spend_us(next_us > virtual.now_us ? next_us - virtual.now_us : 0);
	return true;
}

/* Yields the processor. Fails the test if a wait since the real instant SINCE_US hangs. */
static inline void virtual_pause(int64_t since_us, const char *what)
{
	int64_t waited_us = virtual_real_us(CLOCK_MONOTONIC) - since_us;

	if (waited_us > TEST_GUARD_MS * INT64_C(1000))
		fail_msg("timeout after %d ms of real time: %s", TEST_GUARD_MS, what);
	usleep(waited_us < 8000 ? 50 + (useconds_t)waited_us / 4 : 2000);
}

static inline void test_turn(struct loop *loop)
{
	ensure(event_base_loop(loop_base(loop), EVLOOP_NONBLOCK) != -1);
}

/* Runs the loop until everything is idle. Returns whether there were any events. */
static inline bool test_settle(struct loop *loop)
{
	int64_t since_us = virtual_real_us(CLOCK_MONOTONIC);
	long at_first = virtual.events;

	for (;;) {
		test_turn(loop);
		long before = virtual.events;
		if (!virtual_others_sleep()) {
			virtual_pause(since_us, "a thread is busy");
			continue;
		}
		test_turn(loop);
		if (virtual.events == before)
			return before != at_first;
	}
}

static inline void test_advance(struct loop *loop, int64_t ms)
{
	int64_t until_us = virtual.now_us + ms * 1000;

	for (test_settle(loop); virtual.now_us < until_us; test_settle(loop))
		virtual_step(until_us);
}

#define test_wait(loop, condition)                                                                 \
	do {                                                                                       \
		int64_t since_us_ = virtual_real_us(CLOCK_MONOTONIC);                              \
		while (test_turn(loop), !(condition))                                              \
			virtual_pause(since_us_, #condition);                                      \
	} while (0)

/* The condition may cause events, for example by writing to a socket. They come first. */
#define test_advance_until(loop, condition)                                                        \
	({                                                                                         \
		int64_t from_ms_ = clock_now_ms();                                                 \
		while (test_settle(loop), !(condition)) {                                          \
			if (clock_now_ms() - from_ms_ >= TEST_HORIZON_MS)                          \
				fail_msg("timeout in virtual time: %s", #condition);               \
			if (!test_settle(loop))                                                    \
				virtual_step((from_ms_ + TEST_HORIZON_MS) * 1000);                 \
		}                                                                                  \
		clock_now_ms() - from_ms_;                                                         \
	})

/* ---- the functions that are replaced */

int64_t clock_now_us(void)
{
	return virtual.now_us;
}

int64_t clock_now_ms(void)
{
	return clock_now_us() / 1000;
}

int64_t clock_wall_us(void)
{
	return clock_now_us() + virtual.wall_ahead_us;
}

int64_t clock_wall_ms(void)
{
	return clock_wall_us() / 1000;
}

int clock_gettime(clockid_t id, struct timespec *out)
{
	bool monotonic = id == CLOCK_MONOTONIC || id == CLOCK_MONOTONIC_COARSE ||
			 id == CLOCK_MONOTONIC_RAW || id == CLOCK_BOOTTIME;

	if (!virtual_main_thread || (!monotonic && id != CLOCK_REALTIME))
		return virtual_real_clock(id, out);
	*out = virtual_timespec(monotonic ? clock_now_us() : clock_wall_us());
	return 0;
}

/* A new loop. Its alarm is an eventfd, which becomes readable without a delay. */
int timerfd_create(int id UNUSED, int flags UNUSED)
{
	virtual.alarm_at_us = VIRTUAL_NEVER;
	return eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
}

int timerfd_settime(int fd, int flags, const struct itimerspec *value, struct itimerspec *old)
{
	ensure(flags == 0 && old == NULL);
	virtual.alarm_fd = fd;
	virtual.alarm_at_us = virtual.now_us + virtual_us(&value->it_value);
	return 0;
}

/* Where the loop would block, the clock moves instead. */
int epoll_wait(int epoll, struct epoll_event *events, int size, int timeout_ms)
{
	if (!virtual_main_thread)
		return epoll_pwait(epoll, events, size, timeout_ms, NULL);
	int64_t since_us = virtual_real_us(CLOCK_MONOTONIC),
		until_us = timeout_ms < 0 ? VIRTUAL_NEVER
					  : virtual.now_us + timeout_ms * INT64_C(1000);
	for (bool asleep = false;;) {
		int n = epoll_pwait(epoll, events, size, 0, NULL);
		if (n != 0 || virtual.now_us >= until_us) {
			virtual.events += n > 0 ? n : 0;
			return n;
		}
		if (asleep && virtual_step(until_us))
			asleep = false;
		else if (asleep || !(asleep = virtual_others_sleep()))
			virtual_pause(since_us, "the loop has no events");
	}
}

/* For deadlines of the monotonic clock. The main thread cannot move the clock while it waits, so it
 * gets the remaining time as real time. */
int pthread_cond_timedwait(
	pthread_cond_t *cond, pthread_mutex_t *mutex, const struct timespec *until)
{
	int64_t until_us = virtual_us(until);
	struct virtual_sleeper *s = virtual.sleeper;

	if (virtual_main_thread) {
		struct timespec real = virtual_timespec(
			virtual_real_us(CLOCK_MONOTONIC) + until_us - virtual.now_us);
		return pthread_cond_clockwait(cond, mutex, CLOCK_MONOTONIC, &real);
	}
	pthread_mutex_lock(&virtual.mutex);
	while (s->cond)
		ensure(++s < virtual.sleeper + VIRTUAL_SLEEPERS);
	*s = (struct virtual_sleeper){cond, mutex, until_us};
	pthread_mutex_unlock(&virtual.mutex);
	if (virtual.now_us < until_us)
		pthread_cond_wait(cond, mutex);
	pthread_mutex_lock(&virtual.mutex);
	s->cond = NULL;
	pthread_mutex_unlock(&virtual.mutex);
	return virtual.now_us < until_us ? 0 : ETIMEDOUT;
}

#endif
