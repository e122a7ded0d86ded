// SPDX-License-Identifier: MIT
#include "coordinator/store/sqlite/load.h"

#include "coordinator/store/sqlite/sqlite.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <uthash.h>

#define BLOCK_SEQUENCES 4096

/* Which sequence numbers of a source are packed, for a block of them. The table packed gets them as
 * ranges. */
struct block {
	UT_hash_handle hh;
	struct block_key {
		int64_t source, first;
	} key;
	int64_t last_id;
	uint8_t bit[BLOCK_SEQUENCES / 8];
};

struct sqlite_load {
	struct sqlite_store *store;
	sqlite3_stmt *stmt; /* the statement that was used last */
	struct block *blocks;
	int64_t n, last_id; /* of the pack that is being read */
	char *why;
};

static int check(const struct sqlite_load *load, enum queue_kind queue, int rc)
{
	if (rc == SQLITE_OK)
		return 0;
	sqlite_why(load->why, queue == QUEUE_STATE ? "state.db" : "results.db",
		load->store->db[queue]);
	return -1;
}

static int run(const struct sqlite_load *load, enum queue_kind queue, const char *sql)
{
	return check(load, queue, sqlite_run(load->store->db[queue], sql));
}

struct sqlite_load *sqlite_load_open(const char *folder, char why[WHY_SIZE])
{
	void *store;

	why[0] = '\0';
	if (sqlite_backend.open(&store, &(struct store_place){.location = folder}, why) == -1)
		return NULL;
	struct sqlite_load *load = mem_alloc(sizeof(*load));
	*load = (struct sqlite_load){.store = store, .why = why};
	if (run(load, QUEUE_STATE, "BEGIN") == 0 && run(load, QUEUE_RESULTS, "BEGIN") == 0)
		return load;
	sqlite_load_close(load);
	return NULL;
}

void sqlite_load_close(struct sqlite_load *load)
{
	struct block *block = load->blocks, *next;

	HASH_CLEAR(hh, load->blocks);
	for (; block; block = next) {
		next = block->hh.next;
		free(block);
	}
	sqlite3_finalize(load->stmt);
	sqlite_close(load->store);
	free(load);
}

int sqlite_load_version(struct sqlite_load *load, int version)
{
	return check(
		load, QUEUE_STATE, sqlite_require_version(load->store->db[QUEUE_STATE], version));
}

static int bind_value(sqlite3_stmt *stmt, int number, char type, const struct export_value *value)
{
	if (value->null)
		return sqlite3_bind_null(stmt, number);
	if (type >= '0' && type <= '9')
		return sqlite3_bind_int64(stmt, number, value->number);
	if (type == 't')
		return sqlite3_bind_text64(
			stmt, number, value->bytes, value->size_bytes, SQLITE_STATIC, SQLITE_UTF8);
	return sqlite3_bind_blob64(stmt, number, value->bytes, value->size_bytes, SQLITE_STATIC);
}

int sqlite_load_row(struct sqlite_load *load, enum queue_kind queue, const char *sql,
	const char *types, const struct export_value *row)
{
	int rc = SQLITE_OK;

	if (!load->stmt || strcmp(sqlite3_sql(load->stmt), sql) != 0) {
		sqlite3_finalize(load->stmt);
		rc = sqlite3_prepare_v2(load->store->db[queue], sql, -1, &load->stmt, NULL);
	}
	for (int i = 0; rc == SQLITE_OK && types[i]; i++)
		rc = bind_value(load->stmt, i + 1, types[i], &row[i]);
	return check(load, queue, rc == SQLITE_OK ? sqlite_finish(load->stmt) : rc);
}

/* ---- packs */

static void note_packed(void *arg, const struct packed_result *r)
{
	struct sqlite_load *load = arg;
	int64_t id = r->member[PACKED_ROW],
		place = r->member[PACKED_SEQUENCE] & (BLOCK_SEQUENCES - 1);
	const struct block_key key = {r->member[PACKED_SOURCE], r->member[PACKED_SEQUENCE] - place};
	struct block *block;

	HASH_FIND(hh, load->blocks, &key, sizeof(key), block);
	if (!block) {
		block = mem_alloc(sizeof(*block));
		block->key = key;
		HASH_ADD(hh, load->blocks, key, sizeof(key), block);
	}
	block->bit[place / 8] |= (uint8_t)(1 << place % 8);
	block->last_id = id > block->last_id ? id : block->last_id;
	load->last_id = id > load->last_id ? id : load->last_id;
	load->n++;
}

