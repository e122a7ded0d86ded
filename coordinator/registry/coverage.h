// SPDX-License-Identifier: MIT
/* For which monitors something is: maintenances and exclusions are for monitors that people name, one by one or together. */
#ifndef QUORATE_REGISTRY_COVERAGE_H
#define QUORATE_REGISTRY_COVERAGE_H

#include "coordinator/registry/registry.h"

#define COVERAGE_NAMES_MAX 1000 /* monitors, and services */

struct coverage {
	/* All monitors of this organization, or those of them that are named below. NULL: of all organizations, those that are
	 * named below. */
	char *organization;
	struct strings monitors; /* ids as text, however people named them */
	struct strings services;
	struct pairs labels; /* a monitor has to have all of them */
};

/* The rows of a struct coverage that begins AT bytes behind the beginning of the object that a schema describes. */
#define COVERAGE_FIELDS(at)                                                                        \
	{.name = "organization",                                                                   \
		.type = FIELD_STRING,                                                              \
		.offset = (at) + offsetof(struct coverage, organization),                          \
		.min = 1,                                                                          \
		.max = ORGANIZATION_MAX_BYTES,                                                     \
		.doc = "All monitors of this organization; with names below, only those of "       \
		       "them."},                                                                   \
		{.name = "monitors",                                                               \
			.type = FIELD_STRINGS,                                                     \
			.offset = (at) + offsetof(struct coverage, monitors),                      \
			.max = COVERAGE_NAMES_MAX,                                                 \
			.doc = "These monitors, by name, external_id or id."},                     \
		{.name = "services",                                                               \
			.type = FIELD_STRINGS,                                                     \
			.offset = (at) + offsetof(struct coverage, services),                      \
			.max = COVERAGE_NAMES_MAX,                                                 \
			.doc = "The monitors of these services."},                                 \
	{                                                                                          \
		.name = "labels", .type = FIELD_PAIRS,                                             \
		.offset = (at) + offsetof(struct coverage, labels), .max = LABELS_MAX,             \
		.doc = "The monitors that have all of these labels."                               \
	}

/* Whether M is one of them. Of M, only id, organization, service and labels are needed. */
bool coverage_has(const struct coverage *c, const struct monitor *m);
/* Calls VISIT (may be NULL) once with each registered monitor that C has, and returns their number. */
size_t coverage_each(struct registry *r, const struct coverage *c,
	void (*visit)(void *arg, const struct registered *entry), void *arg);
/* The names of the organizations that have such monitors, sorted. A new reference. */
json_t *coverage_organizations(struct registry *r, const struct coverage *c);
/* A text that is announced for C has to go to one organization. Returns the one that C selects without naming it, to be freed; NULL:
 * there is none, or P names several. */
char *coverage_audience(struct registry *r, const struct coverage *c, struct problems *p);
/* Looks up what somebody with SCOPE (see registry_sees()) has written. Monitors are remembered by their ids, since they may be
 * renamed. */
void coverage_check(struct registry *r, struct coverage *c, const char *scope, struct problems *p);

#endif
