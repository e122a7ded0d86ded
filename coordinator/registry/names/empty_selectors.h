// SPDX-License-Identifier: MIT
/*
 * A misspelled service or label is valid, but selects nothing. This file finds them in the routes,
 * maintenances and status pages that a change writes. If a transaction is entered, its monitors
 * count. emptied.h is about the opposite change, that of the monitors.
 */
#ifndef QUORATE_REGISTRY_EMPTY_SELECTORS_H
#define QUORATE_REGISTRY_EMPTY_SELECTORS_H

#include "coordinator/registry/object.h"
#include "coordinator/registry/receivers/receivers.h"

/* MESSAGE is in the current language (i18n.h), and MEMBER is "services" or "labels". */
typedef void (*empty_selector_fn)(void *arg, const char *member, const char *message);
/* ROUTE belongs to OWNER. */
void empty_selectors_of_route(struct registry *r, const struct alert_route *route,
	const char *owner, empty_selector_fn fn, void *arg);
/* Adds the warnings about OBJECT, which may be of any TYPE, to OUT. */
void empty_selectors_warn(
	struct registry *r, const struct object_type *type, const void *object, json_t *out);

#endif
