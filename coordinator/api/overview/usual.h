// SPDX-License-Identifier: MIT
/*
 * The response times with which the status of regions compares the newest ones: the median of the
 * same hour on the day before, or else that of a region's earliest results since then. They are
 * read from the store on demand, and cached for a few minutes.
 */
#ifndef QUORATE_API_OVERVIEW_USUAL_H
#define QUORATE_API_OVERVIEW_USUAL_H

#include "coordinator/coordinator.h"
#include "coordinator/verdicts/views/region_results.h"

struct usual_response {
	int64_t us; /* UNSET: the region has too few results */
	bool is_of_day_before;
};

/* Whether the cache has the times of MONITOR, whose regions are those of NOW. */
bool usual_is_cached(
	const struct coordinator *c, const struct id *monitor, const struct region_results *now);
struct usual_response usual_get(
	const struct coordinator *c, const struct id *monitor, const char *region);
/* Removes the times that are too old. */
void usual_expire(struct coordinator *c);

/* The caller sets the first three members, and keeps the struct until done() is called. */
struct usual_reading {
	struct coordinator *c;
	void (*done)(void *arg, bool ok);
	void *arg;
	struct id monitor;
	json_t *times;       /* by region */
	json_t *first_hours; /* by region, of those whose earliest results are still to be read */
};
/* Reads the times of MONITOR into the cache. done() is called in a later turn of the loop. */
void usual_read(struct usual_reading *g, const struct id *monitor);
void usual_reading_clear(struct usual_reading *g);

#endif
