// SPDX-License-Identifier: MIT
/*
 * Sealed months. The ledger and the tenures of a month that is over do not change, so a seal stores
 * no figures. It fixes the other inputs of a report: the time zone, the objectives and the
 * exclusions. The exclusions that it lists cannot be changed, and later ones are corrections.
 */
#ifndef QUORATE_REGISTRY_SEALS_H
#define QUORATE_REGISTRY_SEALS_H

#include "coordinator/registry/reporting/exclusions.h"

struct sealed_month {
	struct id id;
	char *organization, *month; /* "2026-11" */
	char *note;                 /* NULL: none */
	char *time_zone;
	int64_t from_wall_ms, to_wall_ms;
	struct strings exclusions; /* ids as text */
	/* false in seals of version 0.2, where the time before a monitor existed counts as not
	 * monitored */
	bool since_creation;
	/* false in seals of versions before 0.4: the present objectives apply */
	bool has_objectives;
	struct list objectives; /* of struct objective, with name, criteria and target */
	char *by;
	bool by_provider;
	int64_t created_wall_ms;
};
extern const struct schema sealed_month_schema;
extern const struct object_type seal_type;

/* NULL: the month is not sealed. */
const struct sealed_month *seal_find(
	struct registry *r, const char *organization, const char *month);
/* Whether the sealed figures include the exclusion E. */
bool seal_includes(const struct sealed_month *seal, const struct excluded_period *e);
/* Adds a problem at PATH if some sealed figures include E. */
void seals_protect(
	struct registry *r, const struct excluded_period *e, const char *path, struct problems *p);

#endif
