// SPDX-License-Identifier: MIT
/*
 * Decides what the store does while its disk fills up: first it warns, then it removes the oldest
 * raw results, then it writes no more of them. State and messages are written as long as there is
 * room, and verdicts need no disk. All functions are pure.
 */
#ifndef QUORATE_STORE_DISK_LEVELS_H
#define QUORATE_STORE_DISK_LEVELS_H

#include <stdint.h>

/* The percentages are of the disk, but of no more than 20 GiB and ten times the size of the
 * store. */
enum disk_level {
	DISK_FINE,
	DISK_LOW,    /* less than 15 % is free: the operator gets a warning */
	DISK_SHRINK, /* less than 7 %: the oldest raw results are removed */
	DISK_CLOSED, /* less than 3 %: no raw results are written */
};

struct disk_space {
	int64_t free_bytes;  /* the space that this program may still use */
	int64_t total_bytes; /* 0: not known */
	int64_t own_bytes;   /* the size of the databases */
};

/* The level for SPACE, when the level was NOW before. A level is left only when one percent more
 * than its limit is free, so that a disk near a limit does not change its level all the time. */
enum disk_level disk_level(enum disk_level now, const struct disk_space *space);

/* A sentence for people about LEVEL; NULL for DISK_FINE. The caller frees it. */
char *disk_sentence(enum disk_level level, const struct disk_space *space);

/* How much room the raw results may take, at most MAX_BYTES. Less than 1 % of the disk is too
 * little to change the level, and less than 0.1 % is too little to help the state. */
int64_t disk_results_bytes(
	enum disk_level level, const struct disk_space *space, int64_t max_bytes);

/* The size of the reserve for state and messages: 1 % of the disk, 4 to 64 MiB. */
int64_t disk_reserve_bytes(const struct disk_space *space);

#endif
