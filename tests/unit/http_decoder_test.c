// SPDX-License-Identifier: MIT
/* Compressed bodies: each coding gives back what its own library has compressed, however the data is divided. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/http/http_decoder.h"
#include "proto/base/mem.h"

#include <string.h>

#define ZLIB_CONST
#include <zlib.h>
#include <zstd.h>

#define TEXT_BYTES 100000 /* several times the decoder's buffer */
#define NO_LIMIT   SIZE_MAX
#define GZIP       (MAX_WBITS + 16)

struct bytes {
	size_t n;
	unsigned char data[2 * TEXT_BYTES];
};

static struct bytes text, packed, inner, got;

static int setup(void **state UNUSED)
{
	for (text.n = 0; text.n < TEXT_BYTES; text.n++)
		text.data[text.n] = (unsigned char)('a' + text.n / 1000 % 26);
	return 0;
}

static void pack_zlib(const struct bytes *in, int window_bits, int level, struct bytes *out)
{
	z_stream z = {.next_in = in->data,
		.avail_in = (uInt)in->n,
		.next_out = out->data,
		.avail_out = sizeof(out->data)};
	assert_int_equal(
		deflateInit2(&z, level, Z_DEFLATED, window_bits, 8, Z_DEFAULT_STRATEGY), Z_OK);
	assert_int_equal(deflate(&z, Z_FINISH), Z_STREAM_END);
	out->n = z.total_out;
	deflateEnd(&z);
}

static void pack_zstd(const struct bytes *in, struct bytes *out)
{
	out->n = ZSTD_compress(out->data, sizeof(out->data), in->data, in->n, 1);
	assert_false(ZSTD_isError(out->n));
}

static bool take(void *arg UNUSED, const char *data, size_t n)
{
	if (got.n + n > TEXT_BYTES)
		return false;
	memcpy(got.data + got.n, data, n);
	got.n += n;
	return true;
}

static enum http_decoder_state decode(const char *codings, size_t piece, size_t nested_max_bytes)
{
	struct http_decoder *d = http_decoder_new(nested_max_bytes, take, NULL);
	enum http_decoder_state state = HTTP_DECODER_OK;
	got.n = 0;
	http_decoder_add(d, codings);
	for (size_t at = 0; at < packed.n; at += piece)
		state = http_decoder_write(d, (const char *)packed.data + at,
			packed.n - at < piece ? packed.n - at : piece);
	assert_true((state == HTTP_DECODER_INVALID) == (http_decoder_error(d) != NULL));
	http_decoder_free(d);
	return state;
}

static void assert_decoded(const char *codings, const void *expected, size_t n)
{
	static const size_t pieces[] = {1, 7, sizeof(packed.data)};
	for (size_t i = 0; i < ARRAY_LEN(pieces); i++) {
		assert_int_equal(decode(codings, pieces[i], NO_LIMIT), HTTP_DECODER_OK);
		assert_int_equal(got.n, n);
		assert_memory_equal(got.data, expected, n);
	}
}

static void each_coding_is_decoded(void **state UNUSED)
{
	static const char brotli[] = "\x0b\x02\x80hello\x03";
	pack_zlib(&text, GZIP, 6, &packed);
	assert_decoded("GZip", text.data, text.n);
	pack_zlib(&text, MAX_WBITS, 6, &packed);
	assert_decoded("deflate", text.data, text.n);
	pack_zlib(&text, -MAX_WBITS, 6, &packed);
	assert_decoded("deflate", text.data, text.n);
	packed.n += 4; /* a checksum without its header */
	assert_decoded("deflate", text.data, text.n);
	pack_zstd(&text, &packed);
	assert_decoded("zstd", text.data, text.n);
	packed.n = sizeof(brotli) - 1;
	memcpy(packed.data, brotli, packed.n);
	assert_decoded("br", "hello", 5);
}

