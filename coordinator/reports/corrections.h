// SPDX-License-Identifier: MIT
/* The corrections of sealed figures: exclusions that were made after the month was sealed. */
#ifndef QUORATE_REPORTS_CORRECTIONS_H
#define QUORATE_REPORTS_CORRECTIONS_H

#include "coordinator/core/availability/ledger.h"
#include "coordinator/registry/reporting/former.h"
#include "coordinator/registry/reporting/seals.h"

/* Returns a new object with the corrections of the tenure that W is at, by the ids of their
 * exclusions. The reason of an exclusion that SCOPE does not see is null. */
json_t *corrections_find(struct registry *r, const struct sealed_month *seal,
	const struct tenure_walk *w, const char *scope);
/* Returns a new list of the members of such an object, oldest first. */
json_t *corrections_list(json_t *by_id);
/* Notes in CORRECTION that it has turned the figures BEFORE, with all older ones, into AFTER. */
void correction_note_effect(
	json_t *correction, const struct availability *before, const struct availability *after);
/* Adds the corrections of one tenure, BY_ID, and their effects to those of a group. */
void corrections_add(json_t *of_group, json_t *by_id);
/* A new list for a response: each correction has the availability that it has made of SEALED. */
json_t *corrections_describe(json_t *of_group, struct availability sealed);

#endif
