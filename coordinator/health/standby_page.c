// SPDX-License-Identifier: MIT
#include "coordinator/health/standby_page.h"

#include "coordinator/cluster/cluster.h"
#include "coordinator/cluster/partner.h"
#include "coordinator/door/peer_request.h"
#include "coordinator/health/database_page.h"
#include "coordinator/notify/unqueued.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"
#include "proto/base/tick.h"
#include "quorate/minmax.h"

#include <stdlib.h>

/* The least wait, in which a partner's name is resolved, and each of two addresses is asked. */
#define PARTNER_SEARCH_MS (8 * SECOND_MS)

struct asked_partner {
	struct standby_page *w;
	struct partner *partner;
	struct peer_request *request; /* NULL: none is running */
	int64_t asked_at_ms;
};

struct standby_page {
	struct coordinator *c;
	struct timer timer;
	struct database_page page;
	bool has_file;
	struct asked_partner partners[LEASE_RUNS_MAX];
	int64_t alone_at_ms; /* since when no database or partner responds; 0: one does */
	int64_t retry_at_ms;
	struct id key;    /* of the recovery that is being sent */
	json_t *progress; /* the same */
	struct unqueued *sending;
};

static void save_page(struct standby_page *w)
{
	w->has_file = true;
	(void)database_page_write(w->c->conf.state_dir, &w->page);
}

/* ---- without the database */

static void partner_response_cb(void *asked, bool is_active)
{
	struct asked_partner *p = asked;

	p->request = NULL;
	if (is_active)
		p->w->alone_at_ms = 0;
	else
		partner_failed(p->partner, p->asked_at_ms);
}

static void ask_partner(struct asked_partner *p, const char *address)
{
	const struct coordinator *c = p->w->c;
	struct sockaddr_storage found;
	socklen_t found_bytes;

	if (!p->partner)
		p->partner = partner_new(c->loop);
	partner_set(p->partner, address);
	if (p->request || !partner_find(p->partner, &found, &found_bytes))
		return;
	p->asked_at_ms = clock_now_ms();
	p->request = peer_request_ask_active(c, c->cluster_secret, (struct sockaddr *)&found,
		found_bytes, partner_response_cb, p);
}

static void ask_partners(struct standby_page *w)
{
	struct members members;

	cluster_members(w->c->cluster, &members);
	for (int i = 0; i < members.n; i++) {
		const char *address = members.one[i].run.address;
		if (text_same(address, w->c->conf.cluster_address))
			continue;
		json_object_set_new(w->page.peers, address, json_true());
		w->partners[i].w = w;
		ask_partner(&w->partners[i], address);
	}
}

static void standby_page_sent_cb(void *page, bool is_complete UNUSED)
{
	struct standby_page *w = page;

	w->sending = NULL;
	save_page(w);
}

/* The file lets failed starts continue the wait, if the standby is restarted. */
static void page_if_alone(struct standby_page *w)
{
	int64_t now_ms = clock_now_ms();

	ask_partners(w);
	if (w->alone_at_ms == 0)
		w->alone_at_ms = now_ms;
	w->page.waited_ms = now_ms - w->alone_at_ms;
	if (w->page.waited_ms < PARTNER_SEARCH_MS)
		return;
	bool is_due = w->page.waited_ms >= w->c->conf.wake_after_ms && now_ms >= w->retry_at_ms;
	if (is_due && id_is_zero(&w->page.incident))
		w->page.incident = id_new();
	save_page(w);
	if (!is_due)
		return;
	w->retry_at_ms = now_ms + DATABASE_PAGE_RETRY_MS;
	w->sending = database_page_send(w->c,
		&(struct database_message){
			.detail =
				"a standby reaches neither the database nor an active coordinator, so nothing may be monitored",
			.key = &w->page.incident,
			.progress = w->page.progress,
			.done = standby_page_sent_cb,
			.arg = w});
}

/* ---- with the database, and an active coordinator */

static const char *next_informed_part(const struct standby_page *w)
{
	return json_object_iter_key(json_object_iter(w->page.informed));
}

static void recovery_sent_cb(void *page, bool is_complete)
{
	struct standby_page *w = page;

	w->sending = NULL;
	w->retry_at_ms = is_complete ? 0 : clock_now_ms() + DATABASE_PAGE_RETRY_MS;
	if (!is_complete)
		return;
	if (id_is_zero(&w->page.incident))
		json_object_del(w->page.informed, next_informed_part(w));
	w->page.incident = (struct id){{0}};
	json_object_clear(w->page.progress);
	json_object_clear(w->progress);
	w->key = id_new();
}

static void end_page(struct standby_page *w)
{
	bool has_incident = !id_is_zero(&w->page.incident);

	if (!has_incident && !next_informed_part(w)) {
		database_page_remove(w->c->conf.state_dir);
		w->has_file = false;
	} else if (clock_now_ms() >= w->retry_at_ms) {
		w->sending = database_page_send(
			w->c, &(struct database_message){
				      .informed_part = has_incident ? NULL : next_informed_part(w),
				      .key = &w->key,
				      .progress = w->progress,
				      .done = recovery_sent_cb,
				      .arg = w});
	}
}

static void standby_page_cb(void *page)
{
	struct standby_page *w = page;
	const struct coordinator *c = w->c;

	tick_set(&w->timer, SECOND_MS);
	if (!c->cluster || w->sending)
		return;
	if (!cluster_has_database(c->cluster)) {
		if (c->conf.without_database != WITHOUT_DATABASE_WAIT)
			page_if_alone(w);
		return;
	}
	if (w->alone_at_ms != 0)
		w->alone_at_ms = w->retry_at_ms = 0;
	if (w->has_file && cluster_active_address(c->cluster)[0])
		end_page(w);
}

struct standby_page *standby_page_start(struct coordinator *c)
{
	struct standby_page *w = mem_alloc(sizeof(*w));

	*w = (struct standby_page){.c = c, .key = id_new(), .progress = json_object()};
	w->has_file = database_page_read(c->conf.state_dir, &w->page);
	w->page.is_of_start = false;
	timer_init(&w->timer, c->loop, standby_page_cb, w);
	tick_set(&w->timer, SECOND_MS);
	return w;
}

void standby_page_stop(struct standby_page *w)
{
	timer_clear(&w->timer);
	unqueued_stop(w->sending);
	for (size_t i = 0; i < ARRAY_LEN(w->partners); i++) {
		peer_request_stop(w->partners[i].request);
		if (w->partners[i].partner)
			partner_free(w->partners[i].partner);
	}
	database_page_clear(&w->page);
	json_decref(w->progress);
	free(w);
}
