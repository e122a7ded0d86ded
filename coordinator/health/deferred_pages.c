// SPDX-License-Identifier: MIT
#include "coordinator/health/deferred_pages.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/cluster/cluster.h"
#include "coordinator/cluster/stand_by.h"
#include "coordinator/health/database_page_file.h"
#include "coordinator/notify/notify.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"
#include "proto/base/tick.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

/* Longer than the reboot of a host. */
#define STANDBY_WAKE_MS (15 * MINUTE_MS)

/* The member and value that identify each incident. They differ from those of the events. */
static const struct {
	const char *part, *name;
} keys[] = {[DEFERRED_DATABASE] = {"store", NOTIFY_STORE_CONNECTION},
	[DEFERRED_STANDBY] = {"standby", "lost"}};

struct deferred_page {
	struct coordinator *c;
	enum deferred_problem problem;
	struct timer timer;
	struct timer *save;    /* that of all pages */
	char *detail;          /* NULL: the problem does not exist now */
	int64_t changed_at_ms; /* when it last began or ended */
	int64_t earlier_ms;    /* the sum of the outages that have ended, since the last calm */
	bool is_relapse;       /* so a recovery has to last before it counts */
	struct id incident;    /* in the store; zero: nobody was woken */
};

struct deferred_pages {
	struct deferred_page page[DEFERRED_PROBLEM_COUNT];
	struct timer save;          /* runs if the store is on PostgreSQL */
	struct database_page saved; /* the content of the file */
};

/* The problem wakes when it has added up to this time, and is forgotten after as much calm. */
static int64_t wait_ms(const struct deferred_page *p)
{
	return p->problem == DEFERRED_STANDBY ? STANDBY_WAKE_MS - STANDBY_MISSING_MS
					      : p->c->conf.wake_after_ms;
}

static json_t *data_of(const struct deferred_page *p)
{
	return json_pack(
		"{s:s, s:s?}", keys[p->problem].part, keys[p->problem].name, "detail", p->detail);
}

/* The stored incident lets the next run resolve it. */
static void store_incident(const struct deferred_page *p)
{
	struct store_batch *b = store_batch_new(p->c->store);
	char name[ID_TEXT_SIZE];

	store_put_new(b, STORE_INCIDENT, &p->incident, id_format(&p->incident, name), data_of(p));
	store_submit_later(p->c->store, b);
}

static void wake(struct deferred_page *p)
{
	p->incident = id_new();
	store_incident(p);
	alerts_post_coordinator_page(p->c->alerts, EVENT_DEGRADED, data_of(p));
}

static void resolve(struct deferred_page *p)
{
	struct store_batch *b = store_batch_new(p->c->store);

	alerts_post_coordinator_page(p->c->alerts, EVENT_RECOVERED, data_of(p));
	store_remove(b, STORE_INCIDENT, &p->incident);
	store_submit_later(p->c->store, b);
	p->incident = (struct id){{0}};
	/* A file with the old incident would tell a failed start that its page was sent. */
	if (timer_is_set(p->save))
		timer_set(p->save, 0);
}

static void review(void *page)
{
	struct deferred_page *p = page;
	bool has_woken = !id_is_zero(&p->incident);
	int64_t left_ms =
		wait_ms(p) - (clock_now_ms() - p->changed_at_ms) - (p->detail ? p->earlier_ms : 0);

	timer_stop(&p->timer);
	if (p->detail && has_woken)
		return;
	if (left_ms > 0 && (p->detail || p->is_relapse || !has_woken)) {
		timer_set(&p->timer, left_ms);
	} else if (p->detail) {
		wake(p);
	} else {
		if (has_woken)
			resolve(p);
		p->earlier_ms = 0;
		p->is_relapse = false;
	}
}

void deferred_pages_follow(
	struct deferred_pages *d, enum deferred_problem problem, const char *detail)
{
	struct deferred_page *p = &d->page[problem];
	int64_t now_ms = clock_now_ms();

	if (!detail == !p->detail)
		return;
	if (detail)
		p->is_relapse |= p->earlier_ms > 0;
	else
		p->earlier_ms += now_ms - p->changed_at_ms;
	p->changed_at_ms = now_ms;
	mem_set(&p->detail, detail);
	review(p);
}

static void inherit(struct deferred_page *p, const struct id *incident)
{
	p->incident = *incident;
	p->is_relapse = true; /* this run may not have noticed the problem yet */
	p->changed_at_ms = clock_now_ms();
	timer_set(&p->timer, 0);
}

