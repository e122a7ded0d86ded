// SPDX-License-Identifier: MIT
#include "coordinator/store/sqlite/folder.h"
#include "coordinator/store/sqlite/recent_record.h"
#include "coordinator/store/sqlite/sqlite.h"

#include "proto/base/clock.h"
#include "proto/base/grow.h"
#include "proto/base/log.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define FILE_MAX_BYTES (64 * 1024 * 1024)
/* After a start late in the hour, the packing waits for more results: small packs save little room. */
#define PACK_AGE_MS (HOUR_S * 1000 / 2)
/* If results are still not packed by then, results.db may be failing, which a flush reports. */
#define OVERDUE_MS (2 * HOUR_S * 1000)

/* The writer holds it to change fd, size_bytes and the entries, and readers to open a view. Nobody waits for the disk meanwhile. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

/* ---- entries */

/* Sets the member `highest` of E, unless E repeats an entry. */
static bool is_new_entry(const struct recent *r, struct recent_entry *e)
{
	e->highest = e->sequence;
	for (size_t i = r->n; i-- > 0;) {
		const struct recent_entry *old = &r->entry[i];
		if (old->source != e->source)
			continue;
		if (old->sequence == e->sequence)
			return false;
		if (old->highest < e->sequence)
			break;
		e->highest = old->highest > e->highest ? old->highest : e->highest;
	}
	return true;
}

/* Adds an entry for the record at AT, unless the store has that result. Readers do not see it before `size_bytes` covers it. */
static int add_entry(struct sqlite_store *s, const struct store_result *result, int64_t row,
	int64_t at, int64_t received_wall_ms)
{
	struct recent *r = &s->recent;
	sqlite3_stmt *find = s->result[RESULT_FIND];
	struct recent_entry e = {.row = row,
		.sequence = result->sequence,
		.started_wall_ms = result->started_wall_ms,
		.at = at};

	int rc = sqlite_number_of_source(s, &result->probe, &result->boot, &e.source);
	if (rc == SQLITE_OK)
		rc = sqlite_number_of_monitor(s, &result->monitor, &e.monitor);
	if (rc != SQLITE_OK || !is_new_entry(r, &e) || sqlite_is_packed(s, e.source, e.sequence))
		return rc;
	(void)sqlite3_bind_int64(find, 1, e.source);
	(void)sqlite3_bind_int64(find, 2, e.sequence);
	rc = sqlite3_step(find);
	(void)sqlite3_reset(find);
	if (rc != SQLITE_DONE)
		return rc == SQLITE_ROW ? SQLITE_OK : rc;
	if (r->n == 0)
		r->first_wall_ms = received_wall_ms;
	r->last_wall_ms = received_wall_ms;
	pthread_mutex_lock(&lock);
	r->entry = mem_grow(r->entry, r->n, &r->room, 256, sizeof(*r->entry));
	r->entry[r->n++] = e;
	pthread_mutex_unlock(&lock);
	return SQLITE_OK;
}

/* Begins a transaction, and gives the lowest row that results.db has never used. */
static int begin(sqlite3 *db, int64_t *unused)
{
	int rc = sqlite_run(db, "BEGIN IMMEDIATE");

	*unused = sqlite_number(
		db, "SELECT 1 + coalesce(max(seq), 0) FROM sqlite_sequence WHERE name = 'result'");
	return rc == SQLITE_OK && *unused == 0 ? SQLITE_IOERR : rc;
}

static int64_t next_row(const struct recent *r, int64_t lowest)
{
	return r->n > 0 && r->entry[r->n - 1].row >= lowest ? r->entry[r->n - 1].row + 1 : lowest;
}

static void publish(struct recent *r, int fd, size_t n, int64_t size_bytes)
{
	pthread_mutex_lock(&lock);
	r->fd = fd;
	r->n = n;
	r->size_bytes = size_bytes;
	pthread_mutex_unlock(&lock);
}

/*
 * Reads the file up to END, or up to a damaged record. If a pass was interrupted, its records keep
 * their rows, which tell whether they are packed. All others are numbered again, since an older version may have run meanwhile.
 */
static int load(struct sqlite_store *s, int fd, int64_t end)
{
	sqlite3 *db = s->db[QUEUE_RESULTS];
	struct recent *r = &s->recent;
	struct recent_record *record;
	int64_t at = 0, unused;
	int rc = begin(db, &unused);
	int64_t top = sqlite_number(db, "SELECT top FROM roll"),
		used = sqlite_number(db,
			"SELECT max(done, coalesce((SELECT max(id) FROM result), 0)) FROM roll");

	while (rc == SQLITE_OK && (record = recent_record_read(fd, at, end))) {
		const struct store_result result = {.probe = record->probe,
			.boot = record->boot,
			.monitor = record->monitor,
			.sequence = record->sequence,
			.started_wall_ms = record->started_wall_ms};
		bool keeps_row = record->row >= next_row(r, used + 1) && record->row <= top;
		rc = add_entry(s, &result, keeps_row ? record->row : next_row(r, unused), at,
			record->received_wall_ms);
		at += record->size_bytes;
		free(record);
	}
	publish(r, fd, r->n, at);
	return sqlite_end(db, rc);
}

