// SPDX-License-Identifier: MIT
/*
 * The label of a monitor: the single word that is displayed for its condition. It refines the state
 * by the cause, and is decided only here, so that no two pages disagree.
 */
#ifndef QUORATE_CORE_LABEL_H
#define QUORATE_CORE_LABEL_H

#include "quorate/alert_kind.h"
#include "quorate/check_kind.h"
#include "quorate/reason.h"
#include "quorate/verdict.h"

/* The worst comes first. */
enum monitor_label {
	LABEL_DOWN,
	LABEL_MISSED, /* a job did not report in time */
	LABEL_FAILED, /* a job has failed, or runs too long */
	LABEL_UNDETERMINED,
	LABEL_FLAPPING,
	LABEL_RECOVERING, /* it responds again, and its down alert is still open */
	LABEL_PARTLY_DOWN,
	LABEL_UNSTABLE,
	LABEL_SLOW,
	LABEL_PACKET_LOSS,
	LABEL_THRESHOLD,
	LABEL_EXPIRING,
	LABEL_DIFFERS,
	LABEL_CHANGED,
	LABEL_FORECAST,
	LABEL_DEGRADED,
	LABEL_PENDING,
	LABEL_MAINTENANCE,
	LABEL_PAUSED,
	LABEL_UP,
	LABEL_COUNT
};
extern const char *const monitor_label_names[]; /* NULL-terminated */

struct label_facts {
	enum check_kind type;
	enum monitor_state state;
	enum reason reason; /* of the newest result of a job; REASON_OK: none is known */
	bool is_partial;    /* the monitor is degraded because of a partial outage */
	/* The kinds of its open alerts. While it is degraded, also those that are about to open. */
	bool has[ALERT_KIND_COUNT];
};

enum monitor_label label_decide(const struct label_facts *f);

#endif