/* A damaged pack is copied as it is: readers use the results before the damage. */
int sqlite_load_pack(struct sqlite_load *load, const struct export_value *row)
{
	load->n = load->last_id = 0;
	(void)pack_decode(row[3].bytes, row[3].size_bytes, note_packed, load);
	const struct export_value pack[] = {
		row[0], row[1], row[2], row[3], {.number = load->last_id}, {.number = load->n}};
	return sqlite_load_row(load, QUEUE_RESULTS,
		"INSERT INTO pack(monitor, from_wall_ms, to_wall_ms, content, last_id, n) "
		"VALUES((SELECT id FROM ident WHERE key = ?), ?, ?, ?, ?, ?)",
		"b88b88", pack);
}

static bool has(const struct block *block, int place)
{
	return place < BLOCK_SEQUENCES && (block->bit[place / 8] >> place % 8 & 1);
}

static int put_ranges(struct sqlite_load *load, const struct block *block)
{
	int rc = 0;

	for (int first = 0, end; rc == 0 && first < BLOCK_SEQUENCES; first = end + 1) {
		for (end = first; has(block, end);)
			end++;
		const struct export_value range[] = {{.number = block->key.source},
			{.number = block->key.first + first},
			{.number = block->key.first + end - 1}, {.number = block->last_id}};
		if (end > first)
			rc = sqlite_load_row(load, QUEUE_RESULTS,
				"INSERT INTO packed VALUES(?, ?, ?, ?)", "8888", range);
	}
	return rc;
}

/* ---- the end */

/* A probe may have repeated a result that is packed. New results get higher numbers than all packed
 * ones. */
#define CONTINUE_NUMBERS                                                                                  \
	"DELETE FROM result WHERE sequence <= (SELECT last FROM packed p WHERE p.source = result.source " \
	"AND first <= sequence ORDER BY first DESC LIMIT 1); "                                            \
	"DELETE FROM sqlite_sequence WHERE name = 'result'; "                                             \
	"INSERT INTO sqlite_sequence VALUES('result', max(coalesce((SELECT max(id) FROM result), 0), "    \
	"coalesce((SELECT max(last_id) FROM pack), 0))); "                                                \
	"UPDATE roll SET done = coalesce((SELECT min(id) - 1 FROM result), "                              \
	"(SELECT seq FROM sqlite_sequence WHERE name = 'result')); "                                      \
	"UPDATE roll SET top = done, reached = done"

/* The arrival times of results are unknown. An hour of packs gets the highest number that no later
 * pack has, so retention removes none of them early. */
#define PACKS_RECEIVED                                                                                 \
	"REPLACE INTO received SELECT min(wall_ms, ?1 - 1), coalesce(min(low) OVER (ORDER BY wall_ms " \
	"ROWS BETWEEN 1 FOLLOWING AND UNBOUNDED FOLLOWING) - 1, max(high) OVER ()) FROM "              \
	"(SELECT max(to_wall_ms) AS wall_ms, min(last_id) AS low, max(last_id) AS high FROM pack "     \
	"GROUP BY to_wall_ms / 3600000) ORDER BY wall_ms"
#define ROWS_RECEIVED "INSERT INTO received SELECT ?1, id FROM result ORDER BY id DESC LIMIT 1"

int sqlite_load_commit(struct sqlite_load *load, int64_t now_wall_ms)
{
	const struct export_value now = {
		.number = now_wall_ms / RECEIVED_STEP_MS * RECEIVED_STEP_MS};

	for (const struct block *block = load->blocks; block; block = block->hh.next)
		if (put_ranges(load, block) == -1)
			return -1;
	if (run(load, QUEUE_RESULTS, CONTINUE_NUMBERS) == -1 ||
		sqlite_load_row(load, QUEUE_RESULTS, PACKS_RECEIVED, "8", &now) == -1 ||
		sqlite_load_row(load, QUEUE_RESULTS, ROWS_RECEIVED, "8", &now) == -1 ||
		check(load, QUEUE_RESULTS,
			sqlite_measure_rollups(load->store->db[QUEUE_RESULTS])) == -1 ||
		run(load, QUEUE_RESULTS, "COMMIT") == -1)
		return -1;
	return run(load, QUEUE_STATE, "COMMIT");
}
