// SPDX-License-Identifier: MIT
/* UTF-8 according to the table in section 4 of RFC 3629. */
#include "proto/base/utf8.h"
#include "proto/base/mem.h"

#include <string.h>

size_t utf8_length(const char *text, size_t left)
{
	const unsigned char *s = (const unsigned char *)text;
	size_t n = s[0] < 0x80 ? 1 : s[0] < 0xe0 ? 2 : s[0] < 0xf0 ? 3 : 4;

	if (left < n)
		return 0;
	if (n == 1)
		return 1;
	if (s[0] < 0xc2 || s[0] > 0xf4 || (s[0] == 0xe0 && s[1] < 0xa0) ||
		(s[0] == 0xed && s[1] > 0x9f) || (s[0] == 0xf0 && s[1] < 0x90) ||
		(s[0] == 0xf4 && s[1] > 0x8f))
		return 0;
	for (size_t i = 1; i < n; i++)
		if ((s[i] & 0xc0) != 0x80)
			return 0;
	return n;
}

size_t utf8_whole(const char *data, size_t n)
{
	size_t back = 0;

	while (back < 3 && back < n && ((unsigned char)data[n - 1 - back] & 0xc0) == 0x80)
		back++;
	return back < n && (unsigned char)data[n - 1 - back] >= 0xc0 &&
			       utf8_length(data + n - 1 - back, back + 1) != back + 1
		       ? n - 1 - back
		       : n;
}

char *utf8_trim(char *text)
{
	text[utf8_whole(text, strlen(text))] = '\0';
	return text;
}

char *utf8_clean(const char *data, size_t size_bytes, size_t max_bytes)
{
	size_t room = size_bytes < max_bytes ? size_bytes : max_bytes, n = 0, i = 0;
	char *copy = mem_array(room + 1, 1);

	while (i < size_bytes) {
		if (data[i] != '\0' && (unsigned char)data[i] < 0x80 &&
			n < room) { /* the most frequent case: ASCII */
			copy[n++] = data[i++];
			continue;
		}
		size_t bytes = data[i] == '\0' ? 0 : utf8_length(data + i, size_bytes - i);

		if (n + (bytes ? bytes : 1) > room)
			break;
		if (bytes == 0)
			copy[n] = '?';
		else
			memcpy(copy + n, data + i, bytes);
		n += bytes ? bytes : 1;
		i += bytes ? bytes : 1;
	}
	return copy;
}

/* The length of the control character at S; 0: there is none. */
static size_t control_bytes(const char *s)
{
	unsigned char first = (unsigned char)s[0], second;

	if (first == '\0')
		return 0;
	if (first < ' ' || first == 0x7f)
		return 1;
	second = (unsigned char)s[1];
	return first == 0xc2 && second >= 0x80 && second < 0xa0 ? 2 : 0;
}

bool utf8_is_text(const char *data, size_t n)
{
	for (size_t i = 0, length; i < n; i += length)
		if (data[i] == '\0' || (length = utf8_length(data + i, n - i)) == 0)
			return false;
	return true;
}

bool utf8_has_control(const char *text)
{
	for (; *text != '\0'; text++)
		if (control_bytes(text) > 0)
			return true;
	return false;
}

size_t utf8_decode(const char *text, uint32_t *c)
{
	const unsigned char *t = (const unsigned char *)text;
	size_t more = t[0] < 0x80 ? 0 : t[0] >= 0xf0 ? 3 : t[0] >= 0xe0 ? 2 : 1;

	if (more == 0) {
		*c = t[0];
		return 1;
	}
	*c = t[0] & (0x3fu >> more);
	for (size_t i = 1; i <= more; i++) {
		if (t[0] < 0xc2 || t[0] > 0xf4 || (t[i] & 0xc0) != 0x80) {
			*c = UTF8_REPLACEMENT;
			return 1;
		}
		*c = *c << 6 | (t[i] & 0x3f);
	}
	return more + 1;
}

bool utf8_is_unsafe(uint32_t c)
{
	return c < 0x20 || (c >= 0x7f && c < 0xa0) || (c >= 0x200e && c <= 0x200f) || c == 0x061c ||
	       (c >= 0x2028 && c <= 0x202e) || (c >= 0x2066 && c <= 0x2069);
}

char *utf8_replace_controls(char *text, char by)
{
	uint32_t c;

	for (char *s = text; *s != '\0';) {
		size_t n = utf8_decode(s, &c);

		if (utf8_is_unsafe(c))
			memset(s, by, n);
		s += n;
	}
	return text;
}
