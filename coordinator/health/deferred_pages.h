// SPDX-License-Identifier: MIT
/*
 * An unreachable database and a lost standby wake nobody at first, because routine
 * maintenance causes both. Their events only inform. If such a problem lasts, a message without an
 * event wakes the channels that can, once. It has its own incident, which outlasts the short
 * recoveries of a crash loop.
 */
#ifndef QUORATE_HEALTH_DEFERRED_PAGES_H
#define QUORATE_HEALTH_DEFERRED_PAGES_H

#include "coordinator/store/store.h"

enum deferred_problem { DEFERRED_DATABASE, DEFERRED_STANDBY, DEFERRED_PROBLEM_COUNT };

struct coordinator;
struct deferred_pages;

/* C is borrowed until deferred_pages_free(). */
struct deferred_pages *deferred_pages_new(struct coordinator *c);
void deferred_pages_free(struct deferred_pages *d);
/* PROBLEM exists, as DETAIL describes it, or with NULL does not. */
void deferred_pages_follow(
	struct deferred_pages *d, enum deferred_problem problem, const char *detail);
/* If the stored incident ID with DATA is a deferred page, takes care of its end and returns
 * true. */
bool deferred_pages_resume(struct deferred_pages *d, const struct id *id, const json_t *data);
/* Follows the calls of deferred_pages_resume(). Takes over an incident that an earlier process
 * could not store, and keeps the file of database_page_file.h up to date from now on. Returns
 * its `informed` as a new reference, or NULL. */
json_t *deferred_pages_start(struct deferred_pages *d);

#endif
