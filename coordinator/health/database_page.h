// SPDX-License-Identifier: MIT
/*
 * The page about an unreachable PostgreSQL, in a process that is not the active coordinator. Such a
 * process has no outbox, and knows the page from its file (database_page_file.h). The active
 * coordinator's part is in deferred_pages.h, and a standby's in standby_page.h.
 */
#ifndef QUORATE_HEALTH_DATABASE_PAGE_H
#define QUORATE_HEALTH_DATABASE_PAGE_H

#include "coordinator/coordinator.h"
#include "coordinator/health/database_page_file.h"
#include "coordinator/store/place.h"
#include "quorate/duration.h"

/* The store at PLACE could not be opened. If its database is unreachable, this counts toward the
 * wait, and sends the page when it is due. It runs the loop of C meanwhile. */
void database_page_note_failed_start(struct coordinator *c, const struct store_place *place);

/* Starts follow each other within seconds, which is too often for a receiver that fails. */
#define DATABASE_PAGE_RETRY_MS (30 * SECOND_MS)

/* The page or its resolution. For the other members, see notify/unqueued.h. */
struct database_message {
	const char *detail; /* NULL: the resolution */
	/* Not NULL: the recovery of this part of the store, for those who were only informed. */
	const char *informed_part;
	const struct id *key;
	json_t *progress;
	void (*done)(void *arg, bool is_complete);
	void *arg;
};
struct unqueued *database_page_send(const struct coordinator *c, const struct database_message *m);

#endif
