// SPDX-License-Identifier: MIT
/*
 * JSON writes a character beyond U+FFFF as two escapes, the halves of a surrogate pair. YAML has a
 * single escape for it, \U0001f600, and libyaml rejects halves. Escapes have a meaning only in
 * double quotes, and only libyaml knows which text is in double quotes. So each pair is replaced by
 * YAML's escape, wherever it is. Two of the characters that Unicode reserves for internal use fill
 * the remaining space, so that all positions stay the same. They also store which hexadecimal
 * digits were capitals. With that, a text without double quotes gets its original pair back.
 */
#include "proto/base/mem.h"
#include "proto/schema/yaml_internal.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define PAIR_BYTES   12 /* \ud83d\ude00 */
#define ESCAPE_BYTES 10 /* \U0001f600 */
#define MARK_BYTES   3  /* U+FDD0 … U+FDDF: ef b7 90 … 9f */
#define HIDDEN_BYTES (ESCAPE_BYTES + 2 * MARK_BYTES)

/* The number in the escape "\uXXXX" at TEXT; -1: there is none. */
static long escape_value(const char *text, const char *end)
{
	char digits[5] = "";

	if (end - text < 6 || text[0] != '\\' || text[1] != 'u')
		return -1;
	memcpy(digits, text + 2, 4);
	return strspn(digits, "0123456789abcdefABCDEF") == 4 ? strtol(digits, NULL, 16) : -1;
}

/* The character of the surrogate pair at TEXT; 0: there is none. */
static unsigned pair_value(const char *text, const char *end)
{
	long high = escape_value(text, end), low;

	if (high < 0xd800 || high > 0xdbff)
		return 0;
	low = escape_value(text + 6, end);
	if (low < 0xdc00 || low > 0xdfff)
		return 0;
	return 0x10000 + ((unsigned)(high - 0xd800) << 10) + (unsigned)(low - 0xdc00);
}

static unsigned capitals(const char *digits)
{
	unsigned bits = 0;

	for (int i = 0; i < 4; i++)
		bits |= isupper((unsigned char)digits[i]) ? 1u << i : 0;
	return bits;
}

char *yaml_hide_pairs(const char *text, size_t size_bytes, size_t *out_bytes)
{
	const char *end = text + size_bytes, *from = text;
	char *out = NULL, *to = NULL;
	unsigned c;

	for (const char *at = text; (at = memchr(at, '\\', (size_t)(end - at))) != NULL;) {
		if ((c = pair_value(at, end)) == 0) {
			/* Skips an escaped backslash: "\\ud83d" is a backslash and letters. */
			at += end - at > 1 ? 2 : 1;
			continue;
		}
		if (out == NULL)
			to = out = mem_alloc(size_bytes / PAIR_BYTES * HIDDEN_BYTES + PAIR_BYTES);
		to = mempcpy(to, from, (size_t)(at - from));
		to += snprintf(to, HIDDEN_BYTES + 1, "\\U%08x\xef\xb7%c\xef\xb7%c", c,
			(int)(0x90 + capitals(at + 2)), (int)(0x90 + capitals(at + 8)));
		at += PAIR_BYTES;
		from = at;
	}
	if (out == NULL)
		return NULL;
	to = mempcpy(to, from, (size_t)(end - from));
	*out_bytes = (size_t)(to - out);
	return out;
}

static bool is_mark(const char *text)
{
	return memcmp(text, "\xef\xb7", 2) == 0 && ((unsigned char)text[2] & 0xf0) == 0x90;
}

static char *put_half(char *to, unsigned value, char mark)
{
	char digits[9]; /* enough for any unsigned number */

	snprintf(digits, sizeof(digits), "%04x", value & 0xffff);
	for (int i = 0; i < 4; i++)
		if ((mark >> i & 1) != 0)
			digits[i] = (char)toupper((unsigned char)digits[i]);
	return mempcpy(mempcpy(to, "\\u", 2), digits, 4);
}

/* Replaces the YAML escape that ends at TO by the original pair, which is longer, but shorter than
 * escape and marks together. Returns the end of the pair. */
static char *restore_pair(char *to, const char *marks)
{
	char digits[9] = "", first = marks[2], second = marks[5];
	unsigned c;

	memcpy(digits, to - 8, 8);
	c = (unsigned)strtoul(digits, NULL, 16) - 0x10000;
	to = put_half(to - ESCAPE_BYTES, 0xd800 + (c >> 10), first);
	return put_half(to, 0xdc00 + (c & 0x3ff), second);
}

size_t yaml_show_pairs(char *text, size_t size_bytes, bool quoted)
{
	size_t before = quoted ? 4 : ESCAPE_BYTES; /* length of the character, or of its escape */
	const char *from = text, *end = text + size_bytes;
	char *to = text;

	while (from < end) {
		bool hidden = end - from >= 2 * MARK_BYTES && is_mark(from) &&
			      is_mark(from + MARK_BYTES) && (size_t)(to - text) >= before &&
			      (quoted || memcmp(to - before, "\\U00", 4) == 0);

		if (!hidden) {
			*to++ = *from++;
			continue;
		}
		if (!quoted)
			to = restore_pair(to, from);
		from += 2 * MARK_BYTES;
	}
	*to = '\0';
	return (size_t)(to - text);
}
