// SPDX-License-Identifier: MIT
/*
 * Converts text to UTF-8 without a byte order mark. All text from people (files, secrets, join
 * strings) goes through here before anything else reads it. UTF-16 with a byte order mark is
 * converted. Older character sets are not, because they cannot be told apart. Their bytes stay as
 * they are, and are later refused as invalid UTF-8.
 */
#ifndef QUORATE_BASE_INPUT_H
#define QUORATE_BASE_INPUT_H

#include "quorate/attr.h"

#include <stddef.h>
#include <sys/types.h>

/* The buffer size for a file whose text has at most N bytes in UTF-8: twice as much for UTF-16, a
 * byte order mark, an end of line, and one byte that shows that the file is too long. */
#define INPUT_ROOM(n) (2 * (n) + 2 + 4 + 1)

/*
 * Converts SIZE_BYTES at BYTES. Returns memory that ends with a NUL and that the caller frees; or
 * NULL, and in *WHY a static sentence, when the text is UTF-16 that is damaged or has no mark.
 */
char *input_decode(const char *bytes, size_t size_bytes, size_t *out_bytes, const char **why);

/*
 * Converts a secret in place. TEXT has ROOM bytes and holds SIZE_BYTES as they were read. One end
 * of line at the end is removed. No copy stays in memory. Returns the new size, without the NUL at
 * the end; or -1 and *WHY.
 */
MUST_CHECK ssize_t input_decode_secret(
	char *text, size_t size_bytes, size_t room, const char **why);

/* The line and column, from 1, of the character at byte OFFSET of TEXT. */
void input_position(const char *text, size_t offset, int *line, int *column);

#endif
