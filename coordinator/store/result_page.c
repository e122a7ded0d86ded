// SPDX-License-Identifier: MIT
#include "coordinator/store/result_page.h"

#include "proto/base/grow.h"

#include <stdlib.h>

static bool fits(const struct result_filter *f, int64_t started_wall_ms, int64_t row)
{
	return started_wall_ms >= f->from_wall_ms && started_wall_ms <= f->to_wall_ms &&
	       (started_wall_ms < f->after_started_wall_ms ||
		       (started_wall_ms == f->after_started_wall_ms && row < f->after_row));
}

void result_page_add(void *page, const struct packed_result *r)
{
	struct result_page *p = page;
	int64_t started_wall_ms = r->member[PACKED_STARTED_WALL_MS], row = r->member[PACKED_ROW];

	if (!fits(p->filter, started_wall_ms, row))
		return;
	p->found = mem_grow(p->found, p->n, &p->room, 512, sizeof(*p->found));
	p->found[p->n++] = (struct found_result){.started_wall_ms = started_wall_ms,
		.row = row,
		.source = r->member[PACKED_SOURCE],
		.late = r->member[PACKED_LATE] != 0,
		.document = mem_strdup(r->document)};
}

static int newest_first(const void *a, const void *b)
{
	const struct found_result *x = a, *y = b;

	if (x->started_wall_ms != y->started_wall_ms)
		return x->started_wall_ms < y->started_wall_ms ? 1 : -1;
	return (x->row < y->row) - (x->row > y->row);
}

void result_page_cut(struct result_page *p)
{
	if (p->n > 0)
		qsort(p->found, p->n, sizeof(*p->found), newest_first);
	while (p->n > p->limit)
		free(p->found[--p->n].document);
}

bool result_page_is_full(const struct result_page *p, int64_t to_wall_ms)
{
	return p->n > 0 && p->n == p->limit && p->found[p->n - 1].started_wall_ms > to_wall_ms;
}

void result_page_clear(struct result_page *p)
{
	for (size_t i = 0; i < p->n; i++)
		free(p->found[i].document);
	free(p->found);
	p->found = NULL;
	p->n = p->room = 0;
}
