// SPDX-License-Identifier: MIT
#ifndef QUORATE_API_REHEARSAL_H
#define QUORATE_API_REHEARSAL_H

#include "coordinator/api/api.h"

/* Answers R with the alerts that the monitor of PLAN, which is taken, would have raised instead of
 * the one with the id STORED, by the results that are stored of that. */
void rehearsal_answer(struct api_request *r, struct plan *take, const struct id *stored);

#endif
