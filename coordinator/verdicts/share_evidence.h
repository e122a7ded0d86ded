// SPDX-License-Identifier: MIT
/* With what and where a share of the checks fails (core/failure_share.h). The newest results cannot say it, since most of them succeed. */
#ifndef QUORATE_VERDICTS_SHARE_EVIDENCE_H
#define QUORATE_VERDICTS_SHARE_EVIDENCE_H

#include "coordinator/verdicts/internal.h"

/* Follows watch_take() of VOTE, which was made from R. */
void share_evidence_take(
	struct watched_monitor *wd, const struct vote *vote, const struct result *r);
/* Appends ": HTTP status 502; seen from REGION, …" to TEXT. */
void share_evidence_append(const struct watched_monitor *wd, char *text, size_t room);
/* Writes the reason of a partial outage to TEXT. Requires partial_has_figures(). */
void share_evidence_partial(const struct watched_monitor *wd, char *text, size_t room);

#endif
