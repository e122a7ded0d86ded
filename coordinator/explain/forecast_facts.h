// SPDX-License-Identifier: MIT
/*
 * What core/thresholds/forecast.h needs to know of a monitor, from its definition, its newest
 * results and its history, and the finding in words. The coordinator and `quorate rehearse` use the
 * same.
 */
#ifndef QUORATE_FORECASTS_FACTS_H
#define QUORATE_FORECASTS_FACTS_H

#include "coordinator/core/thresholds/forecast.h"
#include "quorate/monitor.h"

#include <jansson.h>

/* The number of whole days (UTC) of history from which the trend of response times is computed. */
#define FORECAST_DAYS 28

/* The thresholds of M, and how far it looks ahead. Returns false if it wants no forecasts. */
bool forecast_rule_of(const struct monitor *m, struct forecast_rule *out);
/* Reads the certificate and the value from RESULTS, the newest result of each voter. If they
 * differ, the median is used. */
void forecast_read_results(struct forecast_facts *f, const json_t *results);
/* Reads the response times from STEPS, a list of {"from" (seconds, or RFC 3339), "p50_us"} for
 * each day and region, for the FORECAST_DAYS whole days before NOW_S. The median of the regions
 * is used. */
void forecast_read_history(struct forecast_facts *f, const json_t *steps, int64_t now_s);
/* The finding as a sentence without a final period. DAY is found->at_s as a formatted date. The
 * caller frees the text. */
char *forecast_words(const struct monitor *m, const struct forecast_facts *f,
	const struct forecast *found, const char *day);

#endif
