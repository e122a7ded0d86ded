// SPDX-License-Identifier: MIT
/* Backtests forecasts: evaluates core/thresholds/forecast.h for each hour of a past period. */
#ifndef QUORATE_EXPLAIN_PLAYED_FORECASTS_H
#define QUORATE_EXPLAIN_PLAYED_FORECASTS_H

#include "coordinator/explain/forecast_facts.h"
#include "coordinator/explain/played_votes.h"

struct played_forecast {
	int64_t opened_at_ms, closed_at_ms; /* INT64_MAX: it was open at the end */
	const char *code, *text;            /* of the reason; borrowed during the call */
};
typedef void (*played_forecast_fn)(void *arg, const struct played_forecast *alert);

/*
 * Calls FN with each alert of the kind forecast that M would have raised between FROM and TO. H has
 * its results of this time. Months are those of UTC. DAYS has the steps for
 * forecast_read_history(), from FORECAST_DAYS before FROM.
 */
void played_forecasts_play(const struct played_votes *h, const struct monitor *m,
	const json_t *days, int64_t from_wall_ms, int64_t to_wall_ms, played_forecast_fn fn,
	void *arg);

#endif
