// SPDX-License-Identifier: MIT
/*
 * The calls that read a clock or wait, on the virtual clock. Only quorate's programs get all of
 * them. Others, such as nginx or date, get its wall clock, and wait in real time.
 */
#include "tests/e2e/clock/shared.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <unistd.h>

#define REAL(name)                                                                                 \
	({                                                                                         \
		static typeof(name) *_Atomic real;                                                 \
		if (!real)                                                                         \
			real = (typeof(name) *)dlsym(RTLD_NEXT, #name);                            \
		real;                                                                              \
	})

struct shared_clock *shared;
static bool is_ours;
static const _Atomic int64_t no_offset, *wall_offset_s = &no_offset; /* of this program alone */

/* ---- clocks */

static int64_t ns_of(const struct timespec *t)
{
	return t->tv_sec >= NEVER / SECOND_NS / 2 ? NEVER / 2 : t->tv_sec * SECOND_NS + t->tv_nsec;
}

int64_t clock_real_ns(clockid_t id)
{
	struct timespec t;

	REAL(clock_gettime)(id, &t);
	return ns_of(&t);
}

int64_t clock_virtual_ns(void)
{
	return shared->began_ns + (clock_real_ns(CLOCK_MONOTONIC) - shared->began_ns) / SLOWDOWN +
	       shared->skipped_ns;
}

int clock_gettime(clockid_t id, struct timespec *out)
{
	bool is_wall = id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE;
	bool is_coarse = id == CLOCK_REALTIME_COARSE || id == CLOCK_MONOTONIC_COARSE;
	bool is_monotonic = id == CLOCK_MONOTONIC || id == CLOCK_MONOTONIC_COARSE ||
			    id == CLOCK_MONOTONIC_RAW || id == CLOCK_BOOTTIME;

	if (!shared || !(is_wall || (is_monotonic && is_ours)))
		return REAL(clock_gettime)(id, out);
	int64_t ns = clock_virtual_ns();

	/* The probe finds the offset of the two clocks by their common ticks. */
	ns += (is_wall ? shared->wall_ahead_ns + *wall_offset_s * SECOND_NS : 0) -
	      (is_coarse ? ns % 1'000'000 : 0);
	*out = (struct timespec){.tv_sec = ns / SECOND_NS, .tv_nsec = ns % SECOND_NS};
	return 0;
}

int gettimeofday(struct timeval *restrict out, [[maybe_unused]] void *restrict zone)
{
	struct timespec t;

	clock_gettime(CLOCK_REALTIME, &t);
	*out = (struct timeval){.tv_sec = t.tv_sec, .tv_usec = t.tv_nsec / 1000};
	return 0;
}

time_t time(time_t *out)
{
	struct timespec t;

	clock_gettime(CLOCK_REALTIME, &t);
	return out ? *out = t.tv_sec : t.tv_sec;
}

/* ---- waits */

static thread_local volatile sig_atomic_t was_woken;

static void note_wake([[maybe_unused]] int signal)
{
	was_woken = true;
}

/* Registers a wait. Until the caller blocks with the mask OPEN, the keeper's signal stays pending. */
static struct wait *begin_wait(int64_t until_ns, sigset_t *open)
{
	int thread = gettid(), i = 0;

	for (int none = 0; !atomic_compare_exchange_strong(&shared->wait[i].thread, &none, thread);
		none = 0)
		if (++i == WAITS_MAX)
			abort();
	for (int n = shared->n_waits; n <= i;)
		atomic_compare_exchange_weak(&shared->n_waits, &n, i + 1);
	shared->wait[i].until_ns = until_ns;
	pthread_sigmask(SIG_BLOCK, nullptr, open);
	sigdelset(open, WAKE_SIGNAL);
	was_woken = false;
	return &shared->wait[i];
}

static void end_wait(struct wait *w)
{
	w->until_ns = 0;
	w->thread = 0;
}

static int64_t deadline_of(int timeout_ms)
{
	return timeout_ms < 0 ? NEVER : clock_virtual_ns() + timeout_ms * INT64_C(1'000'000);
}

static int poll_until(struct pollfd *fds, nfds_t n, int64_t until_ns)
{
	while (clock_virtual_ns() < until_ns) {
		sigset_t open;
		struct wait *w = begin_wait(until_ns, &open);
		int ready = ppoll(fds, n, nullptr, &open);

		end_wait(w);
		if (ready != -1 || !was_woken)
			return ready;
	}
	return REAL(poll)(fds, n, 0);
}

int poll(struct pollfd *fds, nfds_t n, int timeout_ms)
{
	return is_ours && timeout_ms > 0 ? poll_until(fds, n, deadline_of(timeout_ms))
					 : REAL(poll)(fds, n, timeout_ms);
}

/* The name of poll() with _FORTIFY_SOURCE, as in Debian's libraries. */
int __poll_chk(struct pollfd *fds, nfds_t n, int timeout_ms, size_t size_bytes);
int __poll_chk(struct pollfd *fds, nfds_t n, int timeout_ms, [[maybe_unused]] size_t size_bytes)
{
	return poll(fds, n, timeout_ms);
}

void clock_sleep_ns(int64_t ns)
{
	poll_until(nullptr, 0, clock_virtual_ns() + ns);
}

int nanosleep(const struct timespec *duration, struct timespec *left)
{
	if (!is_ours)
		return REAL(nanosleep)(duration, left);
	if (left)
		*left = (struct timespec){};
	return poll_until(nullptr, 0, clock_virtual_ns() + ns_of(duration));
}

int usleep(useconds_t us)
{
	return nanosleep(&(struct timespec){us / 1'000'000, us % 1'000'000 * 1000L}, nullptr);
}

unsigned sleep(unsigned s)
{
	return nanosleep(&(struct timespec){.tv_sec = s}, nullptr) == 0 ? 0 : s;
}

/* ---- the event loop, whose timers share one timerfd (proto/base/loop.c) */

static thread_local int alarm_fd = -1;
static thread_local int64_t alarm_at_ns = NEVER;

int timerfd_create(int id, int flags)
{
	if (!is_ours)
		return REAL(timerfd_create)(id, flags);
	alarm_at_ns = NEVER;
	return eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
}

int timerfd_settime(int fd, int flags, const struct itimerspec *value, struct itimerspec *old)
{
	if (!is_ours)
		return REAL(timerfd_settime)(fd, flags, value, old);
	alarm_fd = fd;
	alarm_at_ns = clock_virtual_ns() + ns_of(&value->it_value);
	return 0;
}

int epoll_wait(int epoll, struct epoll_event *events, int size, int timeout_ms)
{
	if (!is_ours)
		return REAL(epoll_wait)(epoll, events, size, timeout_ms);
	for (int64_t until_ns = deadline_of(timeout_ms);;) {
		sigset_t open;

		if (clock_virtual_ns() >= alarm_at_ns) {
			alarm_at_ns = NEVER;
			eventfd_write(alarm_fd, 1);
		}
		if (clock_virtual_ns() >= until_ns)
			return REAL(epoll_wait)(epoll, events, size, 0);
		struct wait *w = begin_wait(until_ns < alarm_at_ns ? until_ns : alarm_at_ns, &open);
		int ready = epoll_pwait(epoll, events, size, -1, &open);

		end_wait(w);
		if (ready != -1 || !was_woken)
			return ready;
	}
}

/* ---- condition variables with a timeout, which a signal cannot interrupt otherwise */

static pthread_cond_t *_Atomic awaited[WAITS_MAX]; /* by the entries of shared->wait */

/* The deadline is on the monotonic clock, as in coordinator/store/worker.c. */
int pthread_cond_timedwait(
	pthread_cond_t *cond, pthread_mutex_t *mutex, const struct timespec *until)
{
	if (!is_ours)
		return REAL(pthread_cond_timedwait)(cond, mutex, until);
	sigset_t open;
	struct wait *w = begin_wait(ns_of(until), &open);

	awaited[w - shared->wait] = cond;
	pthread_mutex_unlock(mutex);
	if (clock_virtual_ns() < ns_of(until))
		ppoll(nullptr, 0, nullptr, &open);
	awaited[w - shared->wait] = nullptr;
	end_wait(w);
	pthread_mutex_lock(mutex);
	return clock_virtual_ns() < ns_of(until) ? 0 : ETIMEDOUT;
}

static void wake_all(const pthread_cond_t *cond)
{
	for (int i = 0; is_ours && i < shared->n_waits; i++)
		if (awaited[i] == cond)
			tgkill(getpid(), shared->wait[i].thread, WAKE_SIGNAL);
}

int pthread_cond_signal(pthread_cond_t *cond)
{
	wake_all(cond);
	return REAL(pthread_cond_signal)(cond);
}

int pthread_cond_broadcast(pthread_cond_t *cond)
{
	wake_all(cond);
	return REAL(pthread_cond_broadcast)(cond);
}

/* ---- the start */

static void *map(const char *path, size_t size_bytes)
{
	int fd = open(path, O_RDWR | O_CLOEXEC);
	void *memory = mmap(nullptr, size_bytes, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);

	if (memory == MAP_FAILED)
		abort();
	close(fd);
	return memory;
}

void clock_attach(const char *path)
{
	sigset_t wake;

	shared = map(path, sizeof(*shared));
	sigemptyset(&wake);
	sigaddset(&wake, WAKE_SIGNAL);
	pthread_sigmask(SIG_BLOCK, &wake, nullptr);
	sigaction(WAKE_SIGNAL, &(struct sigaction){.sa_handler = note_wake}, nullptr);
}

[[gnu::constructor]] static void start(void)
{
	const char *path = getenv(CLOCK_VARIABLE);

	if (!path)
		return;
	bool is_quorate = strncmp(program_invocation_short_name, "quorate", strlen("quorate")) == 0;

	if (is_quorate)
		clock_attach(path);
	else
		shared = map(path, sizeof(*shared));
	if (getenv(OFFSET_VARIABLE))
		wall_offset_s = map(getenv(OFFSET_VARIABLE), sizeof(*wall_offset_s));
	is_ours = is_quorate;
}
