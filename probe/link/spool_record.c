// SPDX-License-Identifier: MIT
/* Encodes and decodes segments. It has no state and opens no file. */
#include "probe/link/spool_record.h"

#include "proto/base/gzip.h"
#include "proto/base/mem.h"

#include <stdio.h>

static void put_u32(uint8_t out[4], uint32_t n)
{
	for (int i = 0; i < 4; i++)
		out[i] = (uint8_t)(n >> (8 * i));
}

static uint32_t get_u32(const char *in)
{
	const uint8_t *byte = (const uint8_t *)in;
	return byte[0] | (uint32_t)byte[1] << 8 | (uint32_t)byte[2] << 16 | (uint32_t)byte[3] << 24;
}

static uint32_t crc_of(const void *length, const char *text, size_t size_bytes)
{
	return gzip_crc32(gzip_crc32(0, length, 4), text, size_bytes);
}

size_t spool_header(char out[SPOOL_HEADER_MAX], const char *probe)
{
	int n = snprintf(out, SPOOL_HEADER_MAX, "quorate-spool-1 %s\n", probe);
	ensure(n > 0 && n < SPOOL_HEADER_MAX);
	return (size_t)n;
}

int spool_record_add(struct buf *b, const char *text, size_t size_bytes)
{
	uint8_t head[SPOOL_RECORD_HEADER_BYTES];
	if (size_bytes == 0 || size_bytes > SPOOL_TEXT_MAX ||
		size_bytes + sizeof head > b->max_bytes - b->size_bytes)
		return -1;
	put_u32(head, (uint32_t)size_bytes);
	put_u32(head + 4, crc_of(head, text, size_bytes));
	head[SPOOL_STATE_AT] = SPOOL_STATE_WAITS;
	if (buf_add(b, head, sizeof head))
		return -1;
	return buf_add(b, text, size_bytes);
}

bool spool_record_next(const char *data, size_t size_bytes, size_t *at, struct spool_record *out)
{
	if (*at > size_bytes || size_bytes - *at <= SPOOL_RECORD_HEADER_BYTES)
		return false;
	const char *head = data + *at;
	size_t length = get_u32(head);
	if (length == 0 || length > SPOOL_TEXT_MAX ||
		length > size_bytes - *at - SPOOL_RECORD_HEADER_BYTES)
		return false;
	*out = (struct spool_record){.at = *at,
		.text = head + SPOOL_RECORD_HEADER_BYTES,
		.size_bytes = length,
		.stored = head[SPOOL_STATE_AT] == SPOOL_STATE_STORED};
	out->damaged = get_u32(head + 4) != crc_of(head, out->text, length);
	*at += SPOOL_RECORD_HEADER_BYTES + length;
	return true;
}
