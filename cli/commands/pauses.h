// SPDX-License-Identifier: MIT
/* The pauses of a monitor in an API response. Results are borrowed from MONITOR. */
#ifndef QUORATE_CLI_PAUSES_H
#define QUORATE_CLI_PAUSES_H

#include <jansson.h>

/* The pauses one by one, newest first; then NULL. */
const json_t *pauses_get(const json_t *monitor, size_t i);
/* The one that ends last, and of several such the newest; NULL: there is none. */
const json_t *pauses_longest(const json_t *monitor);
/* When the last of them ends; NULL: there is none, or one lasts until the monitor is resumed. */
const char *pauses_end(const json_t *monitor);

#endif
