// SPDX-License-Identifier: MIT
/* The rest of pictures.c is declared in internal.h and verdicts.h. */
#ifndef QUORATE_VERDICTS_PICTURES_H
#define QUORATE_VERDICTS_PICTURES_H

#include "coordinator/verdicts/internal.h"

/* After a start: asks for the screenshot that the open ALERT, about WD and with VOTES, should have but lacks. */
void pictures_restore(struct watched_monitor *wd, const struct alert *alert, json_t *votes);

#endif
