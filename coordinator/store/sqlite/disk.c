// SPDX-License-Identifier: MIT
/*
 * Measures the disk space and the part that results use, and maintains the reserve, a
 * preallocated file beside state.db. When a commit of state finds the disk full, this file is
 * removed, and the commit is retried.
 */
#include "coordinator/store/sqlite/sqlite.h"

#include "proto/base/mem.h"

#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

static char *reserve_path(const struct sqlite_store *s)
{
	return mem_printf("%s/reserve", s->folder);
}

/* Allocates all of it or nothing: a sparse file would reserve no space. */
static void make_reserve(struct sqlite_store *s, int64_t bytes)
{
	char *path = reserve_path(s);
	struct stat st = {0};
	int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);

	s->reserve = fd != -1 && fstat(fd, &st) == 0 &&
		     (st.st_blocks * 512 >= bytes || posix_fallocate(fd, 0, bytes) == 0);
	if (fd != -1)
		close(fd);
	if (!s->reserve)
		(void)unlink(path);
	free(path);
}

/* A second writer waits until the first one has freed the space. */
bool sqlite_release_reserve(struct sqlite_store *s)
{
	static pthread_mutex_t one_at_a_time = PTHREAD_MUTEX_INITIALIZER;
	char *path = reserve_path(s);

	pthread_mutex_lock(&one_at_a_time);
	bool released = unlink(path) == 0;
	pthread_mutex_unlock(&one_at_a_time);
	s->reserve = false;
	free(path);
	return released;
}

int sqlite_space(void *backend, struct disk_space *out)
{
	struct sqlite_store *s = backend;
	struct statvfs disk;

	if (statvfs(s->folder, &disk) == -1)
		return -1;
	out->free_bytes = (int64_t)disk.f_bavail * (int64_t)disk.f_frsize;
	out->total_bytes = (int64_t)disk.f_blocks * (int64_t)disk.f_frsize;
	out->own_bytes = sqlite_file_bytes(s, "state.db") + sqlite_file_bytes(s, "results.db");
	if (!s->reserve && disk_level(DISK_CLOSED, out) <= DISK_LOW)
		make_reserve(s, disk_reserve_bytes(out));
	return 0;
}

int64_t sqlite_used_bytes(sqlite3 *db)
{
	int64_t pages =
		sqlite_number(db, "PRAGMA page_count") - sqlite_number(db, "PRAGMA freelist_count");
	return pages * sqlite_number(db, "PRAGMA page_size");
}

#define ARRIVAL_OF(id)                                                                             \
	"(SELECT wall_ms FROM received WHERE +last_id >= " id " ORDER BY wall_ms LIMIT 1)"
/* A pack has the number of its newest result only. The time of its oldest one is from a probe's
 * clock, so it is clamped to the arrival times. */
#define OLDEST_PACKED                                                                              \
	"SELECT max(" ARRIVAL_OF("0") ", min(from_wall_ms, " ARRIVAL_OF(                           \
		"pack.last_id") ")) FROM pack ORDER BY id LIMIT 1"

void sqlite_measure_results(void *backend, struct results_room *out)
{
	struct sqlite_store *s = backend;
	sqlite3 *db = s->db[QUEUE_RESULTS];

	out->rollups_bytes = sqlite_rollup_bytes(db);
	out->used_bytes = sqlite_used_bytes(db) - out->rollups_bytes + s->recent.size_bytes;
	out->oldest_wall_ms = sqlite_number(db, OLDEST_PACKED);
	if (out->oldest_wall_ms == 0)
		out->oldest_wall_ms =
			sqlite_number(db, "SELECT " ARRIVAL_OF("(SELECT min(id) FROM result)"));
	if (out->oldest_wall_ms == 0)
		out->oldest_wall_ms = recent_oldest_wall_ms(s);
}

#define TO_CLEAR "; to clear this warning, remove results.damaged* from the store's directory"

const char *sqlite_damage(void *backend)
{
	if (sqlite_file_bytes(backend, RESULTS_DAMAGED) != -1)
		return "results.db was damaged, so earlier results and their history are lost" TO_CLEAR;
	if (sqlite_file_bytes(backend, RECENT_DAMAGED) != -1)
		return "the log of recent results was damaged, so some results are lost" TO_CLEAR;
	return NULL;
}
