// SPDX-License-Identifier: MIT
/*
 * Gives an alert the regions that see its outage, and what changed when their checks began to fail
 * (explain/changes.h). It only reads the watch: no decision depends on it, it causes no event, and
 * it reads nothing from the store. All is lost at a restart, except for the changes that an alert
 * has stored, and that new results still show.
 */
#ifndef QUORATE_VERDICTS_DIAGNOSIS_H
#define QUORATE_VERDICTS_DIAGNOSIS_H

#include "coordinator/core/quorum.h"
#include "coordinator/explain/steadiness.h"
#include "quorate/alert_kind.h"

#include <jansson.h>

/* The part of a voter's evidence that this file keeps. All zero before its first result. */
struct diagnosis {
	struct steadiness steadiness;
	uint8_t level;           /* how bad its newest result is; see diagnosis.c */
	uint8_t revision;        /* the lowest bits of the monitor's revision in that result */
	bool has_worked;         /* since the coordinator's start, or since it got its seat */
	struct finding *finding; /* NULL: nothing changed when it began to fail, or it works */
};

struct watched_monitor;

/* Call this before R, which has become VOTE, replaces the newest result of the voter I. */
void diagnosis_add_result(
	struct watched_monitor *wd, int i, const struct result *r, const struct vote *vote);
void diagnosis_clear(struct watched_monitor *wd, struct diagnosis *d);
/* Whether the voter I has a successful check that began after the outage did. */
bool diagnosis_voter_works(const struct watched_monitor *wd, int i);
/*
 * The members "regions" and "changes" for the open alert of KIND, as new references. An empty value
 * removes the member, and NULL keeps it as it is.
 */
json_t *diagnosis_regions(const struct watched_monitor *wd, enum alert_kind kind);
json_t *diagnosis_changes(const struct watched_monitor *wd, enum alert_kind kind);
/* Adds both members of the open alerts to OUT, the explanation of the monitor. */
void diagnosis_explain(const struct watched_monitor *wd, json_t *out);

#endif
