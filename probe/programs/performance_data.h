// SPDX-License-Identifier: MIT
/*
 * Parses the output of a plugin, as the Monitoring Plugins guidelines define it: the first line
 * is a message, with performance data after a |. Later lines are details, and after another |
 * more performance data.
 */
#ifndef QUORATE_PROBE_PERFORMANCE_DATA_H
#define QUORATE_PROBE_PERFORMANCE_DATA_H

#include "quorate/limits.h"
#include "quorate/result.h"

/* Adds the values in the N bytes of OUTPUT to MEASURES (of struct measure), MEASURES_MAX at most.
 * Invalid items are skipped. */
void performance_data_read(const char *output, size_t n, struct list *measures);
/* The first line of OUTPUT that is not blank, without values and without blanks around it. The
 * caller frees the text, which may be "". */
char *performance_data_text(const char *output, size_t n);

#endif
