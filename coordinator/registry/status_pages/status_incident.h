// SPDX-License-Identifier: MIT
/*
 * Recognizes the incidents of a file among the notices of their page, also after the file's author
 * has corrected a time. Pure. status_notices_merge() does the rest of the merge.
 */
#ifndef QUORATE_REGISTRY_STATUS_INCIDENT_H
#define QUORATE_REGISTRY_STATUS_INCIDENT_H

#include "coordinator/registry/status_pages/status_notice.h"

/* Whether OTHER has the id of GIVEN or, if GIVEN has none, begins at the same time. */
bool status_incident_is(const struct status_notice *given, const struct status_notice *other);
/*
 * Gives an incident of PAGE that would be new the id of a notice that the file lacks, if they share
 * the title and the time of an update. If they share only the title and the first text, the
 * incident may be a correction or a recurrence, which is a problem.
 */
void status_incidents_identify(struct status_page *page, struct problems *p);
/* Gives each update of NOTICE the time of the update of GIVEN that has the same number and text. */
void status_incident_correct_times(struct status_notice *notice, const struct status_notice *given,
	int64_t now_wall_ms, const char *path, struct problems *p);

#endif
