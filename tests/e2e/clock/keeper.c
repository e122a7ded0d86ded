// SPDX-License-Identifier: MIT
/* Moves the virtual clock when all threads of this process and of its descendants sleep. */
#include "tests/e2e/clock/shared.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

constexpr int THREADS_MAX = 512;
constexpr int PIDS_MAX = 1 << 22;
constexpr long PAUSE_MIN_NS = 100'000;
constexpr long PAUSE_MAX_NS = 4'000'000;
/* Certificates and files are made on the real clock, which must not overtake this one. */
constexpr int64_t WALL_LEAD_NS = 60 * SECOND_NS;

static int stat_fd[THREADS_MAX], n_threads;

/* ---- the threads of the test */

/* Returns the fields that follow the name in the file `stat` of proc(5); NULL: the thread is gone. */
static const char *read_stat(int fd, char text[static 128])
{
	ssize_t n = pread(fd, text, 127, 0);

	text[n > 0 ? n : 0] = '\0';
	const char *name_end = strrchr(text, ')');

	return name_end ? name_end + 2 : nullptr;
}

static bool is_descendant(int pid)
{
	static bool is_foreign[PIDS_MAX];
	char path[32], text[128];

	if (pid == getpid() || getpid() == 1)
		return true;
	if (pid <= 1 || is_foreign[pid])
		return false;
	snprintf(path, sizeof(path), "/proc/%d/stat", pid);
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	const char *fields = read_stat(fd, text);

	close(fd);
	is_foreign[pid] = !fields || !is_descendant(atoi(fields + 2));
	return !is_foreign[pid];
}

static void add_threads(int pid)
{
	char path[300];

	snprintf(path, sizeof(path), "/proc/%d/task", pid);
	DIR *threads = opendir(path);

	for (const struct dirent *t; threads && (t = readdir(threads));) {
		if (t->d_name[0] == '.' || atoi(t->d_name) == gettid())
			continue;
		if (n_threads == THREADS_MAX)
			abort();
		snprintf(path, sizeof(path), "%s/stat", t->d_name);
		stat_fd[n_threads++] = openat(dirfd(threads), path, O_RDONLY | O_CLOEXEC);
	}
	if (threads)
		closedir(threads);
}

/* Lists the threads again if one may have been started. Returns whether it did. */
static bool find_new_threads(void)
{
	static int fd = -1, last_pid;
	char text[128] = "";

	if (fd == -1)
		fd = open("/proc/loadavg", O_RDONLY | O_CLOEXEC);
	if (pread(fd, text, sizeof(text) - 1, 0) <= 0)
		abort();
	if (last_pid == atoi(strrchr(text, ' ')))
		return false;
	last_pid = atoi(strrchr(text, ' '));
	while (n_threads > 0)
		close(stat_fd[--n_threads]);
	DIR *all = opendir("/proc");

	for (const struct dirent *p; (p = readdir(all));)
		if (atoi(p->d_name) > 0 && is_descendant(atoi(p->d_name)))
			add_threads(atoi(p->d_name));
	closedir(all);
	return true;
}

/* A thread that works moves to the front, since it is likely to work at the next look too. */
static bool listed_threads_sleep(void)
{
	char text[128];

	for (int i = 0; i < n_threads; i++) {
		int fd = stat_fd[i];
		const char *state = read_stat(fd, text);

		if (state && (*state == 'R' || *state == 'D')) {
			memmove(stat_fd + 1, stat_fd, (size_t)i * sizeof(fd));
			stat_fd[0] = fd;
			return false;
		}
	}
	return true;
}

/* A thread may wake another one and fall asleep during a scan, so there are two. */
static bool all_sleep(void)
{
	if (!listed_threads_sleep())
		return false;
	find_new_threads();
	return listed_threads_sleep();
}

/* ---- the clock */

void clock_skip_ns(int64_t ns)
{
	shared->skipped_ns += ns;
}

/* Wakes the threads whose time has come. Returns the next deadline of the others, or 0 if it has
 * woken one. */
static int64_t wake_due(void)
{
	int64_t next_ns = NEVER, now_ns = clock_virtual_ns();

	for (struct wait *w = shared->wait; w < shared->wait + shared->n_waits; w++) {
		int thread = w->thread;
		int64_t until_ns = w->until_ns;

		if (until_ns > now_ns && until_ns < next_ns)
			next_ns = until_ns;
		if (until_ns == 0 || until_ns > now_ns ||
			!atomic_compare_exchange_strong(&w->until_ns, &until_ns, 0))
			continue;
		next_ns = 0;
		/* The entry may have changed hands since it was read. */
		thread = w->thread ? w->thread : thread;
		if (syscall(SYS_tkill, thread, WAKE_SIGNAL) == -1 && errno == ESRCH)
			atomic_compare_exchange_strong(&w->thread, &thread, 0);
	}
	return next_ns;
}

static void *keep([[maybe_unused]] void *arg)
{
	for (long pause_ns = PAUSE_MIN_NS;;) {
		int64_t next_ns = all_sleep() ? wake_due() : (wake_due(), NEVER);

		if (next_ns != NEVER && next_ns > clock_virtual_ns()) {
			clock_skip_ns(next_ns - clock_virtual_ns());
			wake_due();
		}
		pause_ns = next_ns != NEVER ? PAUSE_MIN_NS : pause_ns * 2;
		pause_ns = pause_ns < PAUSE_MAX_NS ? pause_ns : PAUSE_MAX_NS;
		clock_nanosleep(
			CLOCK_MONOTONIC, 0, &(struct timespec){.tv_nsec = pause_ns}, nullptr);
	}
	return nullptr;
}

void keeper_start(const char *path)
{
	sigset_t all, before;
	pthread_t thread;

	if (truncate(path, sizeof(*shared)) == -1)
		abort();
	clock_attach(path);
	shared->began_ns = clock_real_ns(CLOCK_MONOTONIC);
	shared->wall_ahead_ns = clock_real_ns(CLOCK_REALTIME) - shared->began_ns + WALL_LEAD_NS;
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	if (pthread_create(&thread, nullptr, keep, nullptr) != 0)
		abort();
	pthread_sigmask(SIG_SETMASK, &before, nullptr);
}