bool deferred_pages_resume(struct deferred_pages *d, const struct id *id, const json_t *data)
{
	for (struct deferred_page *p = d->page; p < d->page + DEFERRED_PROBLEM_COUNT; p++) {
		if (!text_same(member_text(data, keys[p->problem].part), keys[p->problem].name) ||
			!id_is_zero(&p->incident))
			continue;
		inherit(p, id);
		return true;
	}
	return false;
}

/* ---- the file, from which the next process continues the page about the database */

/* The channels of coordinator.yml in whose outbox the page does not wait any more. */
static json_t *progress_of(const struct deferred_page *p)
{
	const struct channel_conf *channel = p->c->conf.channels.item;
	json_t *progress = json_object();

	for (size_t i = 0; i < p->c->conf.channels.n && !id_is_zero(&p->incident); i++)
		if (!notify_has_waking(p->c->notify, channel[i].name, ""))
			json_object_set_new(progress, channel[i].name, json_true());
	return progress;
}

/* EARLIER and the present members, because one that has left may return as the active one. */
static json_t *peers_of(const struct coordinator *c, json_t *earlier)
{
	json_t *peers = earlier ? json_copy(earlier) : json_object();
	struct members members = {0};

	if (c->cluster)
		cluster_members(c->cluster, &members);
	if (json_object_size(peers) > 2 * LEASE_RUNS_MAX)
		json_object_clear(peers);
	for (int i = 0; i < members.n; i++)
		json_object_set_new(peers, members.one[i].run.address, json_true());
	return peers;
}

/*
 * The store cannot record these problems, so the next process would not know that they need a
 * recovery. A pair holds their messages back at first.
 */
static json_t *informed_of(const struct coordinator *c, const json_t *earlier)
{
	json_t *informed = json_object();

	for (int part = 0; part < STORE_PART_COUNT; part++) {
		const char *name = store_part_names[part];
		bool is_sent =
			!c->cluster || c->tells_from_memory || json_object_get(earlier, name);
		if (c->store_problem[part] && store_is_unreachable(c->store, part) && is_sent)
			json_object_set_new(informed, name, json_true());
	}
	return informed;
}

static void save_cb(void *pages)
{
	struct deferred_pages *d = pages;
	const struct deferred_page *p = &d->page[DEFERRED_DATABASE];
	struct database_page now = {
		.waited_ms = p->detail ? p->earlier_ms + clock_now_ms() - p->changed_at_ms : UNSET,
		.incident = p->incident,
		.progress = progress_of(p),
		.peers = peers_of(p->c, d->saved.peers),
		.informed = informed_of(p->c, d->saved.informed)};
	bool is_same = now.waited_ms == d->saved.waited_ms &&
		       id_equal(&now.incident, &d->saved.incident) &&
		       json_equal(now.progress, d->saved.progress) &&
		       json_equal(now.peers, d->saved.peers) &&
		       json_equal(now.informed, d->saved.informed);

	tick_set(&d->save, SECOND_MS);
	if (is_same || database_page_write(p->c->conf.state_dir, &now) == -1) {
		database_page_clear(&now);
		return;
	}
	database_page_clear(&d->saved);
	d->saved = now;
}

json_t *deferred_pages_start(struct deferred_pages *d)
{
	struct deferred_page *p = &d->page[DEFERRED_DATABASE];
	const struct coordinator_conf *conf = &p->c->conf;
	struct database_page left;

	if (!conf->state_dir)
		return NULL;
	bool exists = database_page_read(conf->state_dir, &left);
	if (!id_is_zero(&left.incident) && id_is_zero(&p->incident)) {
		inherit(p, &left.incident);
		store_incident(p);
	}
	json_t *informed = json_incref(left.informed);
	database_page_clear(&left);
	if (strncmp(conf->store, "postgresql:", strlen("postgresql:")) == 0)
		save_cb(d);
	else if (exists)
		database_page_remove(conf->state_dir);
	return informed;
}

struct deferred_pages *deferred_pages_new(struct coordinator *c)
{
	struct deferred_pages *d = mem_alloc(sizeof(*d));

	for (enum deferred_problem problem = 0; problem < DEFERRED_PROBLEM_COUNT; problem++) {
		struct deferred_page *p = &d->page[problem];

		*p = (struct deferred_page){.c = c, .problem = problem, .save = &d->save};
		timer_init(&p->timer, c->loop, review, p);
	}
	timer_init(&d->save, c->loop, save_cb, d);
	return d;
}

void deferred_pages_free(struct deferred_pages *d)
{
	for (struct deferred_page *p = d->page; p < d->page + DEFERRED_PROBLEM_COUNT; p++) {
		timer_clear(&p->timer);
		free(p->detail);
	}
	timer_clear(&d->save);
	database_page_clear(&d->saved);
	free(d);
}
