// SPDX-License-Identifier: MIT
/*
 * The file database-page.json in state_dir carries the page about an unreachable PostgreSQL from
 * one process to the next. It exists if this coordinator was the active one when it last had the
 * database, or has found no active one since. Older versions ignore it.
 */
#ifndef QUORATE_HEALTH_DATABASE_PAGE_FILE_H
#define QUORATE_HEALTH_DATABASE_PAGE_FILE_H

#include "quorate/attr.h"
#include "quorate/id.h"
#include "quorate/monitor.h"

#include <jansson.h>

struct database_page {
	int64_t waited_ms;   /* the part of wake_after that has passed; UNSET: the database works */
	struct id incident;  /* zero: the page was not due yet */
	json_t *progress;    /* of the page, see notify/unqueued.h */
	int64_t retry_in_ms; /* until its next attempt */
	bool is_of_start;    /* a start has failed, so the time until the next one counts */
	json_t *peers;       /* its keys are the addresses of the coordinators */
	json_t *informed;    /* its keys are the parts of the store whose failure was reported */
};

/* Fills OUT, and brings its times up to date. Returns false if there is no file. OUT has to be
 * cleared in any case. */
bool database_page_read(const char *state_dir, struct database_page *out);
/* Returns -1 after logging the error. */
MUST_CHECK int database_page_write(const char *state_dir, const struct database_page *page);
void database_page_remove(const char *state_dir);
void database_page_clear(struct database_page *page);

#endif
