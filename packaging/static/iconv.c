// SPDX-License-Identifier: MIT
/* iconv() to UTF-8 from built-in tables, because that of glibc loads a shared library for each
 * character set. For any other conversion iconv_open() fails, as POSIX allows. */
#include "packaging/static/charsets.h"

#include <errno.h>
#include <iconv.h>
#include <string.h>

#define CODE_POINT_MAX 0x10ffff

static const struct charset_table utf16_le, utf16_be;

iconv_t iconv_open(const char *to, const char *from)
{
	const struct charset_table *set = charset_tables;

	while (set->name != NULL && strcmp(set->name, from) != 0)
		set++;
	if (set->name == NULL)
		set = strcmp(from, "UTF-16LE") == 0   ? &utf16_le
		      : strcmp(from, "UTF-16BE") == 0 ? &utf16_be
						      : NULL;
	if (set != NULL && strcmp(to, "UTF-8") == 0)
		return (iconv_t)(uintptr_t)set;
	errno = EINVAL;
	return (iconv_t)-1;
}

int iconv_close(iconv_t cd)
{
	(void)cd;
	return 0;
}

/* Both readers set *OUT as charsets.h describes, and return the number of bytes read, or 0 if the N
 * bytes at IN end within a character. */
static size_t read_table(uint32_t node, const unsigned char *in, size_t n, uint32_t *out)
{
	for (size_t i = 0; i < n; i++, node = *out - CHARSET_NODE) {
		*out = charset_nodes[node][in[i]];
		if (*out < CHARSET_NODE || *out == CHARSET_INVALID)
			return i + 1;
	}
	return 0;
}

static size_t read_utf16(bool little, const unsigned char *in, size_t n, uint32_t *out)
{
	if (n < 2)
		return 0;
	uint32_t first = (uint32_t)in[little] << 8 | in[!little];
	*out = (first & 0xf800) == 0xd800 ? CHARSET_INVALID : first;
	if ((first & 0xfc00) != 0xd800)
		return 2;
	if (n < 4)
		return 0;
	uint32_t second = (uint32_t)in[2 + little] << 8 | in[2 + !little];
	if ((second & 0xfc00) == 0xdc00)
		*out = 0x10000 + ((first & 0x3ff) << 10 | (second & 0x3ff));
	return 4;
}

static size_t write_utf8(uint32_t c, unsigned char *out)
{
	static const unsigned char lead[] = {0, 0, 0xc0, 0xe0, 0xf0};
	size_t n = c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;

	for (size_t i = n - 1; i > 0; i--, c >>= 6)
		out[i] = 0x80 | (c & 0x3f);
	out[0] = (unsigned char)(lead[n] | c);
	return n;
}

static size_t fail(int why)
{
	errno = why;
	return (size_t)-1;
}

size_t iconv(iconv_t cd, char **in, size_t *left, char **out, size_t *room)
{
	const struct charset_table *set = cd;

	while (in != NULL && *in != NULL && *left > 0) {
		const unsigned char *bytes = (unsigned char *)*in;
		unsigned char text[6];
		uint32_t c = 0;
		size_t taken = set->name != NULL ? read_table(set->first_node, bytes, *left, &c)
						 : read_utf16(set == &utf16_le, bytes, *left, &c);
		if (taken == 0)
			return fail(EINVAL);
		if (c == CHARSET_INVALID)
			return fail(EILSEQ);
		size_t n = c > CODE_POINT_MAX ? write_utf8(c >> 16, text) : 0;
		n += write_utf8(n > 0 ? c & 0xffff : c, text + n);
		if (n > *room)
			return fail(E2BIG);
		*out = mempcpy(*out, text, n);
		*room -= n;
		*in += taken;
		*left -= taken;
	}
	return 0;
}
