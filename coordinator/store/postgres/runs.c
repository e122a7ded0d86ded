// SPDX-License-Identifier: MIT
#include "coordinator/store/postgres/runs.h"

#include "coordinator/store/min_version.h"
#include "coordinator/store/postgres/postgres.h"

#include "proto/base/encoding.h"
#include "proto/base/mem.h"
#include "proto/base/version.h"

#include <fcntl.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define BEAT_TIMEOUT_MS 2000
/* A coordinator that uses the database alone holds the lock of share_database() exclusively, see
 * owner.c. */
#define SETUP "SET synchronous_commit = off; SELECT share_database()"

struct runs {
	struct postgres_store *store; /* only its address, key and run id are used */
	struct pg_session session;
	struct store_run me;
};

/* ---- joining and leaving */

static void read_node(void *node, const PGresult *row)
{
	*(int *)node = (int)pg_int(row, 0);
}

static int add_run(struct runs *r, const char *address, char why[WHY_SIZE])
{
	const struct sql_value args[] = {sql_id(&r->me.boot), sql_text(address),
		sql_text(version_of_build), sql_int(min_version_accepted())};

	/* The setting is for the trigger admit, see schema.c. */
	return pg_query(&r->session,
		       "SELECT join_runs($1, $2, $3) FROM set_config('quorate.reads', $4::int::text, true)",
		       args, read_node, &r->me.node, why) == PG_DONE
		       ? 0
		       : -1;
}

int runs_join(
	struct runs **out, const struct store_place *place, const char *address, char why[WHY_SIZE])
{
	struct runs *r = mem_alloc(sizeof(*r));

	r->store = postgres_new(place, why);
	if (!r->store) {
		free(r);
		return -1;
	}
	r->me.boot = r->store->boot;
	r->session = (struct pg_session){.place = &r->store->place,
		.part = "beats",
		.setup = SETUP,
		.may_open = true,
		.patience_ms = BEAT_TIMEOUT_MS};
	int rc = postgres_migrate(&r->store->opener, why);
	if (rc == 0)
		rc = postgres_open_key(r->store, place->key_file, why);
	pg_close(&r->store->opener);
	if (rc == 0)
		rc = add_run(r, address, why);
	if (rc == -1) {
		runs_leave(r);
		return -1;
	}
	*out = r;
	return 0;
}

void runs_leave(struct runs *r)
{
	char ignored[WHY_SIZE];

	const struct sql_value args[] = {sql_id(&r->me.boot)};

	/* An exiting process does not wait for an unreachable database. */
	r->session.may_open = false;
	if (r->me.node)
		(void)pg_query(&r->session, "SELECT leave_runs($1)", args, NULL, NULL, ignored);
	pg_close(&r->session);
	postgres_free(r->store);
	free(r);
}

const struct store_run *runs_me(const struct runs *r)
{
	return &r->me;
}

/* ---- beats */

/* A row of the table run has the number -1, others that of their slot. */
static void read_beat_row(void *answer, const PGresult *row)
{
	struct runs_response *a = answer;
	int64_t number = pg_int(row, 0), n = pg_int(row, 2), since_wall_ms = pg_int(row, 3);
	int i = a->table.n_runs;

	if (number >= 0 && number < LEASE_SLOTS) {
		a->table.slot[number] = (struct lease_slot){pg_id(row, 1), n};
		a->slot_since_wall_ms[number] = since_wall_ms;
	} else if (number < 0 && i < LEASE_RUNS_MAX) {
		const char *obstacle = pg_text(row, 6);
		struct runs_facts *facts = &a->facts[i];
		a->table.run[i] = (struct lease_run){pg_id(row, 1), n, obstacle != NULL};
		facts->since_wall_ms = since_wall_ms;
		snprintf(facts->address, sizeof(facts->address), "%s", pg_text(row, 4));
		snprintf(facts->version, sizeof(facts->version), "%s", pg_text(row, 5));
		snprintf(facts->obstacle, sizeof(facts->obstacle), "%s", obstacle ? obstacle : "");
		a->table.n_runs++;
	}
}

#define SINCE     "(extract(epoch FROM since) * 1000)::bigint"
#define RUN_FACTS "-1, boot, beat, " SINCE ", address, version, obstacle"

/* This run's row comes from the UPDATE. If another coordinator removes it at this moment, it is
 * missing from the response. */
int runs_beat(struct runs *r, bool raises, const char *obstacle, struct runs_response *out,
	char why[WHY_SIZE])
{
	memset(out, 0, sizeof(*out));
	const struct sql_value args[] = {sql_id(&r->me.boot), sql_text(obstacle), sql_int(raises)};

	return pg_query(&r->session,
		       "WITH me AS (UPDATE run SET beat = beat + $3, obstacle = $2 WHERE boot = $1 "
		       "RETURNING *) SELECT " RUN_FACTS " FROM me "
		       "UNION ALL SELECT " RUN_FACTS " FROM run WHERE boot <> $1 "
		       "UNION ALL SELECT id, owner, epoch, " SINCE ", NULL, NULL, NULL FROM slot",
		       args, read_beat_row, out, why) == PG_DONE
		       ? 0
		       : -1;
}

/* ---- moves */

static int send_moves(struct runs *r, const struct lease_moves *m)
{
	int rc = 0;

	for (int i = 0; rc == 0 && i < m->n_gone; i++) {
		const struct sql_value args[] = {
			sql_id(&m->gone[i].boot), sql_int(m->gone[i].beat)};

		rc = pg_send(&r->session, "SELECT replace_run($1, $2)", args);
	}
	for (int i = 0; rc == 0 && i < m->n_slots; i++) {
		const struct sql_value args[] = {
			sql_int(m->slot[i].number), sql_int(m->slot[i].epoch), sql_id(&m->to)};

		rc = pg_send(&r->session, "SELECT move_slot($1::int, $2, $3)", args);
	}
	return rc == 0 ? pg_send_commit(&r->session) : -1;
}

