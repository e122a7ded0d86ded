// SPDX-License-Identifier: MIT
/* The selector of monitors that maintenances, mutes, exclusions, objectives and the components of
 * status pages share. */
#ifndef QUORATE_REGISTRY_COVERAGE_H
#define QUORATE_REGISTRY_COVERAGE_H

#include "coordinator/registry/registry.h"

#define COVERAGE_NAMES_MAX 1000 /* monitors, and services */
#define COVERAGE_SHOWN_MAX 10   /* monitors that a response names */
/* As people write it, the organization of a selector that is meant for all organizations. */
#define COVERAGE_ANY_ORGANIZATION "*"

/* How the criteria `monitors`, `services` and `labels` are combined. */
enum coverage_match : int { COVERAGE_MATCH_ANY, COVERAGE_MATCH_ALL };
extern const char *const coverage_match_names[];

struct coverage {
	/* All monitors of this organization, or those of them that are named below. NULL: of all
	 * organizations, those that are named below. */
	char *organization;
	struct strings monitors; /* ids as text, however people named them */
	struct strings services;
	struct pairs labels; /* a monitor has to have all of them */
	enum coverage_match match;
};

/* The rows of a struct coverage that begins AT bytes into the object that a schema describes. */
/* clang-format off */
#define COVERAGE_CRITERIA_FIELDS(at) \
	{.name = "monitors", .type = FIELD_STRINGS, .refers = "monitor", .offset = (at) + offsetof(struct coverage, monitors), .max = COVERAGE_NAMES_MAX, \
	 .doc = "These monitors, by name, external_id or id."}, \
	{.name = "services", .type = FIELD_STRINGS, .refers = "service", .offset = (at) + offsetof(struct coverage, services), .max = COVERAGE_NAMES_MAX, \
	 .doc = "The monitors of these services."}, \
	{.name = "labels", .type = FIELD_PAIRS, .refers = "label", .offset = (at) + offsetof(struct coverage, labels), .max = LABELS_MAX, \
	 .doc = "The monitors that have all of these labels."}, \
	{.name = "match", .type = FIELD_ENUM, .offset = (at) + offsetof(struct coverage, match), .flags = FIELD_SPARSE, \
	 .names = coverage_match_names, .fallback = "\"any\"", .input_fallback = "null", \
	 .doc = "Whether a monitor must match all of monitors, services and labels that are given, or any of them. The default is all for services with labels and no monitors, and otherwise any."}
#define COVERAGE_FIELDS(at) COVERAGE_FIELDS_WITH(at, "All monitors of this organization; with names below, only those of them.")
/* For a type with `coverage` (object.h). */
#define COVERAGE_PERIOD_FIELDS(at) \
	COVERAGE_FIELDS_WITH(at, "All monitors of this organization, or those that are named below. For services and labels, the default is that of the key, of the first monitor, or `default`; \"*\" is all.")
#define COVERAGE_FIELDS_WITH(at, organization_doc) \
	{.name = "organization", .type = FIELD_STRING, .refers = "organization", .offset = (at) + offsetof(struct coverage, organization), \
	 .min = 1, .max = ORGANIZATION_MAX_BYTES, .doc = (organization_doc)}, \
	COVERAGE_CRITERIA_FIELDS(at)
/* clang-format on */

/* Whether M is one of them. Of M, only id, organization, service and labels are needed. */
bool coverage_has(const struct coverage *c, const struct monitor *m);
/* Calls VISIT (may be NULL) once with each registered monitor that C has, and returns their
 * number. */
size_t coverage_each(struct registry *r, const struct coverage *c,
	void (*visit)(void *arg, const struct registered *entry), void *arg);
/* The same for the monitors as they would be after the transaction that is entered, if any. */
size_t coverage_each_staged(struct registry *r, const struct coverage *c,
	void (*visit)(void *arg, const struct monitor *m), void *arg);
/* The number of monitors that coverage_each() would examine. */
size_t coverage_cost(struct registry *r, const struct coverage *c);
/* Whether A and B have the same criteria, in any order. Both have passed coverage_check_draft(). */
bool coverage_equal(const struct coverage *a, const struct coverage *b);
/* Whether C has several criteria, of which one is enough. */
bool coverage_is_union(const struct coverage *c);
/* The names of the organizations that have such monitors, sorted. A new reference. */
json_t *coverage_organizations(struct registry *r, const struct coverage *c);
/* An announcement for C must go to one organization. Returns the one that C selects without
 * naming it, which the caller frees. NULL: there is none, or there are several, which adds a
 * problem to P. */
char *coverage_audience(struct registry *r, const struct coverage *c, struct problems *p);
/* Validates and resolves C, a selector of the object in DRAFT. Monitors are stored by their ids,
 * since they may be renamed. C may keep the removed monitors of the version that it replaces. TYPE
 * is NULL if C belongs to no stored object. */
struct draft;
struct object_type;
void coverage_check_draft(const struct draft *draft, const struct object_type *type,
	struct coverage *c, struct problems *p);

/* ---- coverage_defaults.c: what a selector means if it omits `match` or its organization */

/* Whether C has services or labels, which monitors of any organization can have. */
bool coverage_is_generic(const struct coverage *c);
/* Gives C its default `match`, unless IN, from which it was decoded, has one. */
void coverage_fill_in_match(struct coverage *c, const json_t *in);
/* The same for `match` and the organization of the object in DRAFT. TYPE has `coverage`. */
void coverage_fill_in(
	const struct draft *draft, const struct object_type *type, struct problems *p);
/* These two add what an encoded selector omits, but what would not be its default as input. */
void coverage_state_match(json_t *document);
void coverage_state_owner(json_t *document);
/* Adds warnings to OUT where the defaults for what IN omits may not be what its author, a key with
 * SCOPE, has meant. C is the selector of a type with `coverage`. */
void coverage_warn_of_defaults(struct registry *r, const char *scope, const struct coverage *c,
	const json_t *in, json_t *out);

/* ---- coverage_report.c: describing a selector */

/* Sets "covers" in OUT, "covered" with the first monitors as ORGANIZATION/NAME, and "organizations"
 * if C names none. */
void coverage_report(struct registry *r, const struct coverage *c, json_t *out);
/* A title for an object without one: "shop, service db, label env=test". The caller frees it. */
char *coverage_title(struct registry *r, const struct coverage *c);
/* The monitor that TEXT names in an object of ORGANIZATION (may be NULL) that a key with SCOPE
 * writes; NULL: there is none. */
const struct monitor *coverage_find_monitor(
	struct registry *r, const char *scope, const char *organization, const char *text);

#endif
