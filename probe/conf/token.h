// SPDX-License-Identifier: MIT
/* The probe's token: a secret in a file that only its owner can read. */
#ifndef QUORATE_PROBE_TOKEN_H
#define QUORATE_PROBE_TOKEN_H

#include "quorate/attr.h"

#define TOKEN_MIN_BYTES 16
#define TOKEN_MAX_BYTES 256
#define TOKEN_WHY_SIZE  512

/*
 * Reads the token from the file PATH: one line of 16 to 256 printable characters without spaces.
 * Returns 0 and *OUT, which needs mem_free_secret(); or -1 and WHY, a sentence that names the file and
 * what to do, but never the content.
 */
MUST_CHECK int token_read(const char *path, char **out, char why[TOKEN_WHY_SIZE]);
/* Reads another secret of one line, with at least MIN_BYTES. WHAT is its name for WHY. */
MUST_CHECK int secret_read(
	const char *what, const char *path, size_t min_bytes, char **out, char why[TOKEN_WHY_SIZE]);
/* Reads the value of a monitor's secret: text of SECRET_VALUE_MIN_BYTES to SECRET_VALUE_MAX_BYTES,
 * which may have several lines, without a line break at the end. *OUT needs mem_free_secret(). */
MUST_CHECK int secret_value_read(
	const char *what, const char *path, char **out, char why[TOKEN_WHY_SIZE]);

#endif
