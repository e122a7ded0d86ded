// SPDX-License-Identifier: MIT
/*
 * What monitors were in the past, for reports, error budgets and status pages. A tenure is a period
 * in which a monitor had one name, one service and one set of labels. A monitor belongs to one
 * organization for life: moving it removes it, and creates another one.
 *
 * The ended tenures of a registered monitor are in memory, and each is a document of STORE_TENURE.
 * The removal of the monitor moves them into its document of STORE_FORMER, which is read on demand.
 * The first tenure has no beginning, so a monitor that an older version has stored needs no
 * conversion.
 */
#ifndef QUORATE_REGISTRY_FORMER_H
#define QUORATE_REGISTRY_FORMER_H

#include "proto/schema/schema.h"
#include "quorate/monitor.h"

struct registered;
struct registry;
struct store_batch;

/* A tenure that has ended. */
struct tenure {
	struct id id, monitor;
	char *name, *service;
	struct pairs labels;
	int64_t until_wall_ms;
	struct strings former_ids; /* see tenure_of_move() */
};

/* A monitor as it is, or as it was when it was removed. */
struct former_monitor {
	char *organization, *name, *service;
	struct pairs labels;
	int64_t removed_wall_ms; /* 0: it is registered */
	struct list tenures;     /* struct tenure: the earlier ones, oldest first */
};
/* The documents of STORE_FORMER and STORE_TENURE. */
extern const struct schema former_monitor_schema, tenure_schema;

/* Decodes DOCUMENT, and gives OUT the name that its organization has now (past.h). The caller
 * clears OUT, also after -1. */
MUST_CHECK int former_decode(
	struct registry *r, const json_t *document, struct former_monitor *out);
/* The same for a registered monitor. All members are borrowed until the loop turns. */
struct former_monitor former_of(const struct registered *entry);

/* Adds to B that the monitor is removed now: it is a former monitor from then on. */
void former_store(struct store_batch *b, const struct registered *entry);

/* ---- reading tenures */

/* Visits the tenures that overlap a period, oldest first. The caller sets the first group of
 * members, and zeroes the others. */
struct tenure_walk {
	const struct former_monitor *of;
	struct id id;
	int64_t from_s, to_s;
	/* The period is not over, so the present tenure counts even without a whole second. */
	bool ongoing;

	struct monitor as;      /* only id, organization, name, service and labels; borrowed */
	int64_t begin_s, end_s; /* of the tenure, within the period */
	bool lasts;             /* it is the present tenure of a registered monitor */
	size_t next;
};
/* Returns false after the last one. */
bool tenure_next(struct tenure_walk *w);

/* The id that ENTRY had before its last move. False: it has not been moved. */
bool tenures_former_id(const struct registered *entry, struct id *out);
/* The registered monitor that had the id TEXT before a move, or NULL. */
struct registered *tenures_find_moved(struct registry *r, const char *text);

/* ---- changing tenures, for the registry */

/* If NOW ends the present tenure of ENTRY, adds that to B and returns it; else NULL. */
struct tenure *tenure_end(
	struct store_batch *b, const struct registered *entry, const struct monitor *now);
/* NOW continues FROM in another organization. Adds to B and returns an empty first tenure with the
 * ids that it had, the latest first. */
struct tenure *tenure_of_move(
	struct store_batch *b, const struct registered *from, const struct monitor *now);
/* Adds the tenure TAKE to its monitor after the commit, and takes ownership of it. */
void tenure_keep(struct registry *r, struct tenure *take);
void tenure_free(struct tenure *tenure); /* may be NULL */
/* Loads the tenures of the registered monitors. */
MUST_CHECK int tenures_load(struct registry *r);
/* Frees those of ENTRY. */
void tenures_clear(struct registry *r, struct registered *entry);
/* The registered monitors that have ended tenures; AFTER NULL: the first. */
const struct registered *tenures_next_monitor(struct registry *r, const struct registered *after);

#endif
