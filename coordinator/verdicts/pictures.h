// SPDX-License-Identifier: MIT
/* The rest of pictures.c is declared in internal.h and verdicts.h. */
#ifndef QUORATE_VERDICTS_PICTURES_H
#define QUORATE_VERDICTS_PICTURES_H

#include "coordinator/verdicts/internal.h"

/* After a start: asks for the screenshot that the open ALERT, of KIND and about WD, should have but lacks. */
void pictures_restore(struct watched_monitor *wd, enum alert_kind kind, const json_t *alert);

#endif
