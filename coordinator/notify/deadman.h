// SPDX-License-Identifier: MIT
/*
 * The dead man's switch: sends requests to other services at regular intervals while this
 * coordinator is healthy. Such a service alerts when the requests stop. They stop when the
 * program exits, and also when it runs but no longer evaluates monitors or stores results.
 */
#ifndef QUORATE_NOTIFY_DEADMAN_H
#define QUORATE_NOTIFY_DEADMAN_H

#include "proto/base/loop.h"
#include "proto/schema/schema.h"
#include "proto/curl_loop.h"

/* A service, as configured in coordinator.yml (heartbeats: [...]). */
struct deadman_conf {
	char *url; /* may have a token, so it is never shown */
	int64_t every_ms;
};
extern const struct schema deadman_conf_schema;

/* Returns when (monotonic clock) the coordinator was last seen to evaluate monitors and to get
 * responses from its store. */
typedef int64_t (*deadman_worked_fn)(void *arg);

struct deadman;
struct deadman *deadman_new(
	struct loop *loop, struct curl_loop *curl, deadman_worked_fn worked, void *arg);
void deadman_free(struct deadman *h); /* accepts NULL */
/* Sends requests to the N services of CONF from now on, and none to others. */
void deadman_configure(struct deadman *h, const struct deadman_conf *conf, size_t n);
/* Sends no requests from now on, because of WHY, which is static. NULL: sends them again. */
void deadman_withhold(struct deadman *h, const char *why);

struct deadman_facts {
	const char *host;      /* of the URL */
	int64_t taken_wall_ms; /* when the service last accepted a request; 0: never */
	const char *problem; /* why the latest request failed or was withheld; NULL: it succeeded */
};
void deadman_each(const struct deadman *h, void (*fn)(void *arg, const struct deadman_facts *facts),
	void *arg);

#endif
