// SPDX-License-Identifier: MIT
/* What the page, the feed and the mails say about incidents, in English and Japanese. */
#ifndef QUORATE_STATUSPAGES_NOTICE_WORDS_H
#define QUORATE_STATUSPAGES_NOTICE_WORDS_H

#include "coordinator/statuspages/view.h"

enum draft_kind { DRAFT_OUTAGE, DRAFT_SLOW, DRAFT_PROBLEM, DRAFT_KIND_COUNT };

struct notice_words {
	const char *stage[STAGE_COUNT];
	const char *update, *ongoing; /* for an update and for an incident without a stage */
	const char *open, *past, *history, *back, *newer, *older, *none, *pages;
	const char *affected, *comma, *edited, *read_more;
	const char *began, *lasted; /* formats with a time, and with a duration */
	const char *all_updates;    /* a format with their number */
	/* A proposed incident. `title` and `text` are formats with the components, and the others
	 * stand in for too many of them. */
	const char *title[DRAFT_KIND_COUNT], *short_title[DRAFT_KIND_COUNT];
	const char *text[DRAFT_KIND_COUNT], *several;
};
const struct notice_words *notice_words_of(const struct view *v);

/* "Identified", or "Update" for update I if it has no stage. */
const char *notice_words_stage(const struct view *v, const struct status_notice *notice, size_t i);
/* Adds "Affected: Shop, API" as plain text. NOTICE has components. */
void notice_words_affected(
	struct buf *out, const struct view *v, const struct status_notice *notice);
/* Adds "December 2026". */
void notice_words_month(struct buf *out, const struct view *v, int year, int month);

#endif
