// SPDX-License-Identifier: MIT
#include "coordinator/store/disk_levels.h"

#include "proto/base/mem.h"

#include <stdlib.h>

#define MIB (INT64_C(1) << 20)

#define BASE_BYTES   (20 * 1024 * MIB)
#define BASE_PER_OWN 10 /* so that the warning comes while a copy of the store still fits */

static const int level_percent[] = {[DISK_LOW] = 15, [DISK_SHRINK] = 7, [DISK_CLOSED] = 3};

static int64_t base_bytes(const struct disk_space *space)
{
	int64_t bytes = BASE_BYTES + BASE_PER_OWN * space->own_bytes;

	return bytes < space->total_bytes ? bytes : space->total_bytes;
}

/* In hundredths of a percent, so that nothing overflows and 2.99 % is not 3 %. */
static int64_t share_free(const struct disk_space *space, int64_t of_bytes)
{
	return of_bytes < 10000 ? 10000 : space->free_bytes / (of_bytes / 10000);
}

enum disk_level disk_level(enum disk_level now, const struct disk_space *space)
{
	int64_t share = share_free(space, base_bytes(space));
	enum disk_level level = DISK_CLOSED;

	while (level > DISK_FINE && share >= (level_percent[level] + (now >= level ? 1 : 0)) * 100)
		level--;
	return level;
}

static char *level_consequence(enum disk_level level, const struct disk_space *space)
{
	if (level == DISK_CLOSED)
		return mem_strdup(
			"results are not written; votes count and alerts are sent as before");
	bool capped = base_bytes(space) < space->total_bytes;
	long long next = level_percent[level + 1] * (capped ? base_bytes(space) / MIB : 100) / 100;

	return mem_printf(
		level == DISK_LOW
			? "free some space; below %lld %s the oldest results are removed"
			: "the oldest results are being removed until they take 1 %%; below %lld %s no more are written",
		next, capped ? "MiB" : "%");
}

char *disk_sentence(enum disk_level level, const struct disk_space *space)
{
	int64_t share = share_free(space, space->total_bytes);

	if (level == DISK_FINE)
		return NULL;
	char *consequence = level_consequence(level, space);
	char *sentence = mem_printf("%d.%d %% of the disk is free (%lld of %lld MiB): %s",
		(int)(share / 100), (int)(share % 100 / 10), (long long)(space->free_bytes / MIB),
		(long long)(space->total_bytes / MIB), consequence);

	free(consequence);
	return sentence;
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
