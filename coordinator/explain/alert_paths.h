// SPDX-License-Identifier: MIT
/*
 * Relates the traces of an alert (paths.h) to its error. A router limits its ICMP errors, and may
 * have spent them on the checks. The trace then ends before the router that the error names. Pure.
 */
#ifndef QUORATE_EXPLAIN_ALERT_PATHS_H
#define QUORATE_EXPLAIN_ALERT_PATHS_H

#include "proto/alert.h"

/*
 * The member "paths" of ALERT, as a new reference; NULL: it has none. If the reason or a vote names
 * a router, the member "reported" records it, and the words do not contradict it.
 */
json_t *alert_paths_load(const struct alert *alert);

#endif