static void forget(struct recent *r)
{
	if (r->fd != -1)
		close(r->fd);
	free(r->entry);
	free(r->path);
	*r = (struct recent){0};
}

void recent_open(struct sqlite_store *s)
{
	struct recent *r = &s->recent;

	r->path = mem_printf("%s/results.db" RECENT_SUFFIX, s->folder);
	r->fd = open(r->path, O_RDWR | O_CLOEXEC | O_NOFOLLOW);
	if (r->fd == -1 && errno == ENOENT)
		return;
	int64_t end = r->fd == -1 ? -1 : lseek(r->fd, 0, SEEK_END);
	int rc = end == -1 ? SQLITE_CANTOPEN : load(s, r->fd, end);
	if (rc != SQLITE_OK) {
		log_warning("store.recent_unreadable file=%s error=%s", log_quote(r->path),
			log_quote(end == -1 ? strerrordesc_np(errno) : sqlite3_errstr(rc)));
		sqlite_forget_numbers(s);
		forget(r);
	} else if (r->size_bytes < end) {
		log_warning("store.recent_damaged file=%s cut_bytes=%lld", log_quote(r->path),
			(long long)(end - r->size_bytes));
		(void)!ftruncate(r->fd, r->size_bytes); /* or `check` would report it again */
	}
}

void recent_close(struct sqlite_store *s)
{
	char why[WHY_SIZE];

	if (!s->recent.path)
		return;
	if (s->recent.fd != -1 && (folder_check_in_place(s, QUEUE_RESULTS, why) == -1 ||
					  recent_flush(s, why) != SQLITE_OK))
		log_warning("store.recent_left file=%s error=%s", log_quote(s->recent.path),
			log_quote(why));
	forget(&s->recent);
}

/* ---- appending */

/* Counts the results, and returns whether they belong into the file. */
static bool admit(struct recent *r, const struct store_batch *first, int64_t now_wall_ms)
{
	bool only_results = true;

	if (r->window != now_wall_ms / RECENT_WINDOW_MS) {
		r->window = now_wall_ms / RECENT_WINDOW_MS;
		r->arrived_before = r->arrived;
		r->arrived = 0;
	}
	for (const struct store_batch *b = first; b; b = b->next)
		r->arrived += (int64_t)b->n_ops;
	if (r->arrived > RECENT_WINDOW_MAX || r->arrived_before > RECENT_WINDOW_MAX)
		return false;
	for (const struct store_batch *b = first; b; b = b->next)
		for (size_t i = 0; i < b->n_ops; i++)
			only_results &= b->ops[i].kind == OP_RESULT && b->ops[i].u.result.document;
	return only_results && r->size_bytes < FILE_MAX_BYTES &&
	       (r->n == 0 || llabs(now_wall_ms - r->first_wall_ms) < OVERDUE_MS);
}

/* The transaction writes nothing, unless a source or monitor needs a number. */
static int add_batches(
	struct sqlite_store *s, struct store_batch *first, int64_t now_wall_ms, struct buf *records)
{
	sqlite3 *db = s->db[QUEUE_RESULTS];
	struct recent *r = &s->recent;
	int64_t unused;
	int rc = begin(db, &unused);

	for (struct store_batch *b = first; b; b = b->next) {
		b->error = STORE_OK;
		for (size_t i = 0; rc == SQLITE_OK && i < b->n_ops; i++) {
			const struct store_result *result = &b->ops[i].u.result;
			int64_t row = next_row(r, unused);
			size_t n = s->recent.n;
			rc = add_entry(s, result, row, r->size_bytes + (int64_t)records->size_bytes,
				now_wall_ms);
			if (s->recent.n > n &&
				recent_record_add(records, result, row, now_wall_ms) == -1)
				rc = SQLITE_TOOBIG;
		}
	}
	return sqlite_end(db, rc);
}

bool recent_commit(struct sqlite_store *s, struct store_batch *first)
{
	struct recent *r = &s->recent;
	int64_t now_wall_ms = clock_wall_ms();
	struct buf records;
	char why[WHY_SIZE];

	if (!r->path || !first || !admit(r, first, now_wall_ms))
		return false;
	size_t n = r->n;
	int fd = r->fd != -1 ? r->fd : folder_make_file(s, "results.db" RECENT_SUFFIX, why);
	buf_init(&records, FILE_MAX_BYTES);
	bool stored = fd != -1 && add_batches(s, first, now_wall_ms, &records) == SQLITE_OK &&
		      pwrite(fd, buf_text(&records), records.size_bytes, r->size_bytes) ==
			      (ssize_t)records.size_bytes;
	if (stored) {
		publish(r, fd, r->n, r->size_bytes + (int64_t)records.size_bytes);
	} else {
		publish(r, fd, n, r->size_bytes);
		sqlite_forget_numbers(s);
	}
	buf_clear(&records);
	return stored;
}

