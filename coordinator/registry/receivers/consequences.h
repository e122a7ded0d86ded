// SPDX-License-Identifier: MIT
/*
 * What a change of an organization's receivers changes besides the item that was edited. Two
 * versions of the whole document are compared, so one set of rules serves people, channels, groups,
 * routes and rotas. Pure; api/unreached.h adds what depends on monitors.
 */
#ifndef QUORATE_REGISTRY_CONSEQUENCES_H
#define QUORATE_REGISTRY_CONSEQUENCES_H

#include "coordinator/registry/receivers/receivers.h"

/* Whether a route of RC (may be NULL) selects its own alerts. Otherwise each of its channels gets
 * them all. */
bool consequences_has_routes(const struct receivers *rc);
/* The names of the people, channels and rotas of RC (may be NULL) that no alert can reach; a new
 * array. */
json_t *consequences_unused(const struct receivers *rc);
/* A new array of {"kind", "words"}, in the current language (i18n.h). OLD may be NULL. */
json_t *consequences_of(const struct receivers *old, const struct receivers *now, int64_t wall_ms);
/* Adds an item to such a LIST. FORMAT is translated. */
void consequences_add(json_t *list, const char *kind, const char *format, ...) PRINTF_LIKE(3, 4);

#endif
