// SPDX-License-Identifier: MIT
/*
 * Commits batches of state. A whole transaction is sent as one pipeline, and its results are
 * read afterwards: so it takes one round trip, and a coordinator that is stopped meanwhile
 * leaves nothing half done. When the connection breaks, it is unknown whether the transaction
 * was committed. Each one stores its number in the table node, so the next session can see the
 * outcome, and nothing is written twice. A number that is lower than that of a confirmed commit
 * shows that the database went backwards: the transactions after it are then replayed from the
 * journal, with their old numbers. Restoring a dump breaks no connection, so each transaction
 * checks that number too.
 */
#include "coordinator/store/postgres/postgres.h"

#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>

#define TRIES_MAX 3    /* of one commit, when the connection breaks */
#define COMMITTED (-1) /* the value of attempt in a batch that an earlier attempt has committed */

/* Whether B is to be sent: not if it was rejected, or committed by an earlier attempt. */
static bool takes_part(const struct store_batch *b)
{
	return b->error == STORE_OK && b->attempt == 0;
}

static int send_batch(struct postgres_store *s, const struct store_batch *b)
{
	bool after_event = false;
	int rc = 0;

	for (size_t i = 0; rc == 0 && i < b->n_ops; i++) {
		rc = postgres_send_op(s, &b->ops[i], after_event);
		after_event |= b->ops[i].kind == OP_EVENT;
	}
	return rc;
}

/* Fails if the newest transaction in the database is older than $2. Plain SQL can raise an error
 * only by a detour such as this cast. */
#define CHECK_NOT_BEHIND                                                                           \
	"SELECT ('behind at ' || attempt)::int FROM node WHERE id = $1::int AND attempt < $2::bigint"

/* The numbers of a transaction, and of one that the database must have already; 0: it need not have
 * any. */
struct transaction_numbers {
	int64_t attempt, confirmed;
};

static int send_all(
	struct postgres_store *s, const struct store_batch *first, struct transaction_numbers f)
{
	struct pg_session *session = &s->writer[QUEUE_STATE];
	int rc = 0;

	for (const struct store_batch *b = first; rc == 0 && b; b = b->next)
		if (takes_part(b))
			rc = send_batch(s, b);
	const struct sql_value args[] = {sql_id(&s->boot), sql_int(f.attempt), sql_int(s->node)};
	const struct sql_value confirmed[] = {sql_int(s->node), sql_int(f.confirmed)};

	return rc == 0 && pg_send(session, CHECK_NOT_BEHIND, confirmed) == 0 &&
			       pg_send(session, "SELECT settle($3::int, $1, $2)", args) == 0
		       ? pg_send_commit(session)
		       : -1;
}

static enum pg_end read_batch_results(
	struct pg_session *s, struct store_batch *b, char why[WHY_SIZE])
{
	enum pg_end end = PG_DONE;

	b->sequence = 0;
	for (size_t i = 0; i < b->n_ops; i++)
		for (int n = postgres_count_statements(&b->ops[i]); n > 0 && end == PG_DONE; n--)
			end = pg_read_result(s, b->ops[i].kind == OP_EVENT ? pg_read_number : NULL,
				&b->sequence, why);
	return end;
}

/* The results writer remembers partitions and numbers as long as its connection lasts, so that has
 * to end too. */
static enum pg_end reconnect_writers(struct postgres_store *s, char why[WHY_SIZE])
{
	struct pg_session *session = &s->writer[QUEUE_STATE];
	char *name = pg_name(&s->writer[QUEUE_RESULTS]);
	const struct sql_value args[] = {sql_text(name)};

	(void)pg_query(session,
		"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = $1",
		args, NULL, NULL, why);
	free(name);
	pg_close(session);
	snprintf(why, WHY_SIZE, "the database went backwards");
	return PG_LOST;
}

/* Sends all batches that take part as one transaction. A batch that the server rejects gets its
 * error; the others have to be sent again without it. */
static enum pg_end run_transaction(struct postgres_store *s, struct store_batch *first,
	struct transaction_numbers f, char why[WHY_SIZE])
{
	struct pg_session *session = &s->writer[QUEUE_STATE];
	enum pg_end end = PG_DONE;

	if (postgres_prepare(session, why) == -1 || pg_begin(session, why) == -1 ||
		send_all(s, first, f) == -1) {
		pg_lose(session, why);
		return PG_LOST;
	}
	for (struct store_batch *b = first; b && end == PG_DONE; b = b->next) {
		if (takes_part(b))
			end = read_batch_results(session, b, why);
		if (end == PG_REFUSED)
			b->error = STORE_FAILED;
	}
	bool is_behind =
		end == PG_DONE && (end = pg_read_result(session, NULL, NULL, why)) == PG_REFUSED;
	if (end == PG_DONE)
		end = pg_read_result(session, NULL, NULL, why); /* settle() */
	end = pg_end_pipeline(session, end, why);
	if (end == PG_REPLACED)
		postgres_end_replaced();
	return is_behind ? reconnect_writers(s, why) : end;
}

/* ---- after the database went backwards */

/* Skips the numbers of events that are permanently lost, because clients have seen them. */
static int skip_events(struct postgres_store *s, int64_t last_event, char why[WHY_SIZE])
{
	struct pg_session *session = &s->writer[QUEUE_STATE];

	const struct sql_value args[] = {sql_int(last_event)};

	return pg_query(session, "UPDATE counter SET n = $1 WHERE name = 'event' AND n < $1", args,
		       NULL, NULL, why) == PG_DONE &&
			       pg_replicated(session, why)
		       ? 0
		       : -1;
}

