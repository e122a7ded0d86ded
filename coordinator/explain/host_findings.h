// SPDX-License-Identifier: MIT
/*
 * Reads the findings about the hosts of a monitor with request.other_hosts. SEEN is a result, a
 * vote, or the member "observed" of an alert, and may be NULL. All but the last return
 * borrowed values.
 */
#ifndef QUORATE_EXPLAIN_HOST_FINDINGS_H
#define QUORATE_EXPLAIN_HOST_FINDINGS_H

#include "quorate/verdict.h"

#include <jansson.h>

/* The array with a finding for each host. NULL: the monitor has one host. */
json_t *host_findings(const json_t *seen);
/* The host of FINDING; with `addresses: all`, its address. */
const char *host_name_of(const json_t *finding);
enum verdict host_verdict(const json_t *finding);
/* The finding of the first host that fails, whose evidence a failed result has; NULL: none. */
const json_t *host_first_failed(const json_t *seen);
/* The finding of the host that was contacted at ADDRESS, with or without a port; NULL: none. */
const json_t *host_at_address(const json_t *seen, const char *address);
/* The hosts or addresses that most counted VOTES find down, as a new array; NULL: none. */
json_t *host_findings_of_failed(const json_t *votes);

#endif
