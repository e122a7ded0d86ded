// SPDX-License-Identifier: MIT
/*
 * Predicts which alert will page if a monitor's votes stay as they are, and when that alert opens
 * or changes. This is for `quorate explain`, and changes no state.
 */
#ifndef QUORATE_VERDICTS_PROSPECT_H
#define QUORATE_VERDICTS_PROSPECT_H

#include "coordinator/alerts/prospect.h"

struct verdicts;

/* Calls alerts_predict_pages() for the predicted alert of M, or returns why there is none. */
enum waking_status verdicts_predict_pages(struct verdicts *v, const struct monitor *m, json_t *out);

#endif
