// SPDX-License-Identifier: MIT
#include "coordinator/store/sqlite/chunk.h"

#include "proto/base/gzip.h"
#include "proto/base/mem.h"

#include <endian.h>
#include <stdlib.h>
#include <string.h>
#include <zstd.h>

#define SIGNATURE       "QrRC\1" /* the magic and the version */
#define SIGNATURE_BYTES 5
#define HEADER_BYTES    (SIGNATURE_BYTES + 8)
#define FIXED_BYTES     90 /* of a record */
#define ZSTD_LEVEL      1

/* Lets a chunk of a single result shrink too. This text is part of the stored format, and must not
 * change. */
static const char dictionary[] =
	"\"verdict\":\"down\",\"reason\":\"tcp.timeout\",\"round\":1,\"ping\":{\"sent\":3,\"received\":3,\"min_us\":1,\"avg_us\":1,\"max_us\":1},"
	"{\"monitor\":\"\",\"monitor_revision\":1,\"assignment\":1,\"sequence\":1,\"started_at\":\"2027-01-01T00:00:00.000Z\",\"duration_ms\":1,"
	"\"age_ms\":0,\"verdict\":\"up\",\"detail\":\"status 200\",\"phases\":{\"resolve_us\":1,\"connect_us\":1,\"tls_us\":1,\"first_byte_us\":1,"
	"\"transfer_us\":1,\"total_us\":1},\"address\":\":443\",\"status\":200,\"bytes\":1,\"certificate\":{\"subject\":\"CN=www.\",\"issuer\":"
	"\"C=US, O=Let's Encrypt, CN=\",\"names\":\".com\",\"days\":1,\"not_after\":\"2027-01-01T23:59:59.000Z\",\"key_type\":\"EC\","
	"\"key_bits\":256,\"signature\":\"ecdsa-with-SHA256\",\"key_type\":\"RSA\",\"key_bits\":2048,\"signature\":\"sha256WithRSAEncryption\","
	"\"sent\":2,\"tls_version\":\"TLSv1.3\",\"cipher\":\"TLS_AES_256_GCM_SHA384\"},\"loop_lag_us\":";

static void put_le(uint8_t **to, int64_t n, size_t size_bytes)
{
	uint64_t little = htole64((uint64_t)n);

	*to = mempcpy(*to, &little, size_bytes);
}

static void read_bytes(const char **from, void *out, size_t size_bytes)
{
	memcpy(out, *from, size_bytes);
	*from += size_bytes;
}

static int64_t read_le(const char **from, size_t size_bytes)
{
	uint64_t little = 0;

	read_bytes(from, &little, size_bytes);
	return (int64_t)le64toh(little);
}

/* ---- records */

int chunk_put_record(struct buf *records, const struct chunk_record *r)
{
	size_t document_bytes = strlen(r->result.document) + 1;
	uint8_t fixed[FIXED_BYTES], *to = fixed;

	put_le(&to, r->row, 8);
	put_le(&to, r->received_wall_ms, 8);
	put_le(&to, r->result.sequence, 8);
	put_le(&to, r->result.started_wall_ms, 8);
	to = mempcpy(to, &r->result.monitor, sizeof(struct id));
	to = mempcpy(to, &r->result.probe, sizeof(struct id));
	to = mempcpy(to, &r->result.boot, sizeof(struct id));
	put_le(&to, r->result.reason, 4);
	put_le(&to, r->result.verdict, 1);
	put_le(&to, r->result.late, 1);
	put_le(&to, (int64_t)document_bytes, 4);
	if (buf_add(records, fixed, sizeof(fixed)) == -1)
		return -1;
	return buf_add(records, r->result.document, document_bytes);
}

bool chunk_take_record(const struct buf *records, size_t *at, struct chunk_record *out)
{
	size_t left_bytes = records->size_bytes - *at;

	if (left_bytes <= FIXED_BYTES)
		return false;
	const char *from = records->data + *at;
	out->row = read_le(&from, 8);
	out->received_wall_ms = read_le(&from, 8);
	out->result.sequence = read_le(&from, 8);
	out->result.started_wall_ms = read_le(&from, 8);
	read_bytes(&from, &out->result.monitor, sizeof(struct id));
	read_bytes(&from, &out->result.probe, sizeof(struct id));
	read_bytes(&from, &out->result.boot, sizeof(struct id));
	out->result.reason = (int)read_le(&from, 4);
	out->result.verdict = (int)read_le(&from, 1);
	out->result.late = read_le(&from, 1) != 0;
	size_t document_bytes = (size_t)read_le(&from, 4);
	if (document_bytes == 0 || document_bytes > left_bytes - FIXED_BYTES ||
		from[document_bytes - 1] != '\0')
		return false;
	out->result.document = from;
	*at += FIXED_BYTES + document_bytes;
	return true;
}

/* ---- chunks */

void chunk_codec_clear(struct chunk_codec *c)
{
	ZSTD_freeCCtx(c->compressor);
	ZSTD_freeDCtx(c->decompressor);
	*c = (struct chunk_codec){0};
}

uint8_t *chunk_encode(struct chunk_codec *c, const struct buf *records, size_t *size_bytes)
{
	size_t room_bytes = ZSTD_compressBound(records->size_bytes);
	uint8_t *chunk = mem_resize(NULL, HEADER_BYTES + room_bytes, 1);

	if (!c->compressor)
		c->compressor = ZSTD_createCCtx();
	ensure(c->compressor);
	size_t content_bytes = ZSTD_compress_usingDict(c->compressor, chunk + HEADER_BYTES,
		room_bytes, buf_text(records), records->size_bytes, dictionary,
		sizeof(dictionary) - 1, ZSTD_LEVEL);
	ensure(!ZSTD_isError(content_bytes));
	uint8_t *to = mempcpy(chunk, SIGNATURE, SIGNATURE_BYTES);
	put_le(&to, (int64_t)content_bytes, 4);
	put_le(&to, gzip_crc32(0, chunk + HEADER_BYTES, content_bytes), 4);
	*size_bytes = HEADER_BYTES + content_bytes;
	return chunk;
}

