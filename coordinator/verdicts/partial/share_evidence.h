// SPDX-License-Identifier: MIT
/*
 * Describes the error and the regions for a `failures` alert, which reports that a share of the
 * checks fails (core/partial/failure_share.h, core/partial/partial.h). The newest results cannot
 * provide this, since most of them succeed.
 */
#ifndef QUORATE_VERDICTS_SHARE_EVIDENCE_H
#define QUORATE_VERDICTS_SHARE_EVIDENCE_H

#include "coordinator/verdicts/internal.h"

/* Records the HTTP status of a failed result R. Call after watch_take() of its VOTE. */
void share_evidence_record_status(
	struct watched_monitor *wd, const struct vote *vote, const struct result *r);
/* Appends ": HTTP status 502; seen from REGION, …" to TEXT. */
void share_evidence_append(const struct watched_monitor *wd, char *text, size_t text_size);
/* Writes the reason of a partial outage to TEXT. Requires partial_has_measured_share(). */
void share_evidence_format_partial_outage(
	const struct watched_monitor *wd, char *text, size_t text_size);

#endif
