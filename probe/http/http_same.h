// SPDX-License-Identifier: MIT
#ifndef QUORATE_PROBE_HTTP_SAME_H
#define QUORATE_PROBE_HTTP_SAME_H

#include "probe/http/http_hop.h"

/* Records the value of the monitor's expect.same from the response of HOP, which has passed all
 * other expectations. */
void http_same_record(struct check *check, const struct http_hop *hop);

#endif
