// SPDX-License-Identifier: MIT
/*
 * Which coordinator may write. The session of the state writer holds an advisory lock, which the
 * server releases when this session ends.
 *
 * A coordinator that uses the database alone has the lock 0: so a second one cannot start on the
 * same database, and one that was cut off learns when it returns whether another one has taken
 * over. Coordinators that share the database hold this lock together (runs.c), and each has one of
 * its own, only to learn when an earlier session of its own has ended.
 *
 * A pool or a proxy responds to the server's keepalives, and so keeps the sessions of a machine
 * that is gone. A starting coordinator ends those. A timeout of the session would not do: it would
 * also expire while another session migrates or loads, and never in the middle of a statement.
 */
#include "coordinator/store/postgres/postgres.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define OWN_MS   20000 /* the server notices within 15 s that a machine is gone */
#define PAUSE_US 200000
#define OWN_LOCK 1000 /* plus the number of the node; lock 1 is for the migration */
/* The results writer of every version runs a query each 5 s, and the state writer each minute. */
#define SILENCE "interval '90 s'"
/* The sessions that this role may end, and the part of their name that is the same for a run. */
#define SESSIONS                                                                                    \
	"(SELECT *, substring(application_name FROM '^quorate-coordinator ([0-9a-f]{8}) ') AS run " \
	"FROM pg_stat_activity WHERE datname = current_database() AND usename = session_user)"

struct holder {
	bool free, mine;
	char name[200]; /* of the session that has the lock, and where it is from */
};

static void read_holder(void *holder, const PGresult *row)
{
	struct holder *h = holder;
	const char *name = pg_text(row, 1);

	h->free = pg_int(row, 0) != 0;
	h->mine = pg_int(row, 2) != 0;
	snprintf(h->name, sizeof(h->name), "%s", name ? name : "a session that is not known");
}

/* The holder A is an earlier session of this run, or one that a pool has passed on to another
 * program without resetting it. */
#define IS_LEFT_OVER                                                                               \
	"(a.application_name = $1 OR $3::int = 1 AND a.usename = session_user AND "                \
	"a.application_name NOT LIKE 'quorate-coordinator %')"

/* Tries to take the lock. If a leftover session has it, that one is ended: no coordinator waits for
 * its responses any more. */
static int try_lock(struct postgres_store *s, struct holder *out, char why[WHY_SIZE])
{
	struct pg_session *session = &s->writer[QUEUE_STATE];

	if (pg_open(session, why) == -1)
		return -1;
	char *mine = pg_name(session);
	const struct sql_value args[] = {sql_text(mine), sql_int(s->node ? OWN_LOCK + s->node : 0),
		sql_int(session->is_pooled)};
	enum pg_end end = pg_query(session,
		"WITH mine AS MATERIALIZED "
		"(SELECT pg_try_advisory_lock(" LOCK_CLASS ", $2::int) AS free) "
		"SELECT free, "
		"format('%s from %s', a.application_name, "
		"coalesce(host(a.client_addr), 'the database server itself')), " IS_LEFT_OVER
		", CASE WHEN NOT free AND " IS_LEFT_OVER " "
		"THEN pg_terminate_backend(a.pid) END "
		"FROM mine "
		"LEFT JOIN (SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND granted "
		"AND database = (SELECT oid FROM pg_database WHERE datname = current_database()) "
		"AND classid = " LOCK_CLASS " AND objid = $2::int::oid AND objsubid = 2 "
		"AND pid <> pg_backend_pid()) l ON true "
		"LEFT JOIN pg_stat_activity a ON a.pid = l.pid",
		args, read_holder, out, why);
	free(mine);
	return end == PG_DONE ? 0 : -1;
}

/*
 * Ends all sessions of each run that has the lock 0 and has been silent for SILENCE. A statement
 * that the server is still working on is a sign of life, and so is a session whose state the server
 * does not track.
 */
static int end_silent_runs(struct postgres_store *s, char why[WHY_SIZE])
{
	int64_t ended = 0;
	enum pg_end end = pg_query(&s->writer[QUEUE_STATE],
		"WITH session AS MATERIALIZED " SESSIONS ", silent AS MATERIALIZED "
		"(SELECT run FROM session GROUP BY run "
		"HAVING bool_or(pid IN (SELECT pid FROM pg_locks WHERE locktype = 'advisory' "
		"AND granted AND classid = " LOCK_CLASS " AND objid = 0 AND objsubid = 2)) "
		"AND bool_and((state_change < now() - " SILENCE " AND state <> 'disabled' "
		"AND wait_event_type = 'Client') IS TRUE)) "
		"SELECT count(pg_terminate_backend(pid)) FROM session JOIN silent USING (run)",
		NULL, pg_read_number, &ended, why);

	if (ended > 0)
		log_warning(
			"store.lock_taken sessions=%d detail=\"ended the sessions of a coordinator "
			"that had the lock, and was silent for 90 s\"",
			(int)ended);
	return end == PG_DONE ? 0 : -1;
}

enum lock { LOCK_TAKEN, LOCK_OF_ANOTHER, LOCK_UNKNOWN };

static enum lock lock(struct postgres_store *s, bool is_starting, char why[WHY_SIZE])
{
	int64_t until_ms = clock_now_ms() + (is_starting ? OWN_MS : PATIENCE_MS / 2);
	struct holder holder = {0};
	int rc;

