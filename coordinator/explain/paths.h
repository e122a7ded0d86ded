// SPDX-License-Identifier: MIT
/*
 * Two paths to the same target, one from a probe that says down and one from a probe that does not: where they part is where
 * a fault on the way has to be looked for. Pure.
 */
#ifndef QUORATE_PATHS_H
#define QUORATE_PATHS_H

#include <jansson.h>

extern const char *const path_finding_names[]; /* reached common apart silent unclear */

/*
 * FAILING and PASSING are {"probe", "region", "address", "reached", "hops": [{"address", "rtt_us"}], "error"}; one of them may
 * be NULL: its probe did not answer. Returns {"failing", "passing", "finding", "last_common", "words"}, a new reference:
 *
 *   reached    pings of the failing probe reach the target; a router may still drop the checks
 *   common     last_common is the last router on both paths
 *   apart      the paths have no router in common
 *   silent     no router answers the failing probe
 *   unclear    both paths end behind the same router, or one of them is missing or could not be traced
 */
json_t *paths_compare(json_t *failing, json_t *passing);
/*
 * Versions up to 0.8.0 stored a false conclusion with the finding "reached". Returns PATHS without
 * it, as a new reference. NULL: PATHS, which may be NULL, needs no correction.
 */
json_t *paths_correct(const json_t *paths);

#endif
