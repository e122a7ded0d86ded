// SPDX-License-Identifier: MIT
#include "coordinator/store/disk_levels.h"

#include "proto/base/mem.h"

#include <stddef.h>

#define MIB (INT64_C(1) << 20)

static const struct {
	int percent;
	const char *what;
} levels[] = {
	[DISK_FINE] = {100, NULL},
	[DISK_LOW] = {15, "free some space; below 7 % the oldest results are removed"},
	[DISK_SHRINK] = {7,
		"the oldest results are being removed until they take 1 %; below 3 % no more are written"},
	[DISK_CLOSED] = {3, "results are not written; votes count and alerts are sent as before"},
};

/* In hundredths of a percent, so that nothing overflows and 2.99 % is not 3 %. */
static int64_t share_free(const struct disk_space *space)
{
	if (space->total_bytes < 10000)
		return 10000;
	return space->free_bytes / (space->total_bytes / 10000);
}

enum disk_level disk_level(enum disk_level now, const struct disk_space *space)
{
	int64_t share = share_free(space);
	enum disk_level level = DISK_CLOSED;

	while (level > DISK_FINE && share >= (levels[level].percent + (now >= level ? 1 : 0)) * 100)
		level--;
	return level;
}

char *disk_sentence(enum disk_level level, const struct disk_space *space)
{
	int64_t share = share_free(space);

	if (level == DISK_FINE)
		return NULL;
	return mem_printf("%d.%d %% of the disk is free (%lld of %lld MiB): %s", (int)(share / 100),
		(int)(share % 100 / 10), (long long)(space->free_bytes / MIB),
		(long long)(space->total_bytes / MIB), levels[level].what);
}

int64_t disk_results_bytes(enum disk_level level, const struct disk_space *space, int64_t max_bytes)
{
	int64_t bytes = space->total_bytes / (level == DISK_CLOSED ? 1000 : 100);

	return level >= DISK_SHRINK && bytes < max_bytes ? bytes : max_bytes;
}

int64_t disk_reserve_bytes(const struct disk_space *space)
{
	int64_t bytes = space->total_bytes / 100;

	return bytes < 4 * MIB ? 4 * MIB : bytes > 64 * MIB ? 64 * MIB : bytes;
}
