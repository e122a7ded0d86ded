// SPDX-License-Identifier: MIT
/*
 * The page about an unreachable PostgreSQL, in a process that is not the active coordinator. Such a
 * process has no outbox, and knows the page from its file (database_page_file.h). The active
 * coordinator's part is in deferred_pages.h.
 */
#ifndef QUORATE_HEALTH_DATABASE_PAGE_H
#define QUORATE_HEALTH_DATABASE_PAGE_H

#include "coordinator/coordinator.h"
#include "coordinator/health/database_page_file.h"
#include "coordinator/store/place.h"
#include "proto/base/loop.h"

/* The store at PLACE could not be opened. If its database is unreachable, this counts toward the
 * wait, and sends the page when it is due. It runs the loop of C meanwhile. */
void database_page_note_failed_start(struct coordinator *c, const struct store_place *place);

/* Once another coordinator is active, drops the page that an earlier run has left, or resolves its
 * incident. */
struct database_page_cleanup {
	struct coordinator *c;
	struct timer timer;
	struct id key;    /* of the resolution */
	json_t *progress; /* the same */
	struct unqueued *sending;
};
void database_page_cleanup_start(struct database_page_cleanup *w, struct coordinator *c);
void database_page_cleanup_stop(struct database_page_cleanup *w);

#endif
