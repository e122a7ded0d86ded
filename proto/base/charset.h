// SPDX-License-Identifier: MIT
/*
 * The character sets that quorate reads, under the names that browsers know (WHATWG, Encoding).
 * Nothing here guesses a set from the text. packaging/static/charsets.py reads the table, to give
 * the static programs the same sets.
 */
#ifndef QUORATE_BASE_CHARSET_H
#define QUORATE_BASE_CHARSET_H

#include <stddef.h>

#define CHARSET_COUNT  35
#define CHARSET_GROWTH 3 /* a byte of any set becomes at most so many bytes of UTF-8 */

/* The size of a character, which determines how much of an invalid sequence is skipped. */
enum charset_unit {
	UNIT_BYTE,
	UNIT_ONE_OR_TWO, /* the first of two bytes has its highest bit set */
	UNIT_TWO,
	UNIT_ESCAPED /* ISO-2022-JP: two bytes after an escape sequence, until the next one */
};

struct charset {
	const char *name;  /* name for messages */
	const char *iconv; /* name for iconv; as in browsers, it may be a larger set */
	enum charset_unit unit;
	/* A text with this many valid non-ASCII UTF-8 characters, and no invalid one, is treated
	 * as UTF-8. 0: never. */
	int utf8_threshold;
	const char *labels; /* other names, with letters and digits only (Unicode TS #22, 1.4) */
};

extern const struct charset charsets[]; /* CHARSET_COUNT sets, without UTF-8 */
extern const struct charset charset_utf8;

/* The set whose name is in the N bytes at TEXT; NULL: it is unknown. */
const struct charset *charset_find(const char *text, size_t n);
/* The set that a byte order mark at the start of the N bytes at HEAD declares, or NULL. Sets
 * *MARK_BYTES, unless that is NULL, to the size of the mark, or to 0. */
const struct charset *charset_by_mark(const char *head, size_t n, size_t *mark_bytes);
/*
 * Converts the N bytes at BYTES to UTF-8, up to the first invalid character. *OUT ends with a NUL,
 * and the caller frees it in any case. Returns 0; EILSEQ if a character is invalid or incomplete;
 * or ENOTSUP if this program cannot convert from SET.
 */
int charset_convert(
	const struct charset *set, const char *bytes, size_t n, char **out, size_t *out_bytes);

#endif
