// SPDX-License-Identifier: MIT
#include "coordinator/api/overview/versions.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <uthash.h>
#include <utlist.h>

#define SCOPES_MAX 200 /* that are remembered at the same time */

struct version {
	struct id id;
	uint64_t hash;
	int64_t changed; /* the revision that this change has made */
	int64_t read;    /* number of the last reading that saw the row */
	UT_hash_handle hh;
};

struct versions {
	char *scope;
	struct version *rows;
	int64_t began_wall_ms; /* revisions of another memory mean nothing here */
	int64_t revision;      /* changes that were seen */
	int64_t readings, running;
	struct versions *prev, *next;
};

struct versions *versions_new(const char *scope, int64_t wall_ms)
{
	struct versions *v = mem_alloc(sizeof(*v));

	v->scope = mem_strdup(scope);
	v->began_wall_ms = wall_ms;
	return v;
}

void versions_free(struct versions *v)
{
	struct version *row, *next;

	HASH_ITER (hh, v->rows, row, next) {
		HASH_DEL(v->rows, row);
		free(row);
	}
	free(v->scope);
	free(v);
}

/* The first in the list was used last. */
static void forget_oldest(struct versions **all)
{
	struct versions *v, *idle = NULL;
	int n = 0;

	DL_FOREACH (*all, v) {
		n++;
		if (v->running == 0)
			idle = v;
	}
	if (n <= SCOPES_MAX || !idle)
		return;
	DL_DELETE(*all, idle);
	versions_free(idle);
}

struct versions *versions_of(struct versions **all, const char *scope, int64_t wall_ms)
{
	struct versions *v;

	DL_FOREACH (*all, v)
		if (text_same(v->scope, scope))
			break;
	if (v)
		DL_DELETE(*all, v);
	else
		v = versions_new(scope, wall_ms);
	v->running++; /* so that it stays */
	DL_PREPEND(*all, v);
	forget_oldest(all);
	v->running--;
	return v;
}

void versions_free_all(struct versions *all)
{
	struct versions *v, *next;

	DL_FOREACH_SAFE (all, v, next)
		versions_free(v);
}

/* ---- reading */

static int64_t revision_parse(const struct versions *v, const char *text)
{
	int64_t began, revision;
	char end;

	if (!text || sscanf(text, "%" SCNx64 "-%" SCNx64 "%c", &began, &revision, &end) != 2)
		return 0;
	return began == v->began_wall_ms && revision > 0 && revision <= v->revision ? revision : 0;
}

void reading_begin(struct reading *r, struct versions *v, const char *since)
{
	*r = (struct reading){.versions = v,
		.since = revision_parse(v, since),
		.number = ++v->readings,
		.alone = v->running++ == 0,
		.from = v->revision};
}

bool reading_wants(struct reading *r, const struct id *id, uint64_t hash)
{
	struct versions *v = r->versions;
	struct version *row;

	HASH_FIND(hh, v->rows, id, sizeof(*id), row);
	if (!row) {
		row = mem_alloc(sizeof(*row));
		row->id = *id;
		HASH_ADD(hh, v->rows, id, sizeof(row->id), row);
	}
	if (row->changed == 0 || row->hash != hash)
		row->changed = ++v->revision;
	row->hash = hash;
	row->read = r->number;
	return row->changed > r->since;
}

/* Rows that no longer exist; their monitors were removed. */
static void drop_unread(struct versions *v, int64_t number)
{
	struct version *row, *next;

	HASH_ITER (hh, v->rows, row, next) {
		if (row->read == number)
			continue;
		HASH_DEL(v->rows, row);
		free(row);
	}
}

void reading_end(struct reading *r, bool complete, char revision[REVISION_TEXT_SIZE])
{
	struct versions *v = r->versions;
	bool alone = r->alone && v->readings == r->number;

	v->running--;
	if (complete && alone)
		drop_unread(v, r->number);
	/* Another reading may have seen changes of rows that this one had passed. Then the reader
	 * gets some rows again. */
	snprintf(revision, REVISION_TEXT_SIZE, "%" PRIx64 "-%" PRIx64, v->began_wall_ms,
		alone ? v->revision : r->from);
}
