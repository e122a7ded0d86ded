// SPDX-License-Identifier: MIT
/* The data of a monitor's graph. Visitors of a shared graph get the same response, so it names no
 * monitor, target, probe or alert. */
#ifndef QUORATE_API_GRAPH_H
#define QUORATE_API_GRAPH_H

#include "coordinator/api/handlers.h"

struct graph_query {
	const struct monitor *monitor;
	int64_t from_wall_ms, to_wall_ms;
	const char *title;  /* NULL: the response has none */
	bool with_failures; /* a shared graph shows only the states of the quorum */
	size_t *in_flight;  /* counts the request for as long as it lasts; may be NULL */
};
/* Responds to R, which may have ?region=. Q is borrowed during the call. */
void graph_reply(struct api_request *r, const struct graph_query *q);
/* Replaces the period in Q by ?from= and ?to=, as far as they are given. Returns false after
 * responding with the error. */
bool graph_query_period(struct api_request *r, struct graph_query *q);

#endif
