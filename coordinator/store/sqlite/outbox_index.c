// SPDX-License-Identifier: MIT
/*
 * The start loads the waiting messages through the index message_state, and quick_check does not
 * compare an index with its table. The table keeps sent messages only for some days, so reading it
 * does not take longer as an installation ages.
 */
#include "coordinator/store/sqlite/sqlite.h"

#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <stdlib.h>

#define IS_WAITING  "state IN (0, 3)"
#define IN_INDEX    " FROM message INDEXED BY message_state WHERE " IS_WAITING
#define IN_TABLE    " FROM message NOT INDEXED WHERE " IS_WAITING
#define FINGERPRINT "SELECT count(*), total(rowid), total(sequence)"

/* Returns the row numbers with commas between them; the caller frees the string. */
static char *waiting_in_index(sqlite3 *db)
{
	sqlite3_stmt *stmt = sqlite_first_row(db, "SELECT group_concat(rowid)" IN_INDEX);
	const char *rows = stmt ? (const char *)sqlite3_column_text(stmt, 0) : NULL;
	char *copy = mem_strdup(rows ? rows : "");

	sqlite3_finalize(stmt);
	return copy;
}

/* Either side may be the damaged one, so a message waits if either says so. */
static int rebuild(sqlite3 *db)
{
	char *rows = waiting_in_index(db);
	int rc = sqlite_runf(db,
		"BEGIN IMMEDIATE; REINDEX message_state; "
		"UPDATE message SET state = %d WHERE rowid IN (%s) AND NOT " IS_WAITING,
		OUTBOX_PENDING, rows);

	free(rows);
	return sqlite_end(db, rc);
}

void sqlite_repair_outbox_index(sqlite3 *db)
{
	if (!sqlite_number(db, "SELECT (" FINGERPRINT IN_INDEX ") <> (" FINGERPRINT IN_TABLE ")"))
		return;
	/* If the repair fails, the integrity check notifies the channels of the damage. */
	bool is_repaired = rebuild(db) == SQLITE_OK;

	log_error(
		"store.outbox_damaged repaired=%d detail=\"the table message of state.db differed "
		"from its index; check the disk\"",
		is_repaired);
}
