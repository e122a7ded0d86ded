// SPDX-License-Identifier: MIT
/* Acknowledges any number of alerts, and optionally their causes (causes.h), while the loop goes on. */
#ifndef QUORATE_ALERTS_ACKNOWLEDGE_H
#define QUORATE_ALERTS_ACKNOWLEDGE_H

#include "coordinator/alerts/alerts.h"

/* Alerts that open this long after the acknowledgement of their cause are still covered. */
#define CAUSE_COVER_MS INT64_C(180000)

struct acknowledge_result {
	size_t n;     /* alerts that were not acknowledged before */
	bool covered; /* a cause was acknowledged */
};

/* The caller has checked that the person may act on the organizations of the named and the selected alerts. */
struct acknowledge_request {
	json_t *alerts; /* an array of ids or cases, which is kept; those that are not open are skipped. NULL: none */
	/* Whether a further open alert is meant. NULL: none is. */
	bool (*selects)(void *arg, const struct alert *alert);
	bool causes;
	/* Of the open alerts with these causes, only those that wake the recipients of the named ones. In any case, a later alert
	 * is covered only if it wakes nobody but the recipients of those that are acknowledged now. */
	bool only_own;
	/* The channel whose person passes the alerts on to their next step instead (alerts_pass_on()); NULL: none. */
	const char *passed_on_by;
	const char *by;
	bool by_customer;    /* see provider.h */
	const char *comment; /* for the named and the selected alerts; NULL: none */
	/* Called often while the work lasts; may be NULL. */
	void (*progress)(void *arg);
	/* Called once from the loop, when everything is in effect. The commits may still be under way. */
	void (*done)(void *arg, const struct acknowledge_result *result);
	void *arg;
};

struct acknowledgement;
/* The result is valid until DONE is called. */
struct acknowledgement *acknowledge_start(
	struct alerts *a, struct loop *loop, const struct acknowledge_request *request);
/* The work goes on, but no function of the request is called any more. JOB may be NULL. */
void acknowledge_detach(struct acknowledgement *job);
/* Ends all work without callbacks. */
void acknowledge_end(struct alerts *a);

#endif