static void gzip_may_have_several_members(void **state UNUSED)
{
	static const char *const rests[] = {"", "\r\n", "\x1f", "\x1f is no member"};
	for (size_t i = 0; i < ARRAY_LEN(rests); i++) {
		packed.n = 0;
		for (size_t at = 0; at < text.n; at += inner.n) {
			inner.n = text.n / 4;
			memcpy(inner.data, text.data + at, inner.n);
			pack_zlib(&inner, GZIP, 6, &got);
			memcpy(packed.data + packed.n, got.data, got.n);
			packed.n += got.n;
		}
		memcpy(packed.data + packed.n, rests[i], strlen(rests[i]));
		packed.n += strlen(rests[i]);
		assert_decoded("gzip", text.data, text.n);
	}
}

static void the_trailer_of_gzip_is_ignored(void **state UNUSED)
{
	pack_zlib(&text, GZIP, 6, &packed);
	packed.data[packed.n - 1] ^= 1; /* the length */
	assert_decoded("gzip", text.data, text.n);
	packed.data[packed.n - 8] ^= 1; /* the checksum */
	assert_decoded("gzip", text.data, text.n);
	packed.data[10] |= 6; /* a reserved type of the first block */
	assert_int_equal(decode("gzip", 7, NO_LIMIT), HTTP_DECODER_INVALID);
}

static void nested_codings_are_decoded_in_reverse(void **state UNUSED)
{
	pack_zlib(&text, GZIP, 0, &inner);
	pack_zstd(&inner, &packed);
	assert_decoded("identity, gzip,UTF-8 , zstd", text.data, text.n);
	assert_int_equal(decode("zstd, gzip", 100, NO_LIMIT), HTTP_DECODER_INVALID);
	assert_int_equal(decode("gzip, zstd", 100, inner.n), HTTP_DECODER_OK);
	assert_int_equal(decode("gzip, zstd", 100, inner.n - 1), HTTP_DECODER_TOO_LARGE);
}

static void the_sink_stops_it(void **state UNUSED)
{
	inner = text;
	inner.n++;
	pack_zlib(&inner, GZIP, 6, &packed);
	assert_int_equal(decode("gzip", 100, NO_LIMIT), HTTP_DECODER_STOPPED);
}

static void invalid_data_is_refused(void **state UNUSED)
{
	static const char *const codings[] = {
		"gzip", "deflate", "br", "zstd", "compress", "br, br, br, br, br"};
	packed.n = 100;
	memset(packed.data, 0xff, packed.n);
	for (size_t i = 0; i < ARRAY_LEN(codings); i++)
		assert_int_equal(decode(codings[i], 7, NO_LIMIT), HTTP_DECODER_INVALID);
	pack_zlib(&text, GZIP, 6, &packed);
	packed.n += 100; /* ignored, as in browsers */
	assert_decoded("gzip", text.data, text.n);
	packed.n /= 2; /* truncated, which is no error */
	assert_int_equal(decode("gzip", 7, NO_LIMIT), HTTP_DECODER_OK);
}

static void a_zstd_window_has_at_most_8_mib(void **state UNUSED)
{
	/* A frame with one raw block. Its sixth byte is the window (RFC 8878, section 3.1.1.1.2). */
	static const char frame[] = "\x28\xb5\x2f\xfd\x00\x68\x29\x00\x00hello";
	packed.n = sizeof(frame) - 1;
	memcpy(packed.data, frame, packed.n);
	assert_decoded("zstd", "hello", 5);
	packed.data[5]++; /* 9 MiB */
	assert_int_equal(decode("zstd", 1, NO_LIMIT), HTTP_DECODER_INVALID);
	assert_int_equal(decode("zstd", packed.n, NO_LIMIT), HTTP_DECODER_INVALID);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_coding_is_decoded),
		cmocka_unit_test(gzip_may_have_several_members),
		cmocka_unit_test(the_trailer_of_gzip_is_ignored),
		cmocka_unit_test(nested_codings_are_decoded_in_reverse),
		cmocka_unit_test(the_sink_stops_it),
		cmocka_unit_test(invalid_data_is_refused),
		cmocka_unit_test(a_zstd_window_has_at_most_8_mib),
	};
	return cmocka_run_group_tests(tests, setup, NULL);
}
