// SPDX-License-Identifier: MIT
/* Finds out whether an organization's channel may contact its receiver. This resolves the host, and
 * connects to nothing. */
#ifndef QUORATE_NOTIFY_RECEIVER_LOOKUP_H
#define QUORATE_NOTIFY_RECEIVER_LOOKUP_H

#include "coordinator/notify/notify.h"

/* All members are zero if the receiver may be contacted, or if the lookup has timed out. */
struct receiver_obstacles {
	bool is_unresolved;
	char address[INET6_ADDRSTRLEN]; /* the first one, if none is permitted */
	int port;                       /* if it is not permitted */
};
typedef void (*receiver_lookup_fn)(void *arg, const struct receiver_obstacles *found);

/* Returns "http://HOST:PORT" for the receiver of CONF, whatever its protocol; the caller frees it.
 * NULL: it is a provider's usual API, which is public. */
char *receiver_origin(const struct channel_conf *conf);
/* The same for a complete CHANNEL as ORGANIZATION has written it. */
char *receiver_origin_written(struct registry *r, const char *organization, const json_t *channel);

struct receiver_lookup;
/* DONE is called from the loop within ten seconds, after which the result is invalid. */
struct receiver_lookup *receiver_lookup_start(
	struct notify *n, const char *origin, receiver_lookup_fn done, void *arg);
/* DONE is not called. The lookup goes on, since its thread cannot be stopped. */
void receiver_lookup_abandon(struct receiver_lookup *l);
/* Whether so many lookups are running that a request must not start another one. */
bool receiver_lookups_are_busy(const struct notify *n);
void receiver_lookups_free(struct notify *n);

#endif