static bool has_only_records(const struct buf *records)
{
	struct chunk_record r;
	size_t at = 0;

	while (chunk_take_record(records, &at, &r))
		;
	return at == records->size_bytes;
}

static bool decompress(
	struct chunk_codec *c, const char *content, size_t size_bytes, struct buf *records)
{
	/* The values for an unknown size and for an error are above the limit too. */
	unsigned long long plain_bytes = ZSTD_getFrameContentSize(content, size_bytes);

	if (plain_bytes == 0 || plain_bytes > CHUNK_MAX_BYTES)
		return false;
	if (!c->decompressor)
		c->decompressor = ZSTD_createDCtx();
	ensure(c->decompressor);
	struct buf plain = {.data = mem_resize(NULL, plain_bytes, 1), .size_bytes = plain_bytes};
	bool intact = ZSTD_decompress_usingDict(c->decompressor, plain.data, plain_bytes, content,
			      size_bytes, dictionary, sizeof(dictionary) - 1) == plain_bytes &&
		      has_only_records(&plain) && buf_add(records, plain.data, plain_bytes) == 0;
	free(plain.data);
	return intact;
}

size_t chunk_decode(
	struct chunk_codec *c, const void *bytes, size_t size_bytes, struct buf *records)
{
	if (size_bytes < HEADER_BYTES || memcmp(bytes, SIGNATURE, SIGNATURE_BYTES) != 0)
		return 0;
	const char *from = (const char *)bytes + SIGNATURE_BYTES;
	size_t content_bytes = (size_t)read_le(&from, 4);
	int64_t checksum = read_le(&from, 4);

	if (content_bytes > size_bytes - HEADER_BYTES ||
		gzip_crc32(0, from, content_bytes) != checksum ||
		!decompress(c, from, content_bytes, records))
		return 0;
	return HEADER_BYTES + content_bytes;
}

/* ---- logs */

/* The size of the rest of LOG, without the zeros that a power cut may leave at its end. */
static size_t tail_bytes(const struct chunk_cursor *log)
{
	size_t end = log->file->size_bytes;

	while (end > log->at && log->file->data[end - 1] == '\0')
		end--;
	return end - log->at;
}

static bool is_cut_off(const char *chunk, size_t size_bytes)
{
	if (size_bytes < HEADER_BYTES)
		return true;
	const char *from = chunk + SIGNATURE_BYTES;
	return memcmp(chunk, SIGNATURE, SIGNATURE_BYTES) == 0 &&
	       (size_t)read_le(&from, 4) > size_bytes - HEADER_BYTES;
}

bool chunk_next(struct chunk_codec *c, struct chunk_cursor *log, struct buf *records)
{
	const struct buf *file = log->file;

	buf_reset(records);
	for (size_t at = log->at; at < file->size_bytes; at++) {
		size_t size_bytes =
			chunk_decode(c, file->data + at, file->size_bytes - at, records);
		if (size_bytes == 0)
			continue;
		log->damaged |= at > log->at;
		log->at = at + size_bytes;
		return true;
	}
	log->damaged |= !is_cut_off(buf_text(file) + log->at, tail_bytes(log));
	return false;
}

/* ---- the log of 0.5.0: this header in the byte order of the machine, then the document and a
 * NUL */

#define LEGACY_MAX_BYTES (1 << 20) /* no result is as large */

struct legacy_header {
	uint32_t checksum;   /* CRC-32 of the rest of the record */
	uint32_t size_bytes; /* of the whole record */
	int64_t row, received_wall_ms, sequence, started_wall_ms;
	struct id probe, boot, monitor;
	int32_t reason;
	int16_t verdict, late;
};
static_assert(sizeof(struct legacy_header) == 96, "the stored layout has changed");

static bool read_legacy_header(const char *from, struct legacy_header *h)
{
	memcpy(h, from, sizeof(*h));
	return h->size_bytes > sizeof(*h) && h->size_bytes < LEGACY_MAX_BYTES;
}

bool chunk_next_legacy(struct chunk_cursor *log, struct chunk_record *out)
{
	const struct buf *file = log->file;
	struct legacy_header h;

	for (size_t at = log->at; at + sizeof(h) < file->size_bytes; at++) {
		const char *from = file->data + at;
		if (!read_legacy_header(from, &h) || h.size_bytes > file->size_bytes - at ||
			from[h.size_bytes - 1] != '\0' ||
			gzip_crc32(0, from + sizeof(h.checksum),
				h.size_bytes - sizeof(h.checksum)) != h.checksum)
			continue;
		*out = (struct chunk_record){h.row, h.received_wall_ms,
			{h.probe, h.boot, h.monitor, h.sequence, h.started_wall_ms, h.verdict,
				h.reason, h.late != 0, from + sizeof(h)}};
		log->damaged |= at > log->at;
		log->at = at + h.size_bytes;
		return true;
	}
	size_t left_bytes = tail_bytes(log); /* without the NUL of a complete record */
	log->damaged |= left_bytes >= sizeof(h) && (!read_legacy_header(file->data + log->at, &h) ||
							   h.size_bytes <= left_bytes + 1);
	return false;
}
