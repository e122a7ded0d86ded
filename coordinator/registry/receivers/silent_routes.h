// SPDX-License-Identifier: MIT
/*
 * A silent route selects monitors of whose alerts the receivers of its owner are not notified,
 * whatever the other routes say. It is no route in any other respect.
 */
#ifndef QUORATE_REGISTRY_SILENT_ROUTES_H
#define QUORATE_REGISTRY_SILENT_ROUTES_H

#include "coordinator/registry/receivers/receivers.h"

/* The label that the dashboard's "Notify nobody" sets. Without its route, it has no effect. */
#define SILENT_LABEL_NAME  "notify"
#define SILENT_LABEL_VALUE "nobody"

/* The silent routes that select a monitor; NULL: none does. They are borrowed from the
 * receivers. */
struct silent_routes {
	const struct alert_route *own, *providers;
};

/* Whether ROUTE, which belongs to OWNER, selects M by its organization, service and labels. */
bool route_selects_monitor(
	const struct alert_route *route, const char *owner, const struct monitor *m);
/* DRAFT, unless it is NULL, takes the place of the stored receivers of its organization. */
struct silent_routes silence_of(
	struct registry *r, const struct receivers *draft, const struct monitor *m);
/* Whether a silent route keeps the alerts of PARENT, but not those of CHILD, from somebody. */
bool silence_hides_parent(
	struct registry *r, const struct monitor *parent, const struct monitor *child);
/*
 * The silent route because of which no route of an organization that SCOPE owns notifies anybody of
 * M, or NULL. A provider that is on call for a customer is notified in spite of the customer's
 * route.
 */
const struct alert_route *silence_for(
	struct registry *r, const char *scope, const struct monitor *m);
/* Whether ROUTE is silent, and selects just the label above. */
bool silent_route_is_of_label(const struct alert_route *route);
/* Adds a warning if M has that label, but no silent route of its organization selects it. */
void silence_warn_of_label(struct registry *r, const struct monitor *m, struct problems *warnings);
/* Validates the keys of a silent ROUTE, which is at PATH. */
void silent_route_check(const struct alert_route *route, const char *path, struct problems *p);

#endif