static int replay_entry(struct postgres_store *s, struct journal_entry *e, char why[WHY_SIZE])
{
	enum pg_end end;

	if (s->lost.incomplete && skip_events(s, e->before.last_event, why) == -1)
		return -1;
	while ((end = run_transaction(s, e->batches, (struct transaction_numbers){e->attempt, 0},
			why)) == PG_REFUSED)
		s->lost.incomplete = true;
	s->lost.repeated += end == PG_DONE;
	return end == PG_DONE && s->writer[QUEUE_STATE].conn ? 0 : -1;
}

/* Replays the transactions after ATTEMPT. If this is interrupted, the next session continues where
 * the database is then. */
static int replay_lost(struct postgres_store *s, int64_t attempt, char why[WHY_SIZE])
{
	struct journal_entry *e = journal_after(&s->journal, attempt);

	if (attempt < s->journal.end.attempt) {
		s->went_backwards = true;
		s->lost.incomplete |= !e || e->before.attempt != attempt;
	}
	for (; e; e = e->next)
		if (replay_entry(s, e, why) == -1)
			return -1;
	return s->lost.incomplete ? skip_events(s, s->journal.end.last_event, why) : 0;
}

bool postgres_take_loss(void *backend, struct lost_commits *out)
{
	struct postgres_store *s = backend;
	bool went_backwards = s->went_backwards;

	*out = s->lost;
	s->lost = (struct lost_commits){0};
	s->went_backwards = false;
	return went_backwards;
}

/* ---- after a connection was lost */

static void note_attempt(struct store_batch *first, int64_t attempt)
{
	for (struct store_batch *b = first; b; b = b->next)
		if (takes_part(b))
			b->attempt = attempt;
}

static bool was_in(const struct store_batch *b, int64_t attempt)
{
	return b->attempt != 0 && b->attempt == attempt;
}

static int64_t count_events(const struct store_batch *b)
{
	int64_t events = 0;

	for (size_t i = 0; i < b->n_ops; i++)
		events += b->ops[i].kind == OP_EVENT;
	return events;
}

/* Gives each batch of the COMMITTED attempt the number of its last event, since the responses were
 * lost. LAST_EVENT is that of the transaction. */
static void number_batches(struct store_batch *first, int64_t committed, int64_t last_event)
{
	int64_t sequence = last_event;

	for (const struct store_batch *b = first; b; b = b->next)
		sequence -= was_in(b, committed) ? count_events(b) : 0;
	for (struct store_batch *b = first; b; b = b->next)
		if (was_in(b, committed)) {
			sequence += count_events(b);
			b->sequence = count_events(b) ? sequence : 0;
		}
}

/* Reconnects. Batches of an attempt that turns out to be committed are not sent again; the others
 * are. */
static int recover_session(struct postgres_store *s, struct store_batch *first, char why[WHY_SIZE])
{
	struct journal_point now;

	if (postgres_reconnect(s, &now, why) == -1)
		return -1;
	journal_settle(&s->journal, now);
	if (replay_lost(s, now.attempt, why) == -1) {
		/* No new transaction may precede the rest of the replay. */
		pg_close(&s->writer[QUEUE_STATE]);
		return -1;
	}
	number_batches(first, now.attempt, now.last_event);
	for (struct store_batch *b = first; b; b = b->next)
		if (b->attempt != COMMITTED)
			b->attempt = was_in(b, now.attempt) ? COMMITTED : 0;
	return 0;
}

/* ---- commit */

static enum pg_end run_new_transaction(
	struct postgres_store *s, struct store_batch *first, int64_t confirmed, char why[WHY_SIZE])
{
	/* Even a transaction that is never sent needs a number other than that of the last
	 * committed one. */
	struct journal_point after = {++s->attempt, s->journal.end.last_event};

	journal_send(&s->journal, after.attempt, first, takes_part);
	enum pg_end end = run_transaction(
		s, first, (struct transaction_numbers){after.attempt, confirmed}, why);
	if (end != PG_DONE)
		return end;
	for (const struct store_batch *b = first; b; b = b->next)
		if (takes_part(b) && b->sequence)
			after.last_event = b->sequence;
	journal_settle(&s->journal, after);
	return end;
}

static int commit_state(struct postgres_store *s, struct store_batch *first, char why[WHY_SIZE])
{
	int64_t confirmed = s->journal.end.attempt;

	for (struct store_batch *b = first; b; b = b->next)
		b->error = STORE_OK;
	for (int losses = 0; losses < TRIES_MAX;) {
		if (!s->writer[QUEUE_STATE].conn) {
			if (recover_session(s, first, why) == -1)
				return -1;
			confirmed = 0; /* a loss that could not be repaired is known now */
		}
		enum pg_end end = run_new_transaction(s, first, confirmed, why);
		if (end == PG_DONE || end == PG_FAILED)
			return end == PG_DONE ? 0 : -1;
		if (end == PG_LOST) {
			note_attempt(first, s->attempt);
			losses++;
		}
	}
	return -1;
}

int postgres_commit(
	void *backend, enum queue_kind queue, struct store_batch *first, char why[WHY_SIZE])
{
	return queue == QUEUE_STATE ? commit_state(backend, first, why)
				    : postgres_commit_results(backend, first, why);
}
