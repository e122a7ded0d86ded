// SPDX-License-Identifier: MIT
/*
 * What all on-call tools get, whatever their requests look like. Requests with the same key
 * (incident_key.h) are about one incident: it is opened, acknowledged and resolved as the alert is,
 * and a request that comes twice does no harm.
 *
 * An acknowledged incident notifies nobody again, and quorate does not learn of an acknowledgement
 * in the tool. So a new reason to wake people resolves the incident, and then triggers another
 * one. Both have the same key, so no state is needed to find the incident later. An interrupted
 * attempt is repeated whole: it may page twice, but cannot stay silent.
 */
#ifndef QUORATE_NOTIFY_PAGING_H
#define QUORATE_NOTIFY_PAGING_H

#include "coordinator/messages/notification.h"
#include "coordinator/notify/channels/post.h"

enum pager_incidents : int { INCIDENTS_PER_ALERT, INCIDENTS_PER_CAUSE };
extern const char *const paging_incidents_names[]; /* NULL-terminated */

enum page_action { PAGE_TRIGGER, PAGE_ACKNOWLEDGE, PAGE_RESOLVE, PAGE_NONE };
extern const char *const paging_action_names[PAGE_NONE];

/* PAGE_NONE: the message is not for a pager. */
enum page_action paging_action(const struct notification *n);
/* "critical", "warning" or "error". */
const char *paging_severity(enum severity severity);
/* The title of the incident in a request with ACTION; the caller frees it. */
char *paging_title(const struct notification *n, enum page_action action);

struct paging_event {
	const struct notification *notification;
	enum page_action action;
	bool precedes_trigger; /* it is a resolve that only makes way for a new incident */
	const char *id;        /* of this request; the same at each attempt */
};

struct paging_tool {
	struct curl_loop *curl;
	const struct notification_style *style;
	bool lacks_acknowledge;
	/* The request for PAGE, without a timeout. All requests of an attempt have one URL. */
	struct post (*request)(const void *arg, const struct paging_event *page);
	const void *arg;
};

/* Begins an attempt, as start() of a channel type does. TOOL is borrowed during the call. */
struct delivery *paging_start(
	const struct paging_tool *tool, const struct outgoing *m, delivery_fn done, void *arg);
void paging_cancel(struct delivery *d);
bool paging_hears(const void *options, const struct alert_event *message);

/* The members that make a channel type a pager. PagerDuty takes about 120 events a minute. */
#define PAGING_TRAITS                                                                              \
	.hears = paging_hears, .is_pager = true, .reach = REACH_WAKES,                             \
	.rate = {.interval_ms = 500, .burst = 20}, .cancel = paging_cancel

#endif
