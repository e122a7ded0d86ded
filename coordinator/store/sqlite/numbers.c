// SPDX-License-Identifier: MIT
/* The numbers that stand for long keys in results.db; they are rows of the table ident. Each result
 * needs two, so the writer remembers them. */
#include "coordinator/store/sqlite/sqlite.h"

#include "proto/base/grow.h"

#include <stdlib.h>
#include <string.h>

#define SLOTS_MIN 256

int64_t sqlite_find_number(sqlite3 *db, const void *key, int size_bytes)
{
	sqlite3_stmt *stmt = NULL;

	if (sqlite3_prepare_v2(db, "SELECT id FROM ident WHERE key = ?1", -1, &stmt, NULL) !=
		SQLITE_OK)
		return 0;
	(void)sqlite3_bind_blob(stmt, 1, key, size_bytes, SQLITE_STATIC);
	int64_t number = sqlite3_step(stmt) == SQLITE_ROW ? sqlite3_column_int64(stmt, 0) : 0;
	sqlite3_finalize(stmt);
	return number;
}

/* Finds the number of KEY in the database, or makes it. */
static int find(struct sqlite_store *s, const void *key, int size_bytes, int64_t *out)
{
	sqlite3_stmt *find = s->result[RESULT_IDENT_FIND], *add = s->result[RESULT_IDENT_ADD];
	(void)sqlite3_bind_blob(find, 1, key, size_bytes, SQLITE_STATIC);
	int rc = sqlite3_step(find);
	if (rc == SQLITE_ROW)
		*out = sqlite3_column_int64(find, 0);
	(void)sqlite3_reset(find);
	if (rc == SQLITE_ROW)
		return SQLITE_OK;
	if (rc != SQLITE_DONE)
		return rc;
	(void)sqlite3_bind_blob(add, 1, key, size_bytes, SQLITE_STATIC);
	rc = sqlite_finish(add);
	*out = sqlite3_last_insert_rowid(s->db[QUEUE_RESULTS]);
	if (rc == SQLITE_OK && size_bytes == 2 * sizeof(struct id)) /* probe and boot */
		rc = sqlite_add_place(s, key);
	return rc;
}

/* The hash table slot that has KEY, or the free one where it belongs. */
static uint32_t *slot_of(const struct sqlite_number_table *t, const struct id key[2])
{
	size_t mask = t->places - 1, i = (id_hash(&key[0]) + id_hash(&key[1])) & mask;

	while (t->place[i] && memcmp(t->known[t->place[i] - 1].key, key, 2 * sizeof(*key)) != 0)
		i = (i + 1) & mask;
	return &t->place[i];
}

/* Doubles the slots when half of them are in use. */
static void grow(struct sqlite_number_table *t)
{
	if (2 * t->used < t->places)
		return;
	free(t->place);
	t->places = t->places == 0 ? SLOTS_MIN : 2 * t->places;
	t->place = mem_array(t->places, sizeof(*t->place));
	for (uint32_t i = 0; i < t->used; i++)
		*slot_of(t, t->known[i].key) = i + 1;
}

static int number_of(struct sqlite_store *s, struct sqlite_number_table *t, const struct id key[2],
	int size_bytes, int64_t *out)
{
	grow(t);
	uint32_t *place = slot_of(t, key);
	if (*place) {
		*out = t->known[*place - 1].number;
		return SQLITE_OK;
	}
	int rc = find(s, key, size_bytes, out);
	if (rc != SQLITE_OK)
		return rc;
	t->known = mem_grow(t->known, t->used, &t->room, SLOTS_MIN / 2, sizeof(*t->known));
	t->known[t->used++] = (struct sqlite_known){{key[0], key[1]}, *out};
	*place = (uint32_t)t->used;
	return SQLITE_OK;
}

int sqlite_numbers_of(
	struct sqlite_store *s, const struct store_result *r, int64_t *source, int64_t *monitor)
{
	const struct id of_source[2] = {r->probe, r->boot}, of_monitor[2] = {r->monitor};
	int rc = number_of(s, &s->numbers.sources, of_source, sizeof(of_source), source);

	return rc == SQLITE_OK
		       ? number_of(s, &s->numbers.monitors, of_monitor, sizeof(r->monitor), monitor)
		       : rc;
}

void sqlite_forget_numbers(struct sqlite_store *s)
{
	free(s->numbers.sources.known);
	free(s->numbers.sources.place);
	free(s->numbers.monitors.known);
	free(s->numbers.monitors.place);
	s->numbers = (struct sqlite_numbers){0};
}
