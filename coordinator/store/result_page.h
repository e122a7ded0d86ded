// SPDX-License-Identifier: MIT
/* Collects the results of a page of store_query_results(), the newest first. Private to the
 * backends with packs. */
#ifndef QUORATE_STORE_RESULT_PAGE_H
#define QUORATE_STORE_RESULT_PAGE_H

#include "coordinator/store/pack/pack.h"
#include "coordinator/store/store.h"

struct found_result {
	int64_t started_wall_ms, row, source;
	bool late;
	char *document; /* owned */
};

struct result_page {
	const struct result_filter *filter; /* borrowed */
	size_t limit;
	struct found_result *found;
	size_t n, room;
};
/* Adds a copy of R if it matches the page's filter. Usable as the callback of pack_decode(). */
void result_page_add(void *page, const struct packed_result *r);
/* Sorts the results, and keeps the newest ones up to the limit. */
void result_page_cut(struct result_page *page);
/* Whether no result that started at TO_WALL_MS or earlier can belong to the page any more. Call it
 * after result_page_cut(). */
bool result_page_is_full(const struct result_page *page, int64_t to_wall_ms);
void result_page_clear(struct result_page *page);

#endif
