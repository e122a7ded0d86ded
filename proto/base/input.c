// SPDX-License-Identifier: MIT
#include "proto/base/input.h"

#include "proto/base/charset.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

char *input_decode(const char *bytes, size_t size_bytes, size_t *out_bytes, const char **why)
{
	size_t mark_bytes;
	const struct charset *set = charset_by_mark(bytes, size_bytes, &mark_bytes);
	char *out;

	/* This only chooses the message: a text with a zero byte is invalid anyway. */
	*why = "has a zero byte, as UTF-16 without a byte order mark has; save it as UTF-8";
	if (set == NULL && size_bytes >= 2 && (bytes[0] == '\0') != (bytes[1] == '\0'))
		return NULL;
	bytes += mark_bytes;
	size_bytes -= mark_bytes;
	if (set == NULL || set == &charset_utf8) {
		*out_bytes = size_bytes;
		return memcpy(mem_alloc(size_bytes + 1), bytes, size_bytes);
	}
	if (charset_convert(set, bytes, size_bytes, &out, out_bytes) == 0)
		return out;
	*why = "damaged UTF-16 text; save it as UTF-8";
	explicit_bzero(out, *out_bytes);
	free(out);
	return NULL;
}

ssize_t input_decode_secret(char *text, size_t size_bytes, size_t room, const char **why)
{
	size_t n;
	char *decoded = input_decode(text, size_bytes, &n, why);

	explicit_bzero(text, room);
	if (decoded == NULL)
		return -1;
	if (n > 0 && decoded[n - 1] == '\n')
		n -= n > 1 && decoded[n - 2] == '\r' ? 2 : 1;
	*why = "too long";
	if (n < room)
		memcpy(text, decoded, n);
	explicit_bzero(decoded, n);
	free(decoded);
	return n < room ? (ssize_t)n : -1;
}

void input_position(const char *text, size_t offset, int *line, int *column)
{
	*line = *column = 1;
	for (size_t i = 0; i < offset; i++) {
		if (text[i] == '\n') {
			(*line)++;
			*column = 1;
		} else if (((unsigned char)text[i] & 0xc0) != 0x80) {
			(*column)++;
		}
	}
}