int runs_move(struct runs *r, const struct lease_moves *m, char why[WHY_SIZE])
{
	enum pg_end end = PG_DONE;

	why[0] = '\0';
	if (pg_begin(&r->session, why) == -1 || send_moves(r, m) == -1) {
		pg_lose(&r->session, why);
		return -1;
	}
	for (int i = m->n_gone + m->n_slots; i > 0 && end == PG_DONE; i--)
		end = pg_read_result(&r->session, NULL, NULL, why);
	return pg_end_pipeline(&r->session, end, why) == PG_DONE ? 0 : -1;
}

/* ---- files */

#define PUT_FILE                                                                                   \
	"INSERT INTO shared_file VALUES($1, $2) ON CONFLICT(name) DO UPDATE SET document = $2"

static int put_sealed(
	struct runs *r, const char *sql, const char *name, const char *text, char why[WHY_SIZE])
{
	size_t size_bytes = strlen(text);
	uint8_t *sealed = mem_alloc(size_bytes + SEAL_ROOM);

	seal(&r->store->key, name, strlen(name), text, size_bytes, sealed);
	const struct sql_value args[] = {sql_text(name), sql_bytes(sealed, size_bytes + SEAL_ROOM)};
	enum pg_end end = pg_query(&r->session, sql, args, NULL, NULL, why);

	free(sealed);
	return end == PG_DONE ? 0 : -1;
}

/* Unlike a beat, a file must survive a crash of the server. Waiting for its standby could delay the
 * next beat. */
int runs_put_file(struct runs *r, const char *name, const char *text, char why[WHY_SIZE])
{
	return put_sealed(r, PUT_FILE " RETURNING set_config('synchronous_commit', 'local', true)",
		name, text, why);
}

struct sealed_file {
	const struct seal_key *key;
	const char *name;
	char *text;
};

static void unseal_file_row(void *file, const PGresult *row)
{
	struct sealed_file *f = file;
	size_t size_bytes;
	const void *bytes = pg_bytes(row, 0, &size_bytes);
	char *text = mem_alloc(size_bytes + 1);
	int64_t n = unseal(f->key, f->name, strlen(f->name), bytes, size_bytes, text);

	if (n < 0) {
		free(text);
		return;
	}
	text[n] = '\0';
	f->text = text;
}

char *runs_get_file(struct runs *r, const char *name)
{
	struct sealed_file file = {.key = &r->store->key, .name = name};
	char ignored[WHY_SIZE];
	const struct sql_value args[] = {sql_text(name)};

	(void)pg_query(&r->session, "SELECT document FROM shared_file WHERE name = $1", args,
		unseal_file_row, &file, ignored);
	return file.text;
}

/* ---- profiles */

#define PROFILE_PREFIX "profile/"

void runs_put_profile(struct runs *r, const char *address, const char *text)
{
	char *name = mem_printf(PROFILE_PREFIX "%s", address), ignored[WHY_SIZE];

	(void)put_sealed(r, PUT_FILE, name, text, ignored);
	free(name);
}

struct profile_reading {
	const struct seal_key *key;
	runs_profile_fn fn;
	void *arg;
	int64_t wall_ms;
};

static void read_profile(void *reading, const PGresult *row)
{
	struct profile_reading *g = reading;
	struct sealed_file file = {.key = g->key, .name = pg_text(row, 1)};
	const struct id boot = pg_id(row, 2);

	g->wall_ms = pg_int(row, 3);
	if (file.name)
		unseal_file_row(&file, row);
	if (file.text)
		g->fn(g->arg, file.name + strlen(PROFILE_PREFIX), &boot, file.text);
	free(file.text);
}

int runs_get_profiles(struct runs *r, runs_profile_fn fn, void *arg, int64_t *wall_ms)
{
	struct profile_reading g = {&r->store->key, fn, arg, 0};
	char ignored[WHY_SIZE];
	enum pg_end end = pg_query(&r->session,
		"SELECT document, name, boot, (extract(epoch FROM clock_timestamp()) * 1000)::bigint "
		"FROM run LEFT JOIN shared_file ON name = '" PROFILE_PREFIX "' || address",
		NULL, read_profile, &g, ignored);

	*wall_ms = g.wall_ms;
	return end == PG_DONE && g.wall_ms != 0 ? 0 : -1;
}

static void derive_secret(const struct seal_key *key, char secret[RUNS_SECRET_SIZE])
{
	static const unsigned char purpose[] = "coordinators know each other";
	unsigned char code[EVP_MAX_MD_SIZE];

	ensure(HMAC(EVP_sha256(), key->byte, sizeof(key->byte), purpose, sizeof(purpose) - 1, code,
		NULL));
	hex_encode(secret, code, 32);
}

void runs_secret(const struct runs *r, char secret[RUNS_SECRET_SIZE])
{
	derive_secret(&r->store->key, secret);
}

int runs_secret_of_file(const char *key_file, char secret[RUNS_SECRET_SIZE])
{
	int fd = open(key_file, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
	struct seal_key key;

	if (fd == -1)
		return -1;
	int rc = seal_key_load(fd, &key);
	close(fd);
	if (rc == 0)
		derive_secret(&key, secret);
	seal_key_clear(&key);
	return rc;
}
