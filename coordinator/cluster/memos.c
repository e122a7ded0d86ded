// SPDX-License-Identifier: MIT
#include "coordinator/cluster/memos.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/cluster/cluster.h"
#include "coordinator/cluster/memo_files.h"
#include "coordinator/cluster/partner.h"
#include "coordinator/door/memo_link.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>
#include <uthash.h>

#define TURN_MS        1000
#define RETRY_MS       5000
#define TEXT_MAX_BYTES (MEMO_LINE_MAX_BYTES - 8)
#define ROOM_BYTES     ((size_t)128 << 20) /* of all texts together */

struct memo {
	char alert[ID_TEXT_SIZE];
	char *text;
	/* Each text that is to be passed on gets the next number. 0: it has come from another coordinator. */
	int64_t first_version, version;
	bool ours;    /* the alert is in this run, and its commit is under way */
	bool checked; /* the store was queried for it in this turn */
	UT_hash_handle hh;
};

/* Another coordinator. */
struct peer {
	struct memos *memos;
	char address[RUNS_ADDRESS_SIZE]; /* "": the place is free */
	struct partner *partner;
	struct memo_link *link; /* NULL: nothing is being sent */
	int64_t version,
		sent_version; /* it has all memos up to the first; the link has the second */
	bool failed;          /* the last attempt has */
	int64_t retry_at_ms;
};

struct memos {
	struct coordinator *c;
	char *folder;
	struct memo *all; /* those with a version are in its order */
	size_t size_bytes;
	int64_t version;
	struct peer peer[LEASE_RUNS_MAX];
	struct timer turn;
	struct memo *querying; /* NULL: no query of the store is under way */
	bool starting;         /* within memos_adopt() */
};

static struct memo *find(const struct memos *m, const char *alert)
{
	struct memo *memo;

	HASH_FIND_STR(m->all, alert, memo);
	return memo;
}

static void memo_free(struct memos *m, struct memo *memo)
{
	HASH_DEL(m->all, memo);
	m->size_bytes -= strlen(memo->text);
	free(memo->text);
	free(memo);
}

/* The id of the alert that DOCUMENT is about; false: it has none. */
static bool alert_of(const json_t *document, char alert[ID_TEXT_SIZE])
{
	struct id id;

	if (id_parse(member_text_or_empty(json_object_get(document, "alert"), "id"), &id) == -1)
		return false;
	id_format(&id, alert);
	return true;
}

/* Keeps DOCUMENT in memory, behind all others. NULL: it is no memo, or there is no room. */
static struct memo *keep(struct memos *m, const json_t *document, bool *changed)
{
	char alert[ID_TEXT_SIZE],
		*text = alert_of(document, alert) ? dump_json(document, JSON_COMPACT) : NULL;
	struct memo *memo = text ? find(m, alert) : NULL;

	*changed = false;
	if (memo && strcmp(memo->text, text) == 0) {
		free(text);
		return memo;
	}
	if (!text || strlen(text) > TEXT_MAX_BYTES || m->size_bytes + strlen(text) > ROOM_BYTES) {
		if (log_ratelimit("memo.refused", 60000) >= 0)
			log_error("memo.refused error=\"%s\"",
				text ? "no room" : "no id of an alert");
		free(text);
		return NULL;
	}
	if (memo) {
		HASH_DEL(m->all, memo);
		m->size_bytes -= strlen(memo->text);
		free(memo->text);
	} else {
		memo = mem_alloc(sizeof(*memo));
		memcpy(memo->alert, alert, sizeof(alert));
	}
	memo->text = text;
	memo->version = 0;
	m->size_bytes += strlen(text);
	HASH_ADD_STR(m->all, alert, memo);
	*changed = true;
	return memo;
}

/* ---- the other coordinators */

static void send_to(struct peer *p);

static void sent_cb(void *arg, bool accepted)
{
	struct peer *p = arg;

	p->link = NULL;
	if (!accepted && !p->failed)
		log_warning("memo.not_passed_on coordinator=%s", log_quote(p->address));
	p->failed = !accepted;
	if (accepted)
		p->version = p->sent_version;
	else
		p->retry_at_ms = clock_now_ms() + RETRY_MS;
	send_to(p);
}

/* The next memos that P lacks, as a JSON list which the caller frees; NULL: there are none. */
static char *next_line(struct peer *p)
{
	struct buf line;

	buf_init(&line, 2 * MEMO_LINE_MAX_BYTES);
	size_t size_bytes = 0;
	for (const struct memo *memo = p->memos->all; memo; memo = memo->hh.next) {
		if (memo->version <= p->version)
			continue;
		if (size_bytes + strlen(memo->text) > TEXT_MAX_BYTES)
			break;
		ensure(buf_printf(&line, "%c%s", size_bytes ? ',' : '[', memo->text) == 0);
		size_bytes += 1 + strlen(memo->text);
		p->sent_version = memo->version;
	}
	if (size_bytes == 0)
		return NULL;
	ensure(buf_printf(&line, "]") == 0);
	return buf_take(&line);
}

static void send_to(struct peer *p)
{
	struct sockaddr_storage address;
	socklen_t address_bytes;
	char *line;

	if (!p->address[0] || p->link || clock_now_ms() < p->retry_at_ms || !(line = next_line(p)))
		return;
	const struct door *door = p->memos->c->door;
	if (door && partner_find(p->partner, &address, &address_bytes))
		p->link = memo_link_start(door, &address, address_bytes, line, sent_cb, p);
	else
		p->failed = true;
	free(line);
}

static void peer_clear(struct peer *p)
{
	memo_link_stop(p->link);
	if (p->partner)
		partner_free(p->partner);
	*p = (struct peer){0};
}

