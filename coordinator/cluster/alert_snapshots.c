// SPDX-License-Identifier: MIT
#include "coordinator/cluster/alert_snapshots.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/cluster/cluster.h"
#include "coordinator/cluster/alert_snapshot_files.h"
#include "coordinator/cluster/partner.h"
#include "coordinator/door/peer_request.h"
#include "coordinator/door/snapshot_link.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>
#include <uthash.h>

#define SNAPSHOTS_TICK_MS 1000
#define RETRY_MS          5000
#define TEXT_MAX_BYTES    (SNAPSHOT_LINE_MAX_BYTES - 8)
#define TOTAL_MAX_BYTES   ((size_t)128 << 20) /* of all texts together */

struct snapshot {
	char alert[ID_TEXT_SIZE];
	char *text;
	/* Each text that is to be replicated gets the next version. 0: it came from another
	 * coordinator. */
	int64_t first_version, version;
	bool ours;    /* the alert is in this run, and its commit is under way */
	bool checked; /* the store was queried for it in this pass */
	UT_hash_handle hh;
};

/* Another coordinator. */
struct peer {
	struct alert_snapshots *snapshots;
	char address[RUNS_ADDRESS_SIZE]; /* "": this entry is unused */
	struct partner *partner;
	struct peer_request *link; /* NULL: nothing is being sent */
	/* The newest version that the peer has, and the newest being sent. */
	int64_t version, sent_version;
	bool failed; /* the last attempt failed */
	int64_t sent_at_ms;
	int64_t retry_at_ms;
};

struct alert_snapshots {
	struct coordinator *c;
	char *folder;
	struct snapshot *all; /* those with a version are in ascending order of it */
	size_t size_bytes;
	int64_t version;
	struct peer peer[LEASE_RUNS_MAX];
	struct timer turn;
	struct snapshot *querying; /* NULL: no query of the store is under way */
	bool starting;             /* within alert_snapshots_adopt() */
};

static struct snapshot *find(const struct alert_snapshots *m, const char *alert)
{
	struct snapshot *snapshot;

	HASH_FIND_STR(m->all, alert, snapshot);
	return snapshot;
}

static void snapshot_free(struct alert_snapshots *m, struct snapshot *snapshot)
{
	HASH_DEL(m->all, snapshot);
	m->size_bytes -= strlen(snapshot->text);
	free(snapshot->text);
	free(snapshot);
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

/* Stores DOCUMENT in memory, at the end of the list. NULL: it is not a snapshot, or exceeds a size
 * limit. */
static struct snapshot *cache_snapshot(
	struct alert_snapshots *m, const json_t *document, bool *changed)
{
	char alert[ID_TEXT_SIZE],
		*text = alert_of(document, alert) ? dump_json(document, JSON_COMPACT) : NULL;
	struct snapshot *snapshot = text ? find(m, alert) : NULL;

	*changed = false;
	if (snapshot && strcmp(snapshot->text, text) == 0) {
		free(text);
		return snapshot;
	}
	if (!text || strlen(text) > TEXT_MAX_BYTES ||
		m->size_bytes + strlen(text) > TOTAL_MAX_BYTES) {
		if (log_ratelimit("memo.refused", 60000) >= 0)
			log_error("memo.refused error=\"%s\"",
				text ? "no room" : "no id of an alert");
		free(text);
		return NULL;
	}
	if (snapshot) {
		HASH_DEL(m->all, snapshot);
		m->size_bytes -= strlen(snapshot->text);
		free(snapshot->text);
	} else {
		snapshot = mem_alloc(sizeof(*snapshot));
		memcpy(snapshot->alert, alert, sizeof(alert));
	}
	snapshot->text = text;
	snapshot->version = 0;
	m->size_bytes += strlen(text);
	HASH_ADD_STR(m->all, alert, snapshot);
	*changed = true;
	return snapshot;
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
	if (!accepted)
		partner_failed(p->partner, p->sent_at_ms);
	if (accepted)
		p->version = p->sent_version;
	else
		p->retry_at_ms = clock_now_ms() + RETRY_MS;
	send_to(p);
}

/* The next snapshots that P lacks, as a JSON list which the caller frees; NULL: there are none. */
static char *next_line(struct peer *p)
{
	struct buf line;

	buf_init(&line, 2 * SNAPSHOT_LINE_MAX_BYTES);
	size_t size_bytes = 0;
	for (const struct snapshot *snapshot = p->snapshots->all; snapshot;
		snapshot = snapshot->hh.next) {
		if (snapshot->version <= p->version)
			continue;
		if (size_bytes + strlen(snapshot->text) > TEXT_MAX_BYTES)
			break;
		ensure(buf_printf(&line, "%c%s", size_bytes ? ',' : '[', snapshot->text) == 0);
		size_bytes += 1 + strlen(snapshot->text);
		p->sent_version = snapshot->version;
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
	const struct door *door = p->snapshots->c->door;
	p->sent_at_ms = clock_now_ms();
	if (door && partner_find(p->partner, &address, &address_bytes))
		p->link = peer_request_send_snapshots(
			door, &address, address_bytes, line, sent_cb, p);
	else
		p->failed = true;
	free(line);
}

static void peer_clear(struct peer *p)
{
	peer_request_stop(p->link);
	if (p->partner)
		partner_free(p->partner);
	*p = (struct peer){0};
}

/* Names are resolved ahead of need, since the name servers may fail together with the database. */
static void update_peers(struct alert_snapshots *m)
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
		peer_request_stop(p->link);
		*p = (struct peer){.snapshots = m, .partner = partner};
		memcpy(p->address, address, strlen(address) + 1);
		partner_set(partner, address);
	}
}

