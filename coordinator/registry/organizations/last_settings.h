// SPDX-License-Identifier: MIT
/*
 * What the reports of a removed organization still need: its title, language, time zone and SLOs.
 * They are a part of its census, and so are renamed and purged with its history. SLOs have to be
 * removed before their organization, so those of its last week count.
 */
#ifndef QUORATE_REGISTRY_LAST_SETTINGS_H
#define QUORATE_REGISTRY_LAST_SETTINGS_H

#include "coordinator/registry/reporting/objectives.h"

/* The `cascade` of the two types. */
void last_settings_keep_organization(
	struct registry *r, const void *old, const void *now, struct store_batch *b);
void last_settings_keep_objective(
	struct registry *r, const void *old, const void *now, struct store_batch *b);

/* If ORGANIZATION was removed, adds "title", "language", "time_zone" and "removed_at" to OUT, as
 * far as it had them. */
void last_settings_describe(struct registry *r, const char *organization, json_t *out);
/* The time zone of ORGANIZATION, removed or not. Borrowed until the loop turns. */
const char *last_settings_time_zone(struct registry *r, const char *organization);
/* Calls FN with each SLO of ORGANIZATION, removed or not. The SLO is borrowed for the call. */
void last_settings_each_objective(struct registry *r, const char *organization,
	void (*fn)(void *arg, const struct objective *o), void *arg);

#endif
