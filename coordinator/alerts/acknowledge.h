// SPDX-License-Identifier: MIT
/*
 * Acknowledges any number of alerts, and optionally their causes (causes.h). The work runs in small
 * steps, so that it does not block the event loop.
 */
#ifndef QUORATE_ALERTS_ACKNOWLEDGE_H
#define QUORATE_ALERTS_ACKNOWLEDGE_H

#include "coordinator/alerts/alerts.h"

/*
 * Alerts that open within this time after their cause was acknowledged are acknowledged too. The
 * alerts of a failed server open over a whole check interval; this is three default intervals.
 */
#define CAUSE_COVER_MS INT64_C(180000)

struct acknowledge_result {
	size_t n;     /* the number of alerts newly acknowledged, or escalated */
	bool covered; /* later alerts of a cause will be acknowledged too */
};

/*
 * The caller has checked that the person may act on the organizations of the named and the selected
 * alerts.
 */
struct acknowledge_request {
	/*
	 * An array of ids or cases, or NULL. The job keeps a reference. Alerts that are not open
	 * are skipped.
	 */
	json_t *alerts;
	/* Selects further open alerts; may be NULL. */
	bool (*selects)(void *arg, const struct alert *alert);
	bool causes; /* also acknowledge the causes of these alerts */
	/*
	 * With `causes`: skip an open alert of the same cause if it pages somebody whom the named
	 * alerts do not. Regardless of this flag, an alert that opens later is acknowledged only if
	 * all whom it pages are recipients of the alerts acknowledged now.
	 */
	bool only_own;
	/*
	 * If not NULL, the alerts are not acknowledged, but escalated to their next step on behalf
	 * of this channel (alerts_escalate_now()).
	 */
	const char *passed_on_by;
	const char *by;
	bool by_customer;    /* see provider.h */
	const char *comment; /* for the named and the selected alerts; NULL: none */
	/* Called at each step of the job; may be NULL. */
	void (*progress)(void *arg);
	/*
	 * Called once from the event loop, after all alerts were changed in memory. The commits may
	 * still be pending.
	 */
	void (*done)(void *arg, const struct acknowledge_result *result);
	void *arg;
};

struct acknowledgement;
/* Starts a job. The returned pointer is valid until request->done is called. */
struct acknowledgement *acknowledge_start(
	struct alerts *a, struct loop *loop, const struct acknowledge_request *request);
/* Lets JOB, which may be NULL, continue without calling the callbacks of its request. */
void acknowledge_detach(struct acknowledgement *job);
/* Cancels all jobs without calling their callbacks. */
void acknowledge_cancel_all(struct alerts *a);

#endif
