// SPDX-License-Identifier: MIT
/* Compares the last response of an http check with what its monitor expects. */
#ifndef QUORATE_PROBE_HTTP_JUDGE_H
#define QUORATE_PROBE_HTTP_JUDGE_H

#include "probe/http/http_chain.h"

/* Returns OK, or the first thing that is not as expected, with a DETAIL. The number in the body is
 * written to the result and compared with its thresholds. */
enum reason http_judge(struct http_chain *chain, char detail[RESULT_DETAIL_MAX_BYTES]);

#endif
