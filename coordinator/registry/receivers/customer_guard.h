// SPDX-License-Identifier: MIT
/*
 * Keeps the alerts of a provider's customers (customer_routes.h) from keys of `default` that may
 * not read them. For such a key, these items are *guarded*: the routes that select those alerts,
 * all that they lead to, and the senders and secrets of these channels. So is every channel or
 * sender that could obtain their messages, because it has one of their names under `formerly`, or
 * uses one of their secrets.
 *
 * A change is permitted if the guarded items are the same before and after it, so the rule does not
 * depend on how the change is made.
 */
#ifndef QUORATE_REGISTRY_CUSTOMER_GUARD_H
#define QUORATE_REGISTRY_CUSTOMER_GUARD_H

#include "coordinator/registry/receivers/receivers.h"

/*
 * Adds a problem if a key with SCOPE may not replace OLD (may be NULL) with NOW. The keys of HELD
 * (may be NULL) are further channels, without their organization, that still have alerts from
 * outside of SCOPE.
 */
void guard_check_receivers(const char *scope, const struct receivers *old,
	const struct receivers *now, const json_t *held, struct problems *p);
/* Adds a problem at PATH if the secret NAME is guarded. */
void guard_check_secret(struct registry *r, const char *scope, const char *name, const json_t *held,
	const char *path, struct problems *p);
/* The same for each {"secret": NAME} within MONITOR, whose target would get the value. */
void guard_check_monitor(struct registry *r, const char *scope, const json_t *monitor,
	const char *path, struct problems *p);

/* Whether routes lead alerts from outside of SCOPE to CHANNEL, "ORGANIZATION/NAME". */
bool guard_hides_channel(struct registry *r, const char *scope, const char *channel);
/* Replaces the error of such a channel, since a provider's response can quote a message. */
#define GUARD_HIDDEN_ERROR "it cannot deliver"
/* The organizations whose alerts are routed to CHANNEL of `default`, as a scope; a new text, or
 * NULL for all. */
char *guard_scope_of_channel(struct registry *r, const char *channel);
/* Removes from DATA, the report of a failing channel, what SCOPE may not read. Such a
 * "critical_alert" becomes an empty object. */
void guard_reduce_report(struct registry *r, const char *scope, json_t *data);

#endif