/* ---- reading */

int recent_view_open(struct recent_view *v, const struct recent *r, int64_t monitor,
	int64_t from_wall_ms, int64_t to_wall_ms)
{
	size_t room = 0;

	pthread_mutex_lock(&lock);
	*v = (struct recent_view){.size_bytes = r->size_bytes};
	for (size_t i = 0; i < r->n && r->entry[i].at < r->size_bytes; i++) {
		const struct recent_entry *e = &r->entry[i];
		if (e->monitor != monitor || e->started_wall_ms < from_wall_ms ||
			e->started_wall_ms > to_wall_ms)
			continue;
		v->entry = mem_grow(v->entry, v->n, &room, 256, sizeof(*v->entry));
		v->entry[v->n++] = *e;
	}
	v->fd = v->n > 0 ? fcntl(r->fd, F_DUPFD_CLOEXEC, 3) : -1;
	pthread_mutex_unlock(&lock);
	return v->n > 0 && v->fd == -1 ? SQLITE_CANTOPEN : SQLITE_OK;
}

void recent_view_each(const struct recent_view *v, int64_t after, int64_t until, size_t max,
	recent_fn fn, void *arg)
{
	int lost = 0;

	for (size_t i = 0; max > 0 && i < v->n && v->entry[i].row <= until; i++) {
		const struct recent_entry *e = &v->entry[i];
		if (e->row <= after)
			continue;
		struct recent_record *r = recent_record_read(v->fd, e->at, v->size_bytes);
		if (!r) {
			lost++;
			continue;
		}
		fn(arg, &(struct packed_result){{e->row, e->source, e->sequence, e->started_wall_ms,
							r->verdict, r->reason, r->late},
				r->document});
		free(r);
		max--;
	}
	if (lost > 0)
		log_warning("store.recent_lost results=%d", lost);
}

void recent_view_close(struct recent_view *v)
{
	if (v->fd != -1)
		close(v->fd);
	free(v->entry);
}

int recent_begin_reading(struct sqlite_store *s, const struct id *monitor, int64_t from_wall_ms,
	int64_t to_wall_ms, struct recent_view *v, int64_t *after)
{
	sqlite3 *db = s->reader[QUEUE_RESULTS];
	sqlite3_stmt *find = NULL;
	long long number = 0;

	(void)sqlite3_prepare_v2(db, "SELECT id FROM ident WHERE key = ?1", -1, &find, NULL);
	(void)sqlite3_bind_blob(find, 1, monitor, sizeof(*monitor), SQLITE_STATIC);
	if (sqlite3_step(find) == SQLITE_ROW)
		number = sqlite3_column_int64(find, 0);
	(void)sqlite3_finalize(find);
	int rc = recent_view_open(v, &s->recent, number, from_wall_ms, to_wall_ms);
	if (rc == SQLITE_OK)
		rc = sqlite_run(db, "BEGIN");
	*after =
		v->n == 0
			? 0
			: sqlite_number(db,
				  "SELECT max(coalesce((SELECT max(id) FROM result), 0), " SQLITE_ROLLED(
					  "%lld") ")",
				  number, number);
	return rc;
}

/* ---- packing and flushing */

/* The retention counts from the arrival of a result. */
static int note_received(struct sqlite_store *s)
{
	const struct recent *r = &s->recent;

	return sqlite_runf(s->db[QUEUE_RESULTS],
		"INSERT INTO received VALUES(%lld, %lld), (%lld, %lld) "
		"ON CONFLICT(wall_ms) DO UPDATE SET last_id = max(last_id, excluded.last_id)",
		(long long)(r->first_wall_ms / RECEIVED_STEP_MS * RECEIVED_STEP_MS),
		(long long)r->entry[0].row,
		(long long)(r->last_wall_ms / RECEIVED_STEP_MS * RECEIVED_STEP_MS),
		(long long)r->entry[r->n - 1].row);
}

int64_t recent_due(const struct recent *r, int64_t now_wall_ms)
{
	bool over = r->first_wall_ms / (HOUR_S * 1000) < now_wall_ms / (HOUR_S * 1000) &&
		    now_wall_ms - r->first_wall_ms >= PACK_AGE_MS;

	return r->n > 0 && over ? r->entry[r->n - 1].row : 0;
}

