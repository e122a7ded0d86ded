// SPDX-License-Identifier: MIT
/*
 * Predicts whom an outage will page if the votes stay as they are, even before its alert opens.
 * This is a dry run of the planner, for `quorate explain`.
 */
#ifndef QUORATE_ALERTS_PROSPECT_H
#define QUORATE_ALERTS_PROSPECT_H

#include "coordinator/explain/waking_words.h"
#include "quorate/monitor.h"

struct alerts;

/* The alert that reports an outage, or is going to. */
struct prospect {
	enum alert_kind kind;
	/*
	 * When the alert will open or change for this outage. 0: it already has, and the fields
	 * below are unused.
	 */
	int64_t wall_ms;
	int64_t worse_wall_ms; /* see struct alert_facts */
	const char *reason_code;
	bool blocked, is_relapse;
};

/*
 * Appends the recipients that were or will be paged to the array OUT, in the format of
 * alerts_recipients(), with "queued" while a page is in the outbox. Returns WAKING_PLANNED, or the
 * reason why nobody will be paged.
 */
enum waking_status alerts_predict_pages(
	struct alerts *a, const struct monitor *m, const struct prospect *p, json_t *out);

#endif
