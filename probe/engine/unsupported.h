// SPDX-License-Identifier: MIT
/*
 * Monitors that a newer coordinator sent, with settings that this probe does not know. Checking
 * only the known part could report "up" for something that was not checked. So such a monitor is
 * scheduled, and each result says what is not known (internal.unsupported, which is never a vote).
 */
#ifndef QUORATE_PROBE_UNSUPPORTED_H
#define QUORATE_PROBE_UNSUPPORTED_H

#include "proto/schema/schema.h"
#include "quorate/monitor.h"

/* Reads identity and schedule of IN into OUT, whose target is a placeholder. Returns 0, or -1 when
 * not even these can be read. OUT has to be cleared in both cases. */
MUST_CHECK int unsupported_read(const json_t *in, struct monitor *out);
/* The first of PROBLEMS (there must be one) as a message. The caller frees it. */
char *unsupported_words(const struct problems *problems);

#endif
