// SPDX-License-Identifier: MIT
/*
 * Only for the coordinator with ThreadSanitizer, which does not know pthread_clockjoin_np(), and would report
 * races with a thread that was joined. It does know pthread_timedjoin_np().
 */
#include "proto/base/clock.h"

#include <pthread.h>

int pthread_clockjoin_np(
	pthread_t thread, void **result, clockid_t monotonic, const struct timespec *until)
{
	int64_t left_ms = until->tv_sec * 1000 + until->tv_nsec / 1000000 - clock_now_ms();
	int64_t wall_ms = clock_wall_ms() + left_ms;

	(void)monotonic;
	return pthread_timedjoin_np(
		thread, result, &(struct timespec){wall_ms / 1000, wall_ms % 1000 * 1000000});
}
