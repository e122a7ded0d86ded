// SPDX-License-Identifier: MIT
#include "coordinator/health/database_page.h"

#include "coordinator/cluster/cluster.h"
#include "coordinator/cluster/without_membership.h"
#include "coordinator/notify/unqueued.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/tick.h"
#include "proto/base/utf8.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

/* Starts follow each other within seconds, which is too often for a receiver that fails. */
#define PAGE_RETRY_MS         (30 * SECOND_MS)
#define PAGE_DETAIL_MAX_BYTES 600

/* DETAIL is NULL for the resolution. */
static struct unqueued *start_sending(const struct coordinator *c, const char *detail,
	const struct id *key, json_t *progress, void (*done)(void *arg, bool is_complete),
	void *arg)
{
	char text[ID_TEXT_SIZE];
	const struct unqueued_setup setup = {.loop = c->loop,
		.curl = c->curl,
		.channels = c->conf.channels.item,
		.n_channels = c->conf.channels.n,
		.type = detail ? EVENT_DEGRADED : EVENT_RECOVERED,
		.data = json_pack(
			"{s:s, s:s?}", "store", NOTIFY_STORE_CONNECTION, "detail", detail),
		.key = id_format(key, text),
		.progress = progress,
		.done = done,
		.arg = arg};
	struct unqueued *sending = unqueued_start(&setup);

	json_decref(setup.data);
	return sending;
}

/* ---- a start that has failed */

static void page_sent_cb(void *loop, bool is_complete UNUSED)
{
	loop_stop(loop);
}

/* Without its file, the page would be repeated at every start. */
static void send_page(struct coordinator *c, struct database_page *page, const char *error)
{
	if (id_is_zero(&page->incident))
		page->incident = id_new();
	page->retry_in_ms = PAGE_RETRY_MS;
	if (database_page_write(c->conf.state_dir, page) == -1)
		return;
	char *text = mem_printf("the coordinator cannot start, so nothing is monitored: %s", error),
	     *detail = utf8_clean(text, strlen(text), PAGE_DETAIL_MAX_BYTES);

	start_sending(c, detail, &page->incident, page->progress, page_sent_cb, c->loop);
	loop_run(c->loop);
	free(detail);
	free(text);
}

static bool may_page(const struct coordinator_conf *conf)
{
	return conf->wake_after_ms > 0 &&
	       !(conf->cluster_address && conf->without_database == WITHOUT_DATABASE_WAIT);
}

/* The wait begins again while another coordinator is active, so that its restart wakes nobody. */
void database_page_note_failed_start(struct coordinator *c, const struct store_place *place)
{
	struct database_page page;
	char *error = NULL;

	if (database_page_read(c->conf.state_dir, &page) && may_page(&c->conf))
		error = without_membership_database_error(place);
	bool is_replaced = error && c->conf.cluster_address &&
			   without_membership_finds_active(c, place, page.peers);

	database_page_clear(&page);
	if (!error)
		return;
	/* The connections above may have taken long, which is part of the wait. */
	(void)database_page_read(c->conf.state_dir, &page);
	page.is_of_start = true;
	page.waited_ms = is_replaced || page.waited_ms == UNSET ? 0 : page.waited_ms;
	if (page.waited_ms >= c->conf.wake_after_ms && page.retry_in_ms == 0)
		send_page(c, &page, error);
	(void)!database_page_write(c->conf.state_dir, &page);
	database_page_clear(&page);
	free(error);
}

/* ---- a standby */

static void resolved_cb(void *cleanup, bool is_complete)
{
	struct database_page_cleanup *w = cleanup;

	w->sending = NULL;
	if (is_complete)
		database_page_remove(w->c->conf.state_dir);
	else
		timer_set(&w->timer, PAGE_RETRY_MS);
}

static void cleanup_cb(void *cleanup)
{
	struct database_page_cleanup *w = cleanup;
	const struct coordinator *c = w->c;
	struct database_page page;

	if (!c->cluster || !cluster_active_address(c->cluster)[0]) {
		tick_set(&w->timer, SECOND_MS);
		return;
	}
	(void)database_page_read(c->conf.state_dir, &page);
	if (id_is_zero(&page.incident))
		database_page_remove(c->conf.state_dir);
	else
		w->sending = start_sending(c, NULL, &w->key, w->progress, resolved_cb, w);
	database_page_clear(&page);
}

void database_page_cleanup_start(struct database_page_cleanup *w, struct coordinator *c)
{
	*w = (struct database_page_cleanup){.c = c, .key = id_new(), .progress = json_object()};
	timer_init(&w->timer, c->loop, cleanup_cb, w);
	tick_set(&w->timer, SECOND_MS);
}

void database_page_cleanup_stop(struct database_page_cleanup *w)
{
	timer_clear(&w->timer);
	unqueued_stop(w->sending);
	json_decref(w->progress);
}
