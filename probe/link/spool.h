// SPDX-License-Identifier: MIT
/*
 * Results on the probe's disk, so that neither a kill -9 nor a long outage of the coordinator
 * loses them. They are in STATE_DIR/spool, in several segment files with a common limit, and the
 * oldest segment is dropped first.
 *
 * A record is held (its result is also in memory), waits (it is only here), or is done. The spool
 * treats a result as opaque text. Only results are written, never orders or secrets. There is no
 * fsync: everything written survives the process, but a power failure may cost the last seconds.
 *
 * If the disk is full, or the directory cannot be used, the probe continues without it:
 * spool_append() fails, spool_error() says why, and results stay in memory. All functions accept
 * NULL, which means that there is no spool.
 */
#ifndef QUORATE_PROBE_SPOOL_H
#define QUORATE_PROBE_SPOOL_H

#include "quorate/attr.h"

#include <stddef.h>
#include <stdint.h>

#define SPOOL_APPEND_MAX_BYTES (512 * 1024) /* limit for the records of one call */

struct spool;

struct spool_place {
	uint64_t segment; /* 0: the result is not on disk */
	uint32_t index;
};

struct spool_text {
	char *text;
	size_t size_bytes;
};

/* Opens the spool, and reads the records that an earlier run of PROBE has left, which all become
 * waiting. STATE_DIR and PROBE are copied. Returns NULL if MAX_BYTES is 0. */
struct spool *spool_open(const char *state_dir, const char *probe, int64_t max_bytes);
void spool_close(struct spool *s);
void spool_set_max(struct spool *s, int64_t max_bytes); /* not 0 */

/* Writes N records with a single write. They are held. Returns 0, or -1 when none was written. If
 * there is no room, the oldest segment is dropped, and its waiting records are counted. */
MUST_CHECK int spool_append(
	struct spool *s, const struct spool_text *text, size_t n, struct spool_place *out);
/* After a failure, when there is nothing to write: returns 0 if writing would work again, otherwise
 * -1. */
MUST_CHECK int spool_try(struct spool *s);
/* Returns the text of the newest waiting record, which is held from now on. The caller frees it.
 * NULL: there is none. */
char *spool_take(struct spool *s, size_t *size_bytes, struct spool_place *out);
/* The result of a held record is not in memory any more, so the record waits. Returns false if it
 * is not on disk. */
bool spool_release(struct spool *s, const struct spool_place *place);
/* The result of a waiting record is in memory again. */
void spool_hold(struct spool *s, const struct spool_place *place);
/* Marks a record as done. A segment that has no other records is deleted. */
void spool_done(struct spool *s, const struct spool_place *place);

int64_t spool_waiting(const struct spool *s);
int64_t spool_size_bytes(const struct spool *s);
/* Waiting or damaged records that were lost since the start. */
int64_t spool_dropped(const struct spool *s);
const char *spool_error(const struct spool *s); /* NULL: there is no error, or no spool */

#endif
