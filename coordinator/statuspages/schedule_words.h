// SPDX-License-Identifier: MIT
/* The schedule of a recurring maintenance as visitors read it. */
#ifndef QUORATE_STATUSPAGES_SCHEDULE_WORDS_H
#define QUORATE_STATUSPAGES_SCHEDULE_WORDS_H

#include "coordinator/registry/maintenance.h"

/* Such as "every Monday at 02:00 (Asia/Tokyo)". The caller frees it. */
char *schedule_words(const struct maintenance *mt, bool japanese);

#endif
