// SPDX-License-Identifier: MIT
/* Finds the alert through which the present votes on a monitor will wake people, and when it opens or changes. Changes nothing. */
#ifndef QUORATE_VERDICTS_PROSPECT_H
#define QUORATE_VERDICTS_PROSPECT_H

#include "coordinator/alerts/prospect.h"

struct verdicts;

/* Like alerts_prospect(), for that alert. */
enum waking_status verdicts_prospect(struct verdicts *v, const struct monitor *m, json_t *out);

#endif
