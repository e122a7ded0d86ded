// SPDX-License-Identifier: MIT
#include "proto/base/descriptors.h"

#include "quorate/minmax.h"

#include <stdint.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <unistd.h>

#define RESERVE_SHARE 16
#define RESERVE_MAX   256

/* The kernel hands out the lowest free number, so all descriptors below a new one are in use. */
bool descriptors_are_short(enum descriptor_use use)
{
	struct rlimit limit;
	int lowest_free = eventfd(0, EFD_CLOEXEC);

	if (lowest_free == -1)
		return true;
	close(lowest_free);
	if (getrlimit(RLIMIT_NOFILE, &limit) == -1 || limit.rlim_cur > INT32_MAX)
		return false;
	int64_t total = (int64_t)limit.rlim_cur;

	return lowest_free >= total - use * min_i64(total / RESERVE_SHARE, RESERVE_MAX);
}
