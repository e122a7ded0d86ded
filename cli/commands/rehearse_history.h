// SPDX-License-Identifier: MIT
/* Fetches from the API what a backtest needs. Each function returns -1 after printing an error to
 * CLIENT's error stream. */
#ifndef QUORATE_CLI_REHEARSAL_HISTORY_H
#define QUORATE_CLI_REHEARSAL_HISTORY_H

#include "cli/client/client.h"
#include "coordinator/explain/played_forecasts.h"

/*
 * Adds to H all results of MONITOR (its document of the API) that started between FROM and TO.
 * PROBES is the list of probes from the API. Returns the number of results that arrived too late to
 * vote.
 */
MUST_CHECK int64_t history_fetch(struct client *client, const json_t *monitor, const json_t *probes,
	int64_t from_wall_ms, int64_t to_wall_ms, struct played_votes *h);
/* Gives the votes the limits of M's alert.unusual, as the coordinator would have learned them on
 * each day. Returns how many votes have a limit. */
MUST_CHECK int64_t history_set_limits(struct client *client, struct played_votes *h,
	const struct id *id, const struct monitor *m);
/* *OUT gets the daily history from FORECAST_DAYS before FROM, as a new reference. */
MUST_CHECK int history_fetch_days(struct client *client, const struct id *id, int64_t from_wall_ms,
	int64_t to_wall_ms, json_t **out);

#endif
