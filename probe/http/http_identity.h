// SPDX-License-Identifier: MIT
/*
 * The headers of a failed response that say which server sent it, and which request it was. The
 * list is fixed, so it never includes cookies or credentials.
 */
#ifndef QUORATE_PROBE_HTTP_IDENTITY_H
#define QUORATE_PROBE_HTTP_IDENTITY_H

#include "probe/http/http_hop.h"

/* Sets the member `response_headers` of RESULT from the response of HOP, if that has one. */
void http_identity_write(const struct http_hop *hop, struct result *result);

#endif
