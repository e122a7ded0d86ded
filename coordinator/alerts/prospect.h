// SPDX-License-Identifier: MIT
/* Asks the planner whom an outage will wake if the votes stay as they are, also before its alert opens. Changes nothing. */
#ifndef QUORATE_ALERTS_PROSPECT_H
#define QUORATE_ALERTS_PROSPECT_H

#include "coordinator/explain/waking_words.h"
#include "quorate/monitor.h"

struct alerts;

/* The alert that reports an outage, or is going to. */
struct prospect {
	enum alert_kind kind;
	int64_t wall_ms; /* when it opens or changes for this outage; 0: it has, and the rest is not used */
	int64_t worse_wall_ms; /* see struct alert_facts */
	const char *reason_code;
	bool blocked, is_relapse;
};

/* Appends the recipients that were or will be woken to the array OUT, as alerts_recipients() has them. Returns WAKING_PLANNED, or why
 * the planner was not asked. */
enum waking_status alerts_prospect(
	struct alerts *a, const struct monitor *m, const struct prospect *p, json_t *out);

#endif
