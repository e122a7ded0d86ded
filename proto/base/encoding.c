// SPDX-License-Identifier: MIT
#include "proto/base/encoding.h"

#include "proto/base/mem.h"

#include <limits.h>
#include <openssl/evp.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#define ALPHANUMERIC "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"
#define DIGITS       ALPHANUMERIC "+/"
#define URL_DIGITS   ALPHANUMERIC "-_"

/* The two alphabets differ only in their last two digits, FROM and TO. */
static void translate(char *text, const char *from, const char *to)
{
	for (; (text = strpbrk(text, from)); text++)
		*text = to[*text == from[1]];
}

size_t base64_encode(char *out, const void *data, size_t size_bytes)
{
	ensure(size_bytes < INT_MAX / 2);
	return (size_t)EVP_EncodeBlock((unsigned char *)out, data, (int)size_bytes);
}

size_t base64url_encode(char *out, const void *data, size_t size_bytes)
{
	base64_encode(out, data, size_bytes);
	size_t length = strcspn(out, "=");

	out[length] = '\0';
	translate(out, "+/", "-_");
	return length;
}

/* EVP_DecodeBlock() needs whole groups of four, counts padding as bytes, and accepts blanks and a
 * misplaced "=". So it gets a copy that has only DIGITS. It is wiped, since keys pass here. */
static ssize_t decode(void *out, const char *text, size_t length, const char *digits)
{
	size_t whole = (length + 3) / 4 * 4;
	ssize_t size_bytes = -1;

	if (length % 4 == 1 || whole > INT_MAX)
		return -1;
	char *copy = mem_alloc(whole + 1);
	unsigned char *bytes = mem_alloc(whole + 1);

	memcpy(memset(copy, 'A', whole), text, length);
	if (strspn(copy, digits) == whole) {
		translate(copy, "-_", "+/");
		ensure(EVP_DecodeBlock(bytes, (unsigned char *)copy, (int)whole) != -1);
		size_bytes = (ssize_t)(length / 4 * 3 + length % 4 * 3 / 4);
		memcpy(out, bytes, (size_t)size_bytes);
	}
	explicit_bzero(copy, whole);
	explicit_bzero(bytes, whole);
	free(copy);
	free(bytes);
	return size_bytes;
}

ssize_t base64_decode(void *out, const char *text, size_t length)
{
	if (length % 4 != 0)
		return -1;
	for (int i = 0; i < 2 && length > 0 && text[length - 1] == '='; i++)
		length--;
	return decode(out, text, length, DIGITS);
}

ssize_t base64url_decode(void *out, const char *text, size_t length)
{
	return decode(out, text, length, URL_DIGITS);
}

size_t base64_decode_prefix(void *out, const char *text)
{
	size_t length = strspn(text, DIGITS);

	return (size_t)decode(out, text, length - (length % 4 == 1), DIGITS);
}

void hex_encode(char *out, const void *data, size_t size_bytes)
{
	static const char digits[] = "0123456789abcdef";
	const uint8_t *byte = data;

	for (size_t i = 0; i < size_bytes; i++) {
		*out++ = digits[byte[i] >> 4];
		*out++ = digits[byte[i] & 15];
	}
	*out = '\0';
}

int hex_digit(char c)
{
	if (c >= '0' && c <= '9')
		return c - '0';
	if (c >= 'a' && c <= 'f')
		return c - 'a' + 10;
	if (c >= 'A' && c <= 'F')
		return c - 'A' + 10;
	return -1;
}
