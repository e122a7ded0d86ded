// SPDX-License-Identifier: MIT
/*
 * The history of a monitor in steps of equal length. Results are rolled up once the hour in which
 * they arrived is over: per region and hour (kept for 400 days), and per region and UTC day (kept
 * indefinitely). Responses also include newer results.
 */
#ifndef QUORATE_STORE_HISTORY_H
#define QUORATE_STORE_HISTORY_H

#include "coordinator/store/rollup.h"
#include "coordinator/store/store.h"
#include "quorate/duration.h"
#include "quorate/limits.h"

#define HOURS_KEPT (400 * INT64_C(24)) /* of hourly roll-ups; daily ones stay */

/*
 * The usual response time for an hour of the day is this percentile of the response times in that
 * hour and the two adjacent ones, over all days. It is defined only if USUAL_HOURS_MIN of these
 * hours have a response.
 */
#define USUAL_PERCENT   95
#define USUAL_HOURS_MIN 6
#define HOURS_OF_DAY    24

struct history_filter {
	struct id monitor;
	/* The first step begins at the former; the last one ends at the latter, and may be
	 * shorter. */
	int64_t from_wall_s, to_wall_s;
	/*
	 * Steps of an hour or more consist of whole hours, and the first one begins on the hour.
	 * Shorter steps are computed from raw results. A single step may begin at any time. A
	 * partial hour also needs raw results, and is omitted once these are deleted.
	 */
	int64_t step_s;
	/* Set if to_wall_s is the present. The last step then has its full length, so that it
	 * includes results from this second and from clocks that are ahead. */
	bool ongoing;
	enum rollup_phase phase; /* the phase that p50_us and p95_us describe */
	/* The name of a measurement (struct measure) whose range each step reports, computed from
	 * raw results. "": none. */
	char measure[MEASURE_NAME_MAX + 1];
	/* The response has the usual times, see below; step_s is an hour, and there are 32 days at
	 * most. */
	bool usual;
	/* The caller needs no "reasons" and no other phase than the response time, so these may be
	 * incomplete. */
	bool times_only;
	/* steps without a failed check are omitted; not with `usual` or `columns` */
	bool failing_only;
	bool with_failures; /* the columns also count the failed checks */
	bool columns; /* the response is for a chart, see below; `phase` and `measure` are unused */
	char region[NAME_MAX_BYTES + 1]; /* whose phases the columns have; "": of all together */
};
/*
 * Responds with the steps that have results, by region and time:
 * [{"region" ("": not known), "from" (seconds), "verdict" (the worst), "count", "succeeded",
 * "failed", "p50_us", "p95_us" (null: none), "reasons": {CODE: count}}], and with a measure "min",
 * "average" and "max" (null: none).
 * With `columns`, "p50_us" and "p95_us" are lists with a value for each step, and there is one such
 * row for the response time of each "region", and one for each "phase" (enum rollup_phase) that has
 * a value. With `with_failures`, a region with failed checks has their numbers in the list
 * "failed", and has a row even if none succeeded.
 * With `usual`, there is a row for each known region: {"region", "usual_us": [for each hour of the
 * UTC day; null: none]}.
 */
void store_query_history(
	struct store *store, const struct history_filter *filter, store_list_fn done, void *arg);

#endif
