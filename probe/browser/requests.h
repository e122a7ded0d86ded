// SPDX-License-Identifier: MIT
/*
 * The requests of the page, from the events of the DevTools protocol: which are in flight, which
 * have failed, and what became of the page's own document. Chromium's own requests have no such
 * events.
 */
#ifndef QUORATE_PROBE_BROWSER_REQUESTS_H
#define QUORATE_PROBE_BROWSER_REQUESTS_H

#include "proto/browser/message.h"
#include "proto/challenge.h"

struct requests {
	const char *frame; /* the id of the main frame, borrowed */
	json_t *in_flight; /* by id */
	int64_t events;    /* grows with any activity */
	/* The last one of the main frame that had a response or an error. */
	struct browser_request document;
	const struct challenge *challenge; /* the firewall challenge in `document`; may be NULL */
	char *url;                         /* the full URL that the main frame has last requested */
	bool downgraded;  /* the main frame has gone from https to http since requests_open() */
	const char *site; /* the target's URL, borrowed */
	/* grows when a request that requests_own_in_flight() counts begins or ends */
	int64_t own_events;
	struct browser_request failures[FAILED_REQUESTS_MAX];
	/* Of the failures, which are sorted by weight and then by time. */
	int weights[FAILED_REQUESTS_MAX];
	size_t n_failures;
};

void requests_init(struct requests *r, const char *frame, const char *site);
/* Records that the main frame navigates to URL. With a #fragment it may stay on its document, so
 * the other state is then kept. */
void requests_open(struct requests *r, const char *url);
void requests_clear(struct requests *r);
/* EVENT has the members "method" and "params". */
void requests_note(struct requests *r, const json_t *event);
/* WebSockets and event streams never end, and count only WITH_STREAMS. */
size_t requests_in_flight(const struct requests *r, bool with_streams);
/* Counts the requests that can still change what the site shows: documents, scripts, styles and
 * data from the host of the target or of the page, or from a name below one of them. */
size_t requests_own_in_flight(const struct requests *r);
/* The URL that the main frame is navigating to, borrowed; NULL: it waits for no response. */
const char *requests_next_document(const struct requests *r);
/* Adds the requests that still wait for a response to the failures. */
void requests_give_up(struct requests *r);
/* Returns URL without its confidential parts, for an outcome. The caller frees it. */
char *requests_shown_url(const char *url);

#endif
