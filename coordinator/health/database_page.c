// SPDX-License-Identifier: MIT
#include "coordinator/health/database_page.h"

#include "coordinator/cluster/without_membership.h"
#include "coordinator/notify/unqueued.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/service.h"
#include "proto/base/utf8.h"
#include "quorate/duration.h"
#include "quorate/minmax.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define PAGE_DETAIL_MAX_BYTES 600
#define CONNECT_PAUSE_US      2000000 /* as between two starts of the systemd unit */

struct unqueued *database_page_send(const struct coordinator *c, const struct database_message *m)
{
	char text[ID_TEXT_SIZE];
	const struct unqueued_setup setup = {.loop = c->loop,
		.curl = c->curl,
		.channels = c->conf.channels.item,
		.n_channels = c->conf.channels.n,
		.type = m->detail ? EVENT_DEGRADED : EVENT_RECOVERED,
		.is_quiet = m->informed_part != NULL,
		.data = json_pack("{s:s, s:s?}", "store",
			m->informed_part ? m->informed_part : NOTIFY_STORE_CONNECTION, "detail",
			m->detail),
		.key = id_format(m->key, text),
		.progress = m->progress,
		.done = m->done,
		.arg = m->arg};
	struct unqueued *sending = unqueued_start(&setup);

	json_decref(setup.data);
	return sending;
}

static void page_sent_cb(void *loop, bool is_complete UNUSED)
{
	loop_stop(loop);
}

static void send_page(struct coordinator *c, struct database_page *page, const char *error)
{
	char *text = mem_printf("the coordinator cannot start, so nothing is monitored: %s", error),
	     *detail = utf8_clean(text, strlen(text), PAGE_DETAIL_MAX_BYTES);

	database_page_send(c, &(struct database_message){.detail = detail,
				      .key = &page->incident,
				      .progress = page->progress,
				      .done = page_sent_cb,
				      .arg = c->loop});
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
		page->retry_in_ms = DATABASE_PAGE_RETRY_MS;
		(void)database_page_write(c->conf.state_dir, page);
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
	database_page_send(c, &(struct database_message){.key = &key,
				      .progress = page->progress,
				      .done = page_sent_cb,
				      .arg = c->loop});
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
