// SPDX-License-Identifier: MIT
#include "coordinator/health/database_page.h"

#include "coordinator/cluster/cluster.h"
#include "coordinator/cluster/without_membership.h"
#include "coordinator/notify/unqueued.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/service.h"
#include "proto/base/tick.h"
#include "proto/base/utf8.h"
#include "quorate/duration.h"
#include "quorate/minmax.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Starts follow each other within seconds, which is too often for a receiver that fails. */
#define PAGE_RETRY_MS         (30 * SECOND_MS)
#define PAGE_DETAIL_MAX_BYTES 600
#define CONNECT_PAUSE_US      2000000 /* as between two starts of the systemd unit */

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

static void send_page(struct coordinator *c, struct database_page *page, const char *error)
{
	char *text = mem_printf("the coordinator cannot start, so nothing is monitored: %s", error),
	     *detail = utf8_clean(text, strlen(text), PAGE_DETAIL_MAX_BYTES);

	start_sending(c, detail, &page->incident, page->progress, page_sent_cb, c->loop);
	loop_run(c->loop);
	free(detail);
	free(text);
}

/* A coordinator that is not in a pair has lost its file if it has the key of a database. */
static bool may_page(const struct coordinator *c, const struct store_place *place, bool has_file)
{
	if (c->conf.cluster_address)
		return has_file && c->conf.without_database != WITHOUT_DATABASE_WAIT;
	return has_file || access(place->key_file, F_OK) == 0;
}

/*
 * Sends PAGE if it is due, and returns whether the file has it. The wait begins again while another
 * coordinator is active, so that its restart wakes nobody.
 */
static bool note_failure(
	struct coordinator *c, struct database_page *page, const char *error, bool has_successor)
{
	page->is_of_start = true;
	page->waited_ms = has_successor || page->waited_ms == UNSET ? 0 : page->waited_ms;
	if (page->waited_ms >= c->conf.wake_after_ms && page->retry_in_ms == 0) {
		if (id_is_zero(&page->incident))
			page->incident = id_new();
		page->retry_in_ms = PAGE_RETRY_MS;
		(void)!database_page_write(c->conf.state_dir, page);
		send_page(c, page, error);
	}
	return database_page_write(c->conf.state_dir, page) == 0;
}

static bool is_replaced(
	const struct coordinator *c, const struct store_place *place, const json_t *peers)
{
	return c->conf.cluster_address && without_membership_finds_active(c, place, peers);
}

/*
 * Without its file, the next start would know neither the wait nor the page. So this process goes
 * on until the database responds, and then resolves the incident itself.
 */
static void wait_for_database(
	struct coordinator *c, const struct store_place *place, struct database_page *page)
{
	for (int64_t at_ms = clock_now_ms();;) {
		service_still_starting();
		usleep(CONNECT_PAUSE_US);
		char *error = without_membership_database_error(place);
		/* The incident lasts for as long as the directory alone prevents a start. */
		if (!error && (id_is_zero(&page->incident) || access(c->conf.state_dir, W_OK) == 0))
			break;
		if (!error)
			continue;
		int64_t passed_ms = clock_now_ms() - at_ms;
		at_ms += passed_ms;
		page->waited_ms += passed_ms;
		page->retry_in_ms = max_i64(page->retry_in_ms - passed_ms, 0);
		bool is_saved = note_failure(c, page, error, is_replaced(c, place, page->peers));
		free(error);
		if (is_saved)
			return;
	}
	if (id_is_zero(&page->incident))
		return;
	const struct id key = id_new();
	json_object_clear(page->progress);
	start_sending(c, NULL, &key, page->progress, page_sent_cb, c->loop);
	loop_run(c->loop);
}

void database_page_note_failed_start(struct coordinator *c, const struct store_place *place)
{
	struct database_page page;
	char *error = may_page(c, place, database_page_read(c->conf.state_dir, &page))
			      ? without_membership_database_error(place)
			      : NULL;
	bool has_successor = error && is_replaced(c, place, page.peers);

	database_page_clear(&page);
	if (!error)
		return;
	/* The connections above may have taken long, which is part of the wait. */
	(void)database_page_read(c->conf.state_dir, &page);
	if (!note_failure(c, &page, error, has_successor))
		wait_for_database(c, place, &page);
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
