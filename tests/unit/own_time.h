// SPDX-License-Identifier: MIT
/*
 * A monotonic clock for tests of limits, back-offs and intervals. It hardly moves while the program waits
 * for a processor, so that "within 150 ms" holds beside any other work on the machine: the timers of what
 * is tested go by the same clock. It takes the place of libc's clock_gettime() in the whole program,
 * libraries included; one file of a program includes this header. The other clocks are the kernel's, so
 * tests of what the kernel measures do without it. Where the kernel does not say how long a thread waited
 * (/proc/self/task/TID/schedstat), this clock is the kernel's, too.
 */
#ifndef QUORATE_TESTS_OWN_TIME_H
#define QUORATE_TESTS_OWN_TIME_H

#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#define OWN_TIME_SECOND_NS INT64_C(1000000000)
#define OWN_TIME_LOOK_NS   200000 /* the kernel is asked at most so often */
#define OWN_TIME_SLOWEST   4 /* a second takes at most so many of the kernel's: tests have to end */
#define OWN_TIME_WALL_S    1000000000 /* a later instant is one of the wall clock */

int clock_gettime(clockid_t id, struct timespec *out);

static _Atomic int64_t own_time_waited_ns; /* by all threads together, until the last look */
static _Atomic int64_t own_time_told_ns;   /* the newest instant that anybody was told */

/* What one thread waited since it began; 0 when the kernel does not say, or the thread has ended. */
static int64_t own_time_waited_by(int tasks, const char *thread)
{
	char path[NAME_MAX + 16], text[96] = "";
	long long ran_ns, ns = 0;

	snprintf(path, sizeof(path), "%s/schedstat", thread);
	int fd = openat(tasks, path, O_RDONLY | O_CLOEXEC);
	if (fd == -1)
		return 0;
	if (read(fd, text, sizeof(text) - 1) <= 0 || sscanf(text, "%lld %lld", &ran_ns, &ns) != 2)
		ns = 0;
	close(fd);
	return ns;
}

static int64_t own_time_waited_by_all(void)
{
	_Alignas(struct dirent64) char room[16384];
	int tasks = open("/proc/self/task", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	int64_t sum_ns = 0;
	ssize_t n;

	while (tasks != -1 && (n = getdents64(tasks, room, sizeof(room))) > 0)
		for (ssize_t at = 0; at < n;) {
			const struct dirent64 *entry = (const void *)(room + at);
			if (entry->d_name[0] != '.')
				sum_ns += own_time_waited_by(tasks, entry->d_name);
			at += entry->d_reclen;
		}
	if (tasks != -1)
		close(tasks);
	return sum_ns;
}

/* Only the main thread looks: a descriptor that another one opened for a moment would disturb tests that
 * count theirs. A thread that ends takes what it waited out of the sum. */
static void own_time_look(int64_t now_ns)
{
	static int64_t looked_at_ns, before_ns;
	int64_t passed_ns = now_ns - looked_at_ns,
		most_ns = passed_ns - passed_ns / OWN_TIME_SLOWEST;
	int kept = errno;

	if (passed_ns < OWN_TIME_LOOK_NS || getpid() != gettid())
		return;
	int64_t sum_ns = own_time_waited_by_all(), more_ns = sum_ns - before_ns;
	if (looked_at_ns != 0 && more_ns > 0)
		own_time_waited_ns += more_ns < most_ns ? more_ns : most_ns;
	before_ns = sum_ns;
	looked_at_ns = now_ns;
	errno = kept;
}

/* A thread that read the clock before the last look may have been told more than it says now. */
static int64_t own_time_never_back(int64_t ns)
{
	int64_t told_ns = own_time_told_ns;

	while (ns > told_ns && !atomic_compare_exchange_weak(&own_time_told_ns, &told_ns, ns))
		;
	return ns > told_ns ? ns : told_ns;
}

/* libc's own function, which reads the time without a system call. A program asks some million times. */
static int own_time_of_kernel(clockid_t id, struct timespec *out)
{
	static int (*_Atomic libc)(clockid_t id, struct timespec * out);

	if (!libc)
		libc = (int (*)(clockid_t, struct timespec *))dlsym(RTLD_NEXT, "clock_gettime");
	return libc(id, out);
}

static struct timespec own_time_spec(int64_t ns)
{
	return (struct timespec){
		.tv_sec = ns / OWN_TIME_SECOND_NS, .tv_nsec = ns % OWN_TIME_SECOND_NS};
}

int clock_gettime(clockid_t id, struct timespec *out)
{
	int rc = own_time_of_kernel(id, out);

	if (rc != 0 || (id != CLOCK_MONOTONIC && id != CLOCK_MONOTONIC_COARSE))
		return rc;
	int64_t now_ns = out->tv_sec * OWN_TIME_SECOND_NS + out->tv_nsec;
	own_time_look(now_ns);
	*out = own_time_spec(own_time_never_back(now_ns - own_time_waited_ns));
	return 0;
}

/* The kernel's clock is ahead of this one. A thread that gave it a deadline of this clock would wake
 * at once, again and again, and keep a processor busy. */
int pthread_cond_timedwait(
	pthread_cond_t *cond, pthread_mutex_t *lock, const struct timespec *until)
{
	if (until->tv_sec >= OWN_TIME_WALL_S)
		return pthread_cond_clockwait(cond, lock, CLOCK_REALTIME, until);
	struct timespec later = own_time_spec(
		until->tv_sec * OWN_TIME_SECOND_NS + until->tv_nsec + own_time_waited_ns);
	return pthread_cond_clockwait(cond, lock, CLOCK_MONOTONIC, &later);
}

#endif
