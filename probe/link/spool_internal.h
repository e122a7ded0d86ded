// SPDX-License-Identifier: MIT
/*
 * Shared by spool.c (records) and spool_segments.c (files).
 *
 * Invariant: s->segments is sorted by number, and each segment has a record that is not done.
 */
#ifndef QUORATE_PROBE_SPOOL_INTERNAL_H
#define QUORATE_PROBE_SPOOL_INTERNAL_H

#include "probe/link/spool.h"

#include <stddef.h>
#include <stdint.h>

#define NAME_SIZE  24
#define ERROR_SIZE 200

enum spool_state { STATE_HELD, STATE_WAITS, STATE_DONE };

struct record {
	uint32_t at;
	uint8_t state;
};

struct segment {
	uint64_t number;
	int64_t size_bytes;
	struct record *record;
	uint32_t n, room;
	uint32_t n_left, n_waiting; /* records that are not done; those of them that are not held */
	uint32_t top;               /* from this index on no record waits */
	struct segment *prev, *next;
};

struct spool {
	char *state_dir, *probe;
	int64_t max_bytes, size_bytes;
	int dir_fd; /* -1: the directory cannot be used */
	int fd;     /* the segment that was used last; -1: none */
	uint64_t fd_of, last_number;
	struct segment *segments;
	int64_t waiting, dropped;
	char error[ERROR_SIZE];
};

/* ---- files */

uint64_t spool_number_of(const char *name); /* 0: the file is not a segment */
/* Opens the file of a segment. It stays open until another one is asked for. Returns -1 with
 * errno. */
int spool_fd(struct spool *s, uint64_t number, int flags);
void spool_close_fd(struct spool *s);
void spool_remove_file(struct spool *s, uint64_t number);
/* Both transfer everything, or return false with errno. */
bool spool_write_all(int fd, const char *data, size_t size_bytes, int64_t at);
bool spool_read_all(int fd, char *data, size_t size_bytes, int64_t at);

/* ---- segments */

struct segment *segment_new(uint64_t number); /* does not belong to a spool yet */
void segment_free(struct segment *g);
void segment_note(struct segment *g, size_t at, enum spool_state state); /* adds a record */
void segment_link(struct spool *s, struct segment *g); /* becomes the newest segment */
/* When the last record that was not done is done, G is deleted. */
void segment_set_state(struct spool *s, struct segment *g, uint32_t index, enum spool_state from,
	enum spool_state to);
/* Drops the oldest segments until there is room for MORE_BYTES, and counts their waiting
 * records. */
void spool_keep_bound(struct spool *s, int64_t more_bytes);
/* Returns NULL if the record does not exist any more. S may be NULL. */
struct record *spool_record_at(
	const struct spool *s, const struct spool_place *place, struct segment **out);

#endif
