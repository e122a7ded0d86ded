// SPDX-License-Identifier: MIT
/*
 * The headers Origin and Referer, which frameworks such as Django require as a defence against
 * forged requests.
 *
 * They only ever name the origin that the request goes to, so no other site learns a URL, and no
 * request is subject to CORS. Calls of an API stay without them, since some servers treat a request
 * that has them as one of a browser.
 */
#ifndef QUORATE_PROBE_JOURNEY_PAGES_H
#define QUORATE_PROBE_JOURNEY_PAGES_H

#include "probe/checks/journey_request.h"

/* The URLs of the pages that a journey has loaded. Embedded in the state of a check, and zeroed
 * before its use. */
struct journey_pages {
	char *url[JOURNEY_STEPS_MAX];
	size_t n;
};

/* Notes the response that has ended STEP, if it is a page: it is HTML, or the step reads a cookie
 * as a script does. */
void journey_pages_add(struct journey_pages *pages, const struct http_chain *chain,
	const struct journey_step *step);
/* Adds the headers to a REQUEST that sends a form, or that sends anything else after a page of its
 * origin. */
void journey_pages_refer(const struct journey_pages *pages, const struct journey_step *step,
	struct journey_request *request);
void journey_pages_clear(struct journey_pages *pages);

#endif
