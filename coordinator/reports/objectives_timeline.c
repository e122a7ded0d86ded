// SPDX-License-Identifier: MIT
#include "coordinator/reports/objectives_internal.h"

#include "proto/base/grow.h"

#include <stdlib.h>
#include <string.h>

/* Few moments are forgotten one by one, because all later ones have to move. */
#define TRIM_AT_ONCE 32

void timeline_add(struct timeline *t, int64_t from_s, enum ledger_state state)
{
	uint32_t from = from_s > 0 ? (uint32_t)from_s : 0;

	while (t->n > 0 && t->at[t->n - 1].from_s >= from)
		t->n--;
	if (t->n > 0 && t->at[t->n - 1].state == state)
		return;
	t->at = mem_grow(t->at, t->n, &t->room, 4, sizeof(*t->at));
	t->at[t->n++] = (struct moment){from, (uint8_t)state};
}

void timeline_know(struct timeline *t, const struct ledger_reading *g)
{
	struct timeline added = *t;

	t->at = NULL;
	t->n = t->room = 0;
	for (size_t i = 0; i < g->n; i++) {
		timeline_add(t, g->span[i].from_s, g->span[i].state);
		if (g->span[i].to_s < g->now_s)
			timeline_add(t, g->span[i].to_s, LEDGER_NOT_WATCHED);
	}
	for (size_t i = 0; i < added.n; i++)
		timeline_add(t, added.at[i].from_s, (enum ledger_state)added.at[i].state);
	free(added.at);
	t->known = true;
}

void timeline_trim(struct timeline *t, int64_t from_s)
{
	size_t ended = 0;

	while (ended + 1 < t->n && t->at[ended + 1].from_s <= from_s)
		ended++;
	if (ended < TRIM_AT_ONCE)
		return;
	t->n -= ended;
	memmove(t->at, t->at + ended, t->n * sizeof(*t->at));
}

void timeline_spans(const struct timeline *t, int64_t now_s, struct ledger_reading *g)
{
	g->n = 0;
	for (size_t i = 0; i < t->n; i++) {
		struct span span = {.from_s = t->at[i].from_s,
			.to_s = i + 1 < t->n ? t->at[i + 1].from_s : now_s,
			.state = (enum ledger_state)t->at[i].state};
		if (span.state != LEDGER_NOT_WATCHED && span.from_s < span.to_s)
			ledger_append(g, &span);
	}
}

void timeline_clear(struct timeline *t)
{
	if (t->former)
		schema_clear(&former_monitor_schema, t->former);
	free(t->former);
	free(t->at);
}
