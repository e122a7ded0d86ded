// SPDX-License-Identifier: MIT
/* The request of a journey's step, with all saved values filled in. */
#ifndef QUORATE_PROBE_JOURNEY_REQUEST_H
#define QUORATE_PROBE_JOURNEY_REQUEST_H

#include "probe/checks/journey_values.h"
#include "probe/http/http_chain.h"

/* Embedded in the state of a check, and zeroed before its use. */
struct journey_request {
	char *url, *body;
	struct pairs headers;
	bool url_from_response; /* the URL begins with a value saved from a response */
	bool body_is_secret;    /* it has credentials, which are for one host only */
};

/* TARGET is the normalized URL of the monitor M. Returns OK, or why no request is possible, with a
 * DETAIL. */
enum reason journey_request_make(struct journey_request *request, const struct monitor *m,
	const struct journey_step *step, const char *target, const struct http_hsts *hsts,
	const struct journey_values *values, char detail[RESULT_DETAIL_MAX_BYTES]);
bool journey_request_has(const struct journey_request *request, const char *header);
/* Adds a header with the value TAKE, of which it takes ownership, unless the request has one of
 * this NAME. */
void journey_request_default(struct journey_request *request, const char *name, char *take);
void journey_request_clear(struct journey_request *request);

#endif
