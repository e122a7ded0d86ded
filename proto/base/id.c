// SPDX-License-Identifier: MIT
/* Ids as text and as hash. New ids are made in rand.c. */
#include "quorate/id.h"

#include "proto/base/encoding.h"

#include <endian.h>
#include <string.h>

char *id_format(const struct id *id, char text[ID_TEXT_SIZE])
{
	static const char digits[] = "0123456789abcdef";
	char *to = text;

	for (int i = 0; i < 16; i++) {
		if (i == 4 || i == 6 || i == 8 || i == 10)
			*to++ = '-';
		*to++ = digits[id->byte[i] >> 4];
		*to++ = digits[id->byte[i] & 15];
	}
	*to = '\0';
	return text;
}

int id_parse(const char *text, struct id *out)
{
	for (int i = 0; i < 16; i++) {
		int high, low;

		if (i == 4 || i == 6 || i == 8 || i == 10) {
			if (*text++ != '-')
				return -1;
		}
		high = hex_digit(*text);
		if (high == -1)
			return -1;
		low = hex_digit(text[1]);
		if (low == -1)
			return -1;
		out->byte[i] = (uint8_t)(high << 4 | low);
		text += 2;
	}
	return *text == '\0' ? 0 : -1;
}

bool id_is_zero(const struct id *id)
{
	static const struct id zero;

	return id_equal(id, &zero);
}

/* In the order of bytes. */
int id_compare(const struct id *a, const struct id *b)
{
	uint64_t left[2], right[2];

	memcpy(left, a->byte, sizeof(left));
	memcpy(right, b->byte, sizeof(right));
	for (int i = 0; i < 2; i++)
		if (left[i] != right[i])
			return be64toh(left[i]) < be64toh(right[i]) ? -1 : 1;
	return 0;
}

/* The finalizer of splitmix64: each bit of the input changes about half of the output's bits. */
static uint64_t mix(uint64_t x)
{
	x ^= x >> 30;
	x *= 0xbf58476d1ce4e5b9u;
	x ^= x >> 27;
	x *= 0x94d049bb133111ebu;
	return x ^ x >> 31;
}

uint64_t id_hash(const struct id *id)
{
	uint64_t half[2] = {0, 0};

	for (int i = 0; i < 16; i++) /* the result must not depend on the machine's byte order */
		half[i / 8] = half[i / 8] << 8 | id->byte[i];
	return mix(mix(half[0] + 0x9e3779b97f4a7c15u) + half[1]);
}

uint64_t hash_bytes(const void *bytes, size_t n)
{
	const unsigned char *at = bytes;
	uint64_t hash = UINT64_C(0xcbf29ce484222325);

	for (size_t i = 0; i < n; i++)
		hash = (hash ^ at[i]) * UINT64_C(0x100000001b3);
	return hash;
}

uint64_t hash_text(const char *text)
{
	return hash_bytes(text, strlen(text));
}
