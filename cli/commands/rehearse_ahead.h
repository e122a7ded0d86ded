// SPDX-License-Identifier: MIT
/* Which forecasts a monitor would have raised: core/forecast.h, asked again for each hour of the past. */
#ifndef QUORATE_CLI_REHEARSAL_AHEAD_H
#define QUORATE_CLI_REHEARSAL_AHEAD_H

#include "cli/commands/rehearse_history.h"
#include "quorate/monitor.h"

struct ahead_alert {
	int64_t opened_at_ms, closed_at_ms; /* INT64_MAX: it was open at the end */
	const char *code, *text;            /* of the reason; borrowed during the call */
};
typedef void (*ahead_fn)(void *arg, const struct ahead_alert *alert);

/*
 * Calls FN with each alert of the kind forecast that M would have raised between FROM and TO. H has its results of this time. Months
 * are those of UTC. Nothing happens if M does not look ahead. Returns 0, or -1 after saying why on ERR of CLIENT.
 */
MUST_CHECK int ahead_play(struct client *client, const struct monitor *m, const struct id *id,
	const struct rehearsal_history *h, int64_t from_wall_ms, int64_t to_wall_ms, ahead_fn fn,
	void *arg);

#endif
