// SPDX-License-Identifier: MIT
/* Where the receivers of organizations name a person: now, and in their entries in the audit
 * log. */
#ifndef QUORATE_REGISTRY_PEOPLE_TRACES_H
#define QUORATE_REGISTRY_PEOPLE_TRACES_H

#include "coordinator/registry/registry.h"

/* A field of receivers that can hold the name, an address or a number of a person. */
struct personal_path {
	const char *path; /* it passes through lists: "people.email" */
	const char *role; /* as in struct personal; NULL: it only refers to a person by name */
};
extern const struct personal_path receivers_personal[]; /* ends with path NULL */

/* Appends {"what", "name"} to MENTIONS for each field that has PERSON, with all fields of a person
 * whom it identifies. */
void traces_mention(struct registry *r, const char *person, json_t *mentions);

/* Removes from ENTRIES, a list from the audit log, those about receivers or tested channels that
 * have PERSON only as a word of another meaning. */
void traces_filter(json_t *entries, const char *person);
/*
 * Replaces PERSON by SOMEBODY in the audit entries about receivers and tested channels. If it is
 * the name of a person, the same happens to all titles, addresses and numbers that this person has
 * in ENTRIES.
 */
void traces_erase(
	const json_t *entries, const char *person, const char *somebody, struct store_batch *b);

#endif
