// SPDX-License-Identifier: MIT
/* The exclusions that took downtime out of a report's figures, so that its list of outages can
 * agree with them. */
#ifndef QUORATE_REPORTS_EXCLUDED_H
#define QUORATE_REPORTS_EXCLUDED_H

#include "coordinator/reports/ledger_reading.h"

/* Whether the reason of E must stay out of a report for the customer ORGANIZATION, even if the
 * provider prints it. */
bool excluded_is_internal(const struct excluded_period *e, const char *organization);
/*
 * Adds the exclusions that cover downtime of W's current tenure to the monitor's list in
 * BY_MONITOR, whose keys are ids. They must not have been applied to LEDGER yet. SEAL may be NULL,
 * and SCOPE is that of the caller.
 */
void excluded_note(json_t *by_monitor, struct registry *r, const struct ledger_reading *ledger,
	const struct tenure_walk *w, const struct sealed_month *seal, const char *scope);
/* Whether all the time from FROM_S to TO_S is excluded for MONITOR. */
bool excluded_is_whole(
	struct registry *r, const struct registered *monitor, int64_t from_s, int64_t to_s);
/* How many seconds from FROM_S to TO_S such a LIST (may be NULL) covers. */
int64_t excluded_seconds(const json_t *list, int64_t from_s, int64_t to_s);
/* A new list of the reasons for these seconds that the report may show. */
json_t *excluded_reasons(const json_t *list, int64_t from_s, int64_t to_s);

#endif
