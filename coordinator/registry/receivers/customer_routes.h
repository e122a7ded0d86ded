// SPDX-License-Identifier: MIT
/*
 * A provider is on call for its customers: a route of the organization `default` can select the
 * alerts of other organizations. This file says which alerts such routes select, and where they
 * lead. customer_guard.h derives what a key may change and read.
 */
#ifndef QUORATE_REGISTRY_CUSTOMER_ROUTES_H
#define QUORATE_REGISTRY_CUSTOMER_ROUTES_H

#include "coordinator/registry/receivers/receivers.h"

/* In the `organizations` of a route, this is never the name of one organization. */
#define ROUTE_ORGANIZATIONS_ALL "all"

/* Whether ROUTE, which belongs to OWNER, is for the alerts of ORGANIZATION. */
bool route_selects(const struct alert_route *route, const char *owner, const char *organization);
/* The first route of RC (may be NULL) that selects ORGANIZATION by its name, or NULL. */
const struct alert_route *route_naming(const struct receivers *rc, const char *organization);
/* Whether a key with SCOPE may read the alerts of all organizations that ROUTE names. */
bool route_is_within(const struct alert_route *route, const char *scope);
/*
 * Adds to the keys of NAMES each channel, person, group and rota of RC that ROUTE can lead to at
 * some time. A way of a rota counts as the whole rota.
 */
void route_add_names(const struct alert_route *route, const struct receivers *rc, json_t *names);

/* Whether CHANNEL, as it is written, cannot inform anybody without waking them. */
typedef bool (*only_wakes_fn)(const json_t *channel);
/* Whether ROUTE selects a customer for whom no route of RC has a channel that informs. */
bool route_informs_nobody(
	const struct alert_route *route, const struct receivers *rc, only_wakes_fn only_wakes);

/* The receivers of `default`, if one of their routes selects ORGANIZATION, which is another one.
 * Otherwise NULL. */
const struct receivers *customer_routes_of(struct registry *r, const char *organization);

/* Whether a key with SCOPE acts for a customer. One that covers `default` acts for the provider. */
bool scope_is_customers(const char *scope);

#endif
