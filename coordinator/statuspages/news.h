// SPDX-License-Identifier: MIT
/*
 * What subscribers have not been notified of yet: the difference between a view and the last
 * announced state. A change that was undone in between is no news. That state has these members:
 *   "down"     {COMPONENT: the hash of its monitors}; before 0.6.0 the value was true
 *   "notices"  {ID: number of updates}
 *   "planned"  {"ID/START": [start, end]}, the maintenance windows; early versions did not store it
 *   "series"   {ID: {"terms", "schedule", "may_end_wall_ms"}}, the recurring maintenances;
 *              since 0.6.0
 */
#ifndef QUORATE_STATUSPAGES_NEWS_H
#define QUORATE_STATUSPAGES_NEWS_H

#include "coordinator/statuspages/words.h"

struct news {
	size_t n;
	struct buf subject, text;
	struct buf html;     /* the same as `text` */
	size_t copied_bytes; /* of `text`, into `html` */
	uint32_t lasting;
	json_t *announced; /* the state after this mail */
};

/* The state for the first subscriber of PAGE: earlier notices are no news, but an outage in
 * progress and an announced maintenance are. A new reference. */
json_t *news_baseline(const struct status_page *page);
/* How long M has to be down before that is announced. WAKE_AFTER_MS is the coordinator's, or
 * UNSET. */
int64_t news_wait_ms(const struct monitor *m, int64_t wake_after_ms);
/* LASTING has a bit for each component with such an outage. */
void news_collect(
	const struct view *v, uint32_t lasting, const json_t *announced, struct news *out);
/* For a new subscriber: the recurring maintenances of V that the others already have. */
void news_recall_series(const struct view *v, const json_t *announced, struct news *out);
void news_clear(struct news *news);

#endif
