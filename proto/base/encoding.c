// SPDX-License-Identifier: MIT
#include "proto/base/encoding.h"

#include <stdint.h>
#include <string.h>

#define ALPHANUMERIC "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"

/* Without padding. */
static size_t encode(char *out, const uint8_t *data, size_t size_bytes, const char *digits)
{
	size_t length = 0;

	for (size_t at = 0; at < size_bytes; at += 3) {
		size_t n = size_bytes - at < 3 ? size_bytes - at : 3;
		uint32_t bits = 0;

		for (size_t i = 0; i < n; i++)
			bits |= (uint32_t)data[at + i] << (16 - 8 * i);
		for (size_t i = 0; i <= n; i++)
			out[length++] = digits[bits >> (18 - 6 * i) & 63];
	}
	out[length] = '\0';
	return length;
}

size_t base64_encode(char *out, const void *data, size_t size_bytes)
{
	size_t length = encode(out, data, size_bytes, ALPHANUMERIC "+/");

	while (length % 4 != 0)
		out[length++] = '=';
	out[length] = '\0';
	return length;
}

size_t base64url_encode(char *out, const void *data, size_t size_bytes)
{
	return encode(out, data, size_bytes, ALPHANUMERIC "-_");
}

ssize_t base64url_decode(void *out, const char *text, size_t length)
{
	static const char digits[] = ALPHANUMERIC "-_";
	uint8_t *bytes = out;
	unsigned value = 0, bits = 0;
	ssize_t size_bytes = 0;

	for (size_t i = 0; i < length; i++) {
		const char *digit = memchr(digits, text[i], sizeof(digits) - 1);

		if (!digit)
			return -1;
		value = (value << 6 | (unsigned)(digit - digits)) & 0xffff;
		bits += 6;
		if (bits >= 8) {
			bits -= 8;
			bytes[size_bytes++] = (uint8_t)(value >> bits);
		}
	}
	return bits < 6 ? size_bytes : -1;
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
