// SPDX-License-Identifier: MIT
/*
 * Sends log lines to journald as entries with fields, so that `journalctl
 * QUORATE_EVENT=alert.opened QUORATE_MONITOR=…` finds them. The first word of a line becomes
 * QUORATE_EVENT, and each key=value becomes QUORATE_KEY.
 */
#ifndef QUORATE_BASE_JOURNAL_H
#define QUORATE_BASE_JOURNAL_H

#include <stddef.h>

/* If standard error is a stream of journald ($JOURNAL_STREAM), sends all further log lines by
 * journald's own protocol and returns true. Otherwise does nothing. */
bool journal_attach(void);

#define JOURNAL_FIELDS_MAX 24
/* Splits a logfmt line into texts "NAME=value", which the caller frees. Returns their number, at
 * most JOURNAL_FIELDS_MAX. The line itself, which is the field MESSAGE, is not among them; words
 * that are not key=value are found only there. */
size_t journal_fields(const char *line, char *out[JOURNAL_FIELDS_MAX]);

#endif
