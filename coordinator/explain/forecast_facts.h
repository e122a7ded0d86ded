// SPDX-License-Identifier: MIT
/*
 * What core/forecast.h needs to know of a monitor, from its definition, its newest results and its history, and the finding in
 * words. The coordinator and `quorate rehearse` use the same.
 */
#ifndef QUORATE_FORECASTS_FACTS_H
#define QUORATE_FORECASTS_FACTS_H

#include "coordinator/core/forecast.h"
#include "quorate/monitor.h"

#include <jansson.h>

/* So many whole days (UTC) of the history say where response times drift. */
#define FORECAST_DAYS 28

/* The thresholds of M, and how far it looks ahead. Returns false if it wants no forecasts. */
bool forecast_rule_of(const struct monitor *m, struct forecast_rule *out);
/* Takes certificate and value from RESULTS, the newest one of each voter. Of different ones, that in the middle counts. */
void forecast_take_results(struct forecast_facts *f, const json_t *results);
/* Takes the response times from STEPS, a list of {"from" (seconds, or RFC 3339), "p50_us"} for each day and region, of the
 * FORECAST_DAYS whole days before NOW_S. Of several regions the one in the middle counts. */
void forecast_take_history(struct forecast_facts *f, const json_t *steps, int64_t now_s);
/* The finding as a sentence without its end. DAY: of found->at_s, as people write it. The caller frees it. */
char *forecast_words(const struct monitor *m, const struct forecast_facts *f,
	const struct forecast *found, const char *day);

#endif
