// SPDX-License-Identifier: MIT
/*
 * Connects the tracking of expiring certificates (core/thresholds/sightings.h) to results, to the
 * certificate alert, and to the probes' extra checks.
 */
#ifndef QUORATE_VERDICTS_CERTIFICATES_H
#define QUORATE_VERDICTS_CERTIFICATES_H

#include "coordinator/verdicts/internal.h"

/* The fingerprint of the certificate in R, or 0 if R has none. */
uint32_t certificates_fingerprint(const struct result *r);
/*
 * Returns the alert's field "certificate" as a new reference. NULL: no current result has the
 * certificate, so the field stays unchanged.
 */
json_t *certificates_describe(const struct watched_monitor *wd);
/* If only one probe has seen the certificate, appends its region to TEXT, the alert's reason. */
void certificates_append_sole_region(
	const struct watched_monitor *wd, char *text, size_t text_size);
/*
 * Orders the certificate checks that the watch requests, and stores changes in the alert. Call
 * after each evaluation.
 */
void certificates_update(struct watched_monitor *wd);
void certificates_restore(struct watched_monitor *wd, const struct alert *alert);

#endif