/* Names are resolved ahead of need, since the name servers may fail together with the database. */
static void follow_members(struct memos *m)
{
	struct members members;

	cluster_members(m->c->cluster, &members);
	for (int i = 0; i < LEASE_RUNS_MAX; i++) {
		struct peer *p = &m->peer[i];
		const char *address = i < members.n ? members.one[i].run.address : "";
		if (strcmp(address, m->c->conf.cluster_address) == 0)
			address = "";
		if (strcmp(address, p->address) == 0)
			continue;
		struct partner *partner = p->partner ? p->partner : partner_new(m->c->loop);
		memo_link_stop(p->link);
		*p = (struct peer){.memos = m, .partner = partner};
		memcpy(p->address, address, strlen(address) + 1);
		partner_set(partner, address);
	}
}

bool memos_take_line(struct memos *m, const char *line, size_t size_bytes)
{
	json_t *list = json_loadb(line, size_bytes, 0, NULL), *document;
	bool accepted = json_is_array(list), changed;
	char alert[ID_TEXT_SIZE];
	size_t i;

	json_array_foreach (list, i, document) {
		const struct memo *memo = alert_of(document, alert) ? find(m, alert) : NULL;
		if (memo && memo->ours)
			continue;
		memo = keep(m, document, &changed);
		if (changed)
			memo_file_write(m->folder, memo->alert, memo->text);
		accepted = accepted && memo;
	}
	json_decref(list);
	return accepted;
}

/* ---- adopting */

static void check_next(struct memos *m);

static void stored_cb(void *arg, enum store_error error, const json_t *list)
{
	struct memos *m = arg;
	struct memo *memo = m->querying;
	bool done = error == STORE_OK && json_array_size(list) > 0;

	m->querying = NULL;
	if (error != STORE_OK) { /* the next turn tries again */
		if (m->starting)
			loop_stop(m->c->loop);
		return;
	}
	if (!done && !memo->ours) {
		json_t *document = json_loads(memo->text, 0, NULL);
		memo->ours = alerts_adopt(m->c->alerts, document, m->starting);
		done = !memo->ours;
		json_decref(document);
	}
	if (done) {
		memo_file_remove(m->folder, memo->alert);
		memo_free(m, memo);
	}
	check_next(m);
}

static void check_next(struct memos *m)
{
	struct memo *memo = m->all;

	while (memo && memo->checked)
		memo = memo->hh.next;
	if (!memo) {
		if (m->starting)
			loop_stop(m->c->loop);
		return;
	}
	memo->checked = true;
	m->querying = memo;
	store_query_alert(m->c->store, memo->alert, stored_cb, m);
}

static void check_all(struct memos *m)
{
	for (struct memo *memo = m->all; memo; memo = memo->hh.next)
		memo->checked = false;
	check_next(m);
}

void memos_adopt(struct memos *m)
{
	if (!m || !m->all)
		return;
	m->starting = true;
	check_all(m);
	loop_run(m->c->loop);
	m->starting = false;
}

static void turn_cb(void *arg)
{
	struct memos *m = arg;
	const struct coordinator *c = m->c;

	timer_set(&m->turn, TURN_MS);
	follow_members(m);
	for (int i = 0; i < LEASE_RUNS_MAX; i++)
		send_to(&m->peer[i]);
	if (c->verdicts && !m->querying && !c->handing_over && cluster_may_act(c->cluster) &&
		!c->store_problem[STORE_PART_STATE])
		check_all(m);
}

/* ---- of this run */

void memos_record(struct memos *m, json_t *document)
{
	bool changed;
	struct memo *memo = keep(m, document, &changed);

	json_decref(document);
	if (memo)
		memo->ours = true;
	if (!changed)
		return;
	memo->version = ++m->version;
	if (memo->first_version == 0)
		memo->first_version = memo->version;
	memo_file_write(m->folder, memo->alert, memo->text);
	timer_set(&m->turn, 0);
}

bool memos_have(const struct memos *m, const char *alert)
{
	return find(m, alert) != NULL;
}

bool memos_are_spread(const struct memos *m, const char *alert)
{
	const struct memo *memo = find(m, alert);

	for (int i = 0; memo && i < LEASE_RUNS_MAX; i++) {
		const struct peer *p = &m->peer[i];
		if (p->address[0] && !p->failed && p->version < memo->first_version)
			return false;
	}
	return true;
}

/* ---- start and end */

static void load(void *arg, json_t *document)
{
	struct memos *m = arg;
	bool changed;
	struct memo *memo = keep(m, document, &changed);

	if (changed)
		memo->version = ++m->version;
}

struct memos *memos_open(struct coordinator *c)
{
	struct memos *m = mem_alloc(sizeof(*m));

	m->c = c;
	m->folder = mem_printf("%s/from-memory", c->conf.state_dir);
	memo_files_each(m->folder, load, m);
	timer_init(&m->turn, c->loop, turn_cb, m);
	timer_set(&m->turn, 0);
	return m;
}

static bool line_cb(void *arg, const char *line, size_t size_bytes)
{
	return memos_take_line(arg, line, size_bytes);
}

void memos_listen(struct memos *m)
{
	if (m)
		door_on_memos(m->c->door, line_cb, m);
}

void memos_close(struct memos *m)
{
	struct memo *memo, *next;

	if (!m)
		return;
	timer_clear(&m->turn);
	for (int i = 0; i < LEASE_RUNS_MAX; i++)
		peer_clear(&m->peer[i]);
	HASH_ITER (hh, m->all, memo, next)
		memo_free(m, memo);
	free(m->folder);
	free(m);
}
