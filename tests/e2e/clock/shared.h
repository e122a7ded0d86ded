// SPDX-License-Identifier: MIT
/*
 * A virtual clock that all programs of an end-to-end test share. calls.c is preloaded into them,
 * and records here until when each thread waits. keeper.c runs in the test's own process, and moves
 * the clock to the next of those deadlines whenever all threads of the test sleep.
 *
 * While a thread works, the clock runs at a tenth of the real speed. A busy machine therefore does
 * not make a timeout expire, and events still get different timestamps.
 */
#ifndef QUORATE_TESTS_CLOCK_SHARED_H
#define QUORATE_TESTS_CLOCK_SHARED_H

#include <signal.h>
#include <stdatomic.h>
#include <stdint.h>
#include <time.h>

constexpr int SLOWDOWN = 10;
constexpr int WAITS_MAX = 512;
constexpr int64_t SECOND_NS = 1'000'000'000;
constexpr int64_t NEVER = INT64_MAX;
/* Ends a wait. Programs that do not handle it ignore it. */
constexpr int WAKE_SIGNAL = SIGURG;

struct shared_clock {
	int64_t began_ns, wall_ahead_ns;
	_Atomic int64_t skipped_ns;
	_Atomic int n_waits; /* the entries from here on were never used */
	struct wait {
		_Atomic int thread;       /* 0: the entry is free */
		_Atomic int64_t until_ns; /* 0: the thread does not wait, or has been woken */
	} wait[WAITS_MAX];
};

/* The variable that names the file with this struct. */
#define CLOCK_VARIABLE "QUORATE_TEST_CLOCK"
/* It may name a file with an int64_t: the seconds by which the wall clock of a program is ahead. */
#define OFFSET_VARIABLE "QUORATE_TEST_WALL_OFFSET"

extern struct shared_clock *shared;

/* Maps the file PATH as `shared`, and prepares this thread and later ones for waits. */
void clock_attach(const char *path);
int64_t clock_real_ns(clockid_t id);
/* The virtual monotonic clock. */
int64_t clock_virtual_ns(void);
void clock_sleep_ns(int64_t ns);
/* Moves the clock at once. */
void clock_skip_ns(int64_t ns);
/* Sets up the empty file PATH, attaches it, and starts the thread that moves the clock. */
void keeper_start(const char *path);

#endif
