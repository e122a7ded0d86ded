// SPDX-License-Identifier: MIT
/* The requests of the page, from the events of the DevTools protocol: which are in flight, which have failed,
 * and what became of the page's own document. Chromium's own requests have no such events. */
#ifndef QUORATE_PROBE_BROWSER_REQUESTS_H
#define QUORATE_PROBE_BROWSER_REQUESTS_H

#include "proto/browser/message.h"

struct requests {
	const char *frame; /* the id of the main frame, borrowed */
	json_t *in_flight; /* by id */
	int64_t events;    /* grows with any activity */
	struct browser_request
		document; /* the last one of the main frame that had a response or an error */
	struct browser_request failures[FAILED_REQUESTS_MAX];
	int weights
		[FAILED_REQUESTS_MAX]; /* of the failures, which are sorted by it and then by time */
	size_t n_failures;
};

void requests_init(struct requests *r, const char *frame);
void requests_clear(struct requests *r);
/* EVENT has the members "method" and "params". */
void requests_note(struct requests *r, const json_t *event);
/* Streams (WebSocket, EventSource) never end, and count only WITH_STREAMS. */
size_t requests_in_flight(const struct requests *r, bool with_streams);
/* The URL that the main frame is navigating to, borrowed; NULL: it waits for no response. */
const char *requests_next_document(const struct requests *r);
/* Adds the requests that still wait for a response to the failures. */
void requests_give_up(struct requests *r);
/* Returns URL as an outcome may have it. The caller frees it. */
char *requests_shown_url(const char *url);

#endif
