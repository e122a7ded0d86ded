// SPDX-License-Identifier: MIT
/*
 * The store "memory:", for tests and trials: both databases of the SQLite backend in memory. No
 * file is written, and everything is lost with the process. Only the newest results are kept, and
 * they are neither packed nor summed up.
 *
 * A database in memory has no write-ahead log, so its reader and its writer share one connection.
 * Each holds the connection's mutex for a whole query or transaction, so readers see only what was
 * committed. The writer of results reads the regions of probes: the mutex of results is taken
 * before that of state.
 */
#include "coordinator/store/sqlite/sqlite.h"

#include "proto/base/mem.h"
#include "proto/base/rand.h"

#define RESULTS_KEPT "20000"

static int open_database(struct sqlite_store *s, enum queue_kind queue,
	const struct sqlite_schema *schema, char why[WHY_SIZE])
{
	int rc = sqlite3_open_v2(
		":memory:", &s->db[queue], SQLITE_OPEN_READWRITE | SQLITE_OPEN_FULLMUTEX, NULL);

	s->reader[queue] = s->db[queue];
	if (rc == SQLITE_OK && sqlite_run(s->db[queue], "PRAGMA temp_store=MEMORY") == SQLITE_OK)
		return sqlite_migrate(s->db[queue], schema, why);
	sqlite_why(why, schema->file, s->db[queue]);
	return -1;
}

static int memory_open(void **out, const struct store_place *place UNUSED, char why[WHY_SIZE])
{
	struct sqlite_store *s = mem_alloc(sizeof(*s));

	s->lock_fd = -1;
	rand_bytes(s->key.byte, sizeof(s->key.byte));
	if (open_database(s, QUEUE_STATE, &sqlite_state_schema, why) == -1 ||
		open_database(s, QUEUE_RESULTS, &sqlite_results_schema, why) == -1) {
		sqlite_close(s);
		return -1;
	}
	ensure(sqlite_prepare_state(s) == 0 && sqlite_prepare_results(s) == 0 &&
		sqlite_prepare_rollups(s) == 0);
	*out = s;
	return 0;
}

static int memory_commit(
	void *backend, enum queue_kind queue, struct store_batch *first, char why[WHY_SIZE])
{
	sqlite3 *db = ((struct sqlite_store *)backend)->db[queue];

	sqlite_lock(db);
	int rc = sqlite_commit(backend, queue, first, why);
	if (queue == QUEUE_RESULTS) /* the table received serves only the retention by age */
		(void)sqlite_run(db,
			"DELETE FROM result WHERE id <= (SELECT max(id) FROM result) - " RESULTS_KEPT
			"; DELETE FROM received");
	sqlite_unlock(db);
	return rc;
}

static bool memory_prune(void *backend, enum queue_kind queue, const struct expiry *expiry)
{
	sqlite3 *db = ((struct sqlite_store *)backend)->db[queue];

	sqlite_lock(db);
	bool more = queue == QUEUE_STATE && sqlite_prune(backend, queue, expiry);
	if (queue == QUEUE_RESULTS)
		sqlite_prune_unused(backend, expiry);
	sqlite_unlock(db);
	return more;
}

const struct backend_ops memory_backend = {
	.open = memory_open,
	.close = sqlite_close,
	.commit = memory_commit,
	.prune = memory_prune,
	.query = sqlite_query,
	.start_reader = sqlite_start_reader,
	.deadline_s = 10,
	.medium = "database",
};