/* No later row may get the number of a packed result. */
int recent_begin_pass(struct sqlite_store *s)
{
	const struct recent *r = &s->recent;
	int rc = sqlite_runf(s->db[QUEUE_RESULTS],
		"DELETE FROM sqlite_sequence WHERE name = 'result'; "
		"INSERT INTO sqlite_sequence VALUES('result', %lld)",
		(long long)r->entry[r->n - 1].row);

	return rc == SQLITE_OK ? note_received(s) : rc;
}

static int by_source_and_sequence(const void *a, const void *b)
{
	const struct recent_entry *x = a, *y = b;

	if (x->source != y->source)
		return x->source < y->source ? -1 : 1;
	return (x->sequence > y->sequence) - (x->sequence < y->sequence);
}

/* The packed results have no rows by which a repeat would be known, so their ranges are noted at once. */
int recent_end_pass(struct sqlite_store *s, int64_t top)
{
	const struct recent *r = &s->recent;
	size_t n = 0;
	int rc = SQLITE_OK;

	while (n < r->n && r->entry[n].row <= top)
		n++;
	if (n == 0)
		return SQLITE_OK;
	struct recent_entry *e = memcpy(mem_array(n, sizeof(*e)), r->entry, n * sizeof(*e));
	qsort(e, n, sizeof(*e), by_source_and_sequence);
	for (size_t i = 1, first = 0; rc == SQLITE_OK && i <= n; i++) {
		if (i < n && e[i].source == e[first].source &&
			e[i].sequence == e[i - 1].sequence + 1)
			continue;
		rc = sqlite_note_range(
			s, e[first].source, e[first].sequence, e[i - 1].sequence, top);
		first = i;
	}
	free(e);
	return rc;
}

struct insertion {
	sqlite3_stmt *stmt;
	int rc;
};

static void insert(void *arg, const struct packed_result *result)
{
	struct insertion *to = arg;

	for (int m = 0; m < PACKED_MEMBER_COUNT; m++)
		(void)sqlite3_bind_int64(to->stmt, m + 1, result->member[m]);
	(void)sqlite3_bind_text(
		to->stmt, PACKED_MEMBER_COUNT + 1, result->document, -1, SQLITE_STATIC);
	to->rc = sqlite_finish(to->stmt);
}

/* The pulse makes sure that the commit writes, and so syncs the packs too. */
static int insert_all(struct sqlite_store *s)
{
	sqlite3 *db = s->db[QUEUE_RESULTS];
	const struct recent *r = &s->recent;
	struct insertion to = {s->result[RESULT_ADD_RECENT],
		sqlite_run(db, "BEGIN IMMEDIATE; UPDATE pulse SET n = n + 1")};
	int64_t done = sqlite_number(db, "SELECT done FROM roll");

	for (size_t i = 0; to.rc == SQLITE_OK && i < r->n; i++) {
		(void)sqlite3_bind_int64(to.stmt, PACKED_MEMBER_COUNT + 2, r->entry[i].monitor);
		recent_view_each(&(struct recent_view){r->fd, r->size_bytes, &r->entry[i], 1}, done,
			INT64_MAX, 1, insert, &to);
	}
	if (to.rc == SQLITE_OK && r->n > 0)
		to.rc = note_received(s);
	return to.rc == SQLITE_OK ? sqlite_run(db, "COMMIT") : to.rc;
}

/* A power cut must not undo the commit after the file is gone. */
int recent_flush(struct sqlite_store *s, char why[WHY_SIZE])
{
	sqlite3 *db = s->db[QUEUE_RESULTS];
	struct recent *r = &s->recent;
	int fd = r->fd;

	if (!r->path || fd == -1)
		return SQLITE_OK;
	int rc = sqlite_run(db, "PRAGMA synchronous=FULL");
	if (rc == SQLITE_OK)
		rc = insert_all(s);
	if (rc != SQLITE_OK) {
		sqlite_why(why, "results.db", db);
		(void)sqlite_end(db, rc);
	}
	(void)sqlite_run(db, "PRAGMA synchronous=NORMAL");
	if (rc != SQLITE_OK)
		return rc;
	publish(r, -1, 0, 0);
	(void)unlink(r->path);
	close(fd);
	return SQLITE_OK;
}

int recent_add_to_copy(sqlite3 *copy, int fd, int64_t size_bytes)
{
	struct sqlite_store s = {.db[QUEUE_RESULTS] = copy};
	bool added = sqlite_prepare_results(&s) == 0 && sqlite_prepare_rollups(&s) == 0 &&
		     load(&s, fd, size_bytes) == SQLITE_OK && insert_all(&s) == SQLITE_OK;

	for (sqlite3_stmt *stmt; (stmt = sqlite3_next_stmt(copy, NULL));)
		(void)sqlite3_finalize(stmt);
	sqlite_forget_numbers(&s);
	free(s.recent.entry);
	return added ? 0 : -1;
}
