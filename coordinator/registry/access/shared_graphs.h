// SPDX-License-Identifier: MIT
/*
 * Shared graphs: links that show the response times of one monitor in one period, without a login.
 * As with API keys, only the hash of the secret in the URL is stored.
 */
#ifndef QUORATE_REGISTRY_SHARED_GRAPHS_H
#define QUORATE_REGISTRY_SHARED_GRAPHS_H

#include "coordinator/registry/object.h"

#define GRAPH_MIN_MS INT64_C(60000)
#define GRAPH_MAX_MS (INT64_C(366) * 86400000)

struct shared_graph {
	struct id id;
	char *organization;
	char *monitor; /* its id */
	char *title;
	int64_t last_ms;                  /* the period ends now; UNSET: it is fixed */
	int64_t from_wall_ms, to_wall_ms; /* UNSET with `last_ms` */
	int64_t expires_wall_ms;          /* UNSET: never */
	char *hash, *by;
	int64_t created_wall_ms;

	int64_t rested_at_ms; /* not stored: when its rate limit permits a full burst again */
};
extern const struct schema shared_graph_schema;
/* `name` of struct put is the secret. */
extern const struct object_type shared_graph_type;

/* The monitor that G shows at WALL_MS; NULL: G has expired, or the monitor was removed. */
const struct registered *shared_graph_monitor(
	struct registry *r, const struct shared_graph *g, int64_t wall_ms);
/* The link with SECRET; NULL: there is none. It may have ended, see shared_graph_monitor(). */
struct shared_graph *shared_graph_find(struct registry *r, const char *secret);
/* To be called about once a second: deletes the links that have ended by the retention clock. */
void registry_expire_shared_graphs(struct registry *r);
/* Shortens the title of G to the host if it is the target of M, or a URL that is the name of M.
 * Paths and queries may have tokens. */
void shared_graph_hide_target(struct shared_graph *g, const struct monitor *m);

#endif
