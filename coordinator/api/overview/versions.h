// SPDX-License-Identifier: MIT
/*
 * Tracks which rows of the overview have changed since a client read it. Changes are not reported
 * to this module: each read compares every row with the previous read, so no change is missed,
 * whatever its cause.
 */
#ifndef QUORATE_API_OVERVIEW_VERSIONS_H
#define QUORATE_API_OVERVIEW_VERSIONS_H

#include "quorate/id.h"

#include <stdint.h>

/* The size of a revision string, which holds when tracking began and how many changes it had
 * seen. */
#define REVISION_TEXT_SIZE 40

/* The row versions sent to the clients of one scope. Its revisions reveal nothing to clients of
 * another scope. */
struct versions;
struct versions *versions_new(const char *scope, int64_t wall_ms);
void versions_free(struct versions *v);
/*
 * Finds or creates the versions of SCOPE (NULL: all organizations) in the list *ALL. When there are
 * many, an entry that is not being read may be evicted.
 */
struct versions *versions_of(struct versions **all, const char *scope, int64_t wall_ms);
void versions_free_all(struct versions *all);

/* One reading of all rows, which may take several turns of the loop. The memory stays until its
 * end. */
struct reading {
	struct versions *versions;
	int64_t since;  /* rows that changed later are wanted; 0: all */
	int64_t number; /* of the reading */
	bool alone;     /* no other reading was under way at the beginning */
	int64_t from;   /* the revision at the beginning */
};
/* SINCE: the revision that the reader has; NULL: none. One that is not known is the same as
 * none. */
void reading_begin(struct reading *r, struct versions *v, const char *since);
/* Whether the reader wants the row ID, whose content has the hash HASH now. */
bool reading_wants(struct reading *r, const struct id *id, uint64_t hash);
/* Ends R, and writes the revision that the reader has now. COMPLETE: all rows were read. */
void reading_end(struct reading *r, bool complete, char revision[REVISION_TEXT_SIZE]);

#endif
