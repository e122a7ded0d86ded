// SPDX-License-Identifier: MIT
/*
 * Log lines on standard error, in logfmt: ts=, level=, msg= and the given text. Unless standard
 * error is a terminal, a line begins with a level such as "<3>", which journald understands. With
 * JOURNAL_STREAM there is no ts=, because journald adds the time. Never log a secret. A change of
 * state is logged once, by the function that makes it. At the level info a steady state logs
 * nothing.
 */
#ifndef QUORATE_BASE_LOG_H
#define QUORATE_BASE_LOG_H

#include "quorate/attr.h"

#include <stdint.h>

enum log_level { LOG_LEVEL_ERROR, LOG_LEVEL_WARNING, LOG_LEVEL_INFO, LOG_LEVEL_DEBUG };

void log_set_level(enum log_level level);
/* Receives lines instead of standard error. PRIORITY is as in syslog(3), and LINE has neither level
 * nor time. If it returns false, the line goes to standard error. */
typedef bool (*log_sink_fn)(int priority, const char *line);
void log_set_sink(log_sink_fn sink);

/* FORMAT is logfmt, for example: log_info("probe.lost name=%s silent_ms=%" PRId64, …). Texts from
 * outside need log_quote(). */
void log_error(const char *format, ...) PRINTF_LIKE(1, 2);
void log_warning(const char *format, ...) PRINTF_LIKE(1, 2);
void log_info(const char *format, ...) PRINTF_LIKE(1, 2);
void log_debug(const char *format, ...) PRINTF_LIKE(1, 2);
/* Like log_error(), and adds ` errno="..."`. */
void log_errno(const char *format, ...) PRINTF_LIKE(1, 2);
/* Logs at the level error and exits with status 1. Only for the start of a program. */
NORETURN void log_fatal(const char *format, ...) PRINTF_LIKE(1, 2);

/* Returns TEXT (NULL: "") in double quotes, with control characters and quotes escaped, and cut at
 * 200 bytes. Eight static buffers rotate, so one log call may use up to eight results. Main
 * thread only. */
const char *log_quote(const char *text);

/* Limits a message to one line in WINDOW_MS for each KEY, a string literal. Returns how many were
 * suppressed since the last one, or -1 when this one is to be suppressed, too. */
int log_ratelimit(const char *key, int64_t window_ms);

#endif