	s->writer[QUEUE_STATE].may_open = true;
	while ((rc = try_lock(s, &holder, why)) == 0 && !holder.free && clock_now_ms() < until_ms) {
		if (is_starting && s->node == 0 && (rc = end_silent_runs(s, why)) == -1)
			break;
		usleep(PAUSE_US);
	}
	s->writer[QUEUE_STATE].may_open = false;
	if (rc == -1 || holder.free)
		return rc == -1 ? LOCK_UNKNOWN : LOCK_TAKEN;
	snprintf(why, WHY_SIZE, "another coordinator is using this database (%.150s): only one may",
		holder.name);
	return holder.mine ? LOCK_UNKNOWN : LOCK_OF_ANOTHER;
}

/* Revokes the write access of all other runs, and removes the standbys. */
#define OWN_ALONE                                                                                  \
	"DELETE FROM run; UPDATE slot SET owner = NULL, epoch = epoch + 1; "                       \
	"UPDATE node SET boot = NULL WHERE id <> 0"

#define NO_BOOT      "'00000000-0000-0000-0000-000000000000'"
#define SCHEMA_STEPS "(SELECT max(version) FROM schema_step)"

struct start {
	struct postgres_store *store;
	bool found;
};

/* The numbers of transactions continue those of the run before, so that they also show a loss of
 * its commits. */
static void read_start(void *start, const PGresult *row)
{
	struct start *to = start;
	struct postgres_store *s = to->store;

	to->found = true;
	s->found.boot = pg_id(row, 0);
	s->attempt = s->found.attempt = pg_int(row, 1);
	s->found.schema_steps = pg_int(row, 2);
	s->journal.end = (struct journal_point){s->attempt, pg_int(row, 3)};
}

/*
 * A run that has lost the lock may only be frozen, and its results writer holds no lock. So that
 * writer checks the row of the table node when it connects, by the rule of postgres_reconnect(),
 * and the run that has just changed the row ends its present session.
 */
static int fence_results(struct postgres_store *s, char why[WHY_SIZE])
{
	char found[ID_TEXT_SIZE];
	const struct sql_value args[] = {sql_text(s->place.boot)};

	s->results_check = mem_printf("SELECT is_there('%s') FROM node WHERE id = 0 AND NOT "
				      "(coalesce(boot, " NO_BOOT ") = '%s' AND attempt <= %lld)",
		s->place.boot, id_format(&s->found.boot, found), (long long)s->found.attempt);
	s->writer[QUEUE_RESULTS].check = s->results_check;
	return pg_query(&s->writer[QUEUE_STATE],
		       "SELECT pg_terminate_backend(pid) FROM " SESSIONS " AS session "
		       "WHERE run <> left($1, 8) AND application_name LIKE '% results writer'",
		       args, NULL, NULL, why) == PG_DONE
		       ? 0
		       : -1;
}

int postgres_own(struct postgres_store *s, char why[WHY_SIZE])
{
	struct pg_session *session = &s->writer[QUEUE_STATE];
	struct start start = {.store = s};
	const struct sql_value args[] = {sql_id(&s->boot), sql_int(s->node)};

	if (lock(s, true, why) != LOCK_TAKEN)
		return -1;
	if (s->node == 0 && (postgres_migrate(&s->opener, why) == -1 ||
				    pg_run(session, OWN_ALONE, why) != PG_DONE))
		return -1;
	/* When the synchronous standby has confirmed this, it also knows that this run has taken
	 * over. */
	if (pg_query(session,
		    "UPDATE node SET boot = $1 WHERE id = $2 AND (id = 0 OR boot = $1) "
		    "RETURNING (SELECT boot FROM node WHERE id = $2), attempt, " SCHEMA_STEPS
		    ", (SELECT n FROM counter WHERE name = 'event')",
		    args, read_start, &start, why) != PG_DONE)
		return -1;
	if (!start.found || session->not_replicated) {
		snprintf(why, WHY_SIZE,
			start.found ? "the server has not waited for its standby"
				    : "another coordinator has taken over");
		return -1;
	}
	return s->node == 0 ? fence_results(s, why) : 0;
}

struct settled {
	bool found;
	struct journal_point at;
};

static void read_settled(void *settled, const PGresult *row)
{
	*(struct settled *)settled = (struct settled){true, {pg_int(row, 0), pg_int(row, 1)}};
}

/*
 * The row is written, and not only read: when the synchronous standby has confirmed this, it has
 * everything that was committed before. A row that names the run before this one, without a new
 * transaction, is no takeover: the database has lost the start of this run.
 */
int postgres_reconnect(struct postgres_store *s, struct journal_point *now, char why[WHY_SIZE])
{
	struct pg_session *session = &s->writer[QUEUE_STATE];
	struct settled settled = {0};
	const struct sql_value args[] = {sql_id(&s->boot), sql_int(s->node), sql_id(&s->found.boot),
		sql_int(s->found.attempt), sql_int(s->found.schema_steps)};

	enum lock locked = lock(s, false, why);
	if (locked == LOCK_OF_ANOTHER)
		postgres_end_replaced();
	if (locked != LOCK_TAKEN) {
		pg_close(session);
		return -1;
	}
	enum pg_end end = pg_query(session,
		"UPDATE node SET boot = $1 WHERE id = $2 AND (boot = $1 OR id = 0 AND "
		"coalesce(boot, " NO_BOOT ") = $3 AND attempt <= $4 AND " SCHEMA_STEPS " = $5) "
		"RETURNING attempt, last_event",
		args, read_settled, &settled, why);
	if (end == PG_DONE && !settled.found)
		postgres_end_replaced();
	if (end != PG_DONE || session->not_replicated) {
		pg_close(session);
		return -1;
	}
	*now = settled.at;
	return 0;
}

void postgres_end_replaced(void)
{
	log_error(
		"store.replaced error=\"another coordinator has taken over the database, or an older backup was restored; this one exits, so that "
		"nothing is decided or sent twice\"");
	_exit(1);
}