bool alert_snapshots_receive_line(struct alert_snapshots *m, const char *line, size_t size_bytes)
{
	json_t *list = json_loadb(line, size_bytes, 0, NULL), *document;
	bool accepted = json_is_array(list), changed;
	char alert[ID_TEXT_SIZE];
	size_t i;

	json_array_foreach (list, i, document) {
		const struct snapshot *snapshot = alert_of(document, alert) ? find(m, alert) : NULL;
		if (snapshot && snapshot->ours)
			continue;
		snapshot = cache_snapshot(m, document, &changed);
		if (changed)
			alert_snapshot_file_write(m->folder, snapshot->alert, snapshot->text);
		accepted = accepted && snapshot;
	}
	json_decref(list);
	return accepted;
}

/* ---- adopting */

static void check_next(struct alert_snapshots *m);

static void stored_cb(void *arg, enum store_error error, const json_t *list)
{
	struct alert_snapshots *m = arg;
	struct snapshot *snapshot = m->querying;
	bool done = error == STORE_OK && json_array_size(list) > 0;

	m->querying = NULL;
	if (error != STORE_OK) { /* the next pass retries */
		if (m->starting)
			loop_stop(m->c->loop);
		return;
	}
	if (!done && !snapshot->ours) {
		json_t *document = json_loads(snapshot->text, 0, NULL);
		snapshot->ours = alerts_adopt(m->c->alerts, document, m->starting);
		done = !snapshot->ours;
		json_decref(document);
	}
	if (done) {
		alert_snapshot_file_remove(m->folder, snapshot->alert);
		snapshot_free(m, snapshot);
	}
	check_next(m);
}

static void check_next(struct alert_snapshots *m)
{
	struct snapshot *snapshot = m->all;

	while (snapshot && snapshot->checked)
		snapshot = snapshot->hh.next;
	if (!snapshot) {
		if (m->starting)
			loop_stop(m->c->loop);
		return;
	}
	snapshot->checked = true;
	m->querying = snapshot;
	store_query_alert(m->c->store, snapshot->alert, stored_cb, m);
}

static void check_all(struct alert_snapshots *m)
{
	for (struct snapshot *snapshot = m->all; snapshot; snapshot = snapshot->hh.next)
		snapshot->checked = false;
	check_next(m);
}

void alert_snapshots_adopt(struct alert_snapshots *m)
{
	if (!m || !m->all)
		return;
	m->starting = true;
	check_all(m);
	loop_run(m->c->loop);
	m->starting = false;
}

static void snapshots_tick_cb(void *arg)
{
	struct alert_snapshots *m = arg;
	const struct coordinator *c = m->c;

	timer_set(&m->turn, SNAPSHOTS_TICK_MS);
	update_peers(m);
	for (int i = 0; i < LEASE_RUNS_MAX; i++)
		send_to(&m->peer[i]);
	if (c->verdicts && !m->querying && !c->handing_over && cluster_may_act(c->cluster) &&
		!c->store_problem[STORE_PART_STATE])
		check_all(m);
}

/* ---- snapshots of this process */

void alert_snapshots_record(struct alert_snapshots *m, json_t *document)
{
	bool changed;
	struct snapshot *snapshot = cache_snapshot(m, document, &changed);

	json_decref(document);
	if (snapshot)
		snapshot->ours = true;
	if (!changed)
		return;
	snapshot->version = ++m->version;
	if (snapshot->first_version == 0)
		snapshot->first_version = snapshot->version;
	alert_snapshot_file_write(m->folder, snapshot->alert, snapshot->text);
	timer_set(&m->turn, 0);
}

bool alert_snapshots_have(const struct alert_snapshots *m, const char *alert)
{
	return find(m, alert) != NULL;
}

bool alert_snapshots_are_replicated(const struct alert_snapshots *m, const char *alert)
{
	const struct snapshot *snapshot = find(m, alert);

	for (int i = 0; snapshot && i < LEASE_RUNS_MAX; i++) {
		const struct peer *p = &m->peer[i];
		if (p->address[0] && !p->failed && p->version < snapshot->first_version)
			return false;
	}
	return true;
}

/* ---- start and end */

static void load(void *arg, json_t *document)
{
	struct alert_snapshots *m = arg;
	bool changed;
	struct snapshot *snapshot = cache_snapshot(m, document, &changed);

	if (changed)
		snapshot->version = ++m->version;
}

struct alert_snapshots *alert_snapshots_open(struct coordinator *c)
{
	struct alert_snapshots *m = mem_alloc(sizeof(*m));

	m->c = c;
	m->folder = mem_printf("%s/from-memory", c->conf.state_dir);
	alert_snapshot_files_each(m->folder, load, m);
	timer_init(&m->turn, c->loop, snapshots_tick_cb, m);
	timer_set(&m->turn, 0);
	return m;
}

static bool line_cb(void *arg, const char *line, size_t size_bytes)
{
	return alert_snapshots_receive_line(arg, line, size_bytes);
}

void alert_snapshots_listen(struct alert_snapshots *m)
{
	if (m)
		door_on_snapshots(m->c->door, line_cb, m);
}

void alert_snapshots_close(struct alert_snapshots *m)
{
	struct snapshot *snapshot, *next;

	if (!m)
		return;
	timer_clear(&m->turn);
	for (int i = 0; i < LEASE_RUNS_MAX; i++)
		peer_clear(&m->peer[i]);
	HASH_ITER (hh, m->all, snapshot, next)
		snapshot_free(m, snapshot);
	free(m->folder);
	free(m);
}
