// SPDX-License-Identifier: MIT
/*
 * Law: whatever is packed comes out again as it was, to the last character, each result once; and damaged bytes do no harm. Most
 * documents look like those of real checks; some have numbers with zeros before them, very long numbers, or no structure at all.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/store/pack/bits.h"
#include "coordinator/store/pack/pack.h"
#include "proto/base/clock.h"
#include "proto/base/gzip.h"
#include "tests/prop/rng.h"

#include <string.h>

#define RESULTS_MAX   120
#define DOCUMENT_SIZE 400

static struct rng rng;
static char documents[RESULTS_MAX][DOCUMENT_SIZE];
static struct packed_result results[RESULTS_MAX];
static size_t n_results, found;

static void write_usual(struct packed_result *r, char *out)
{
	char started[TIME_TEXT_SIZE];

	snprintf(out, DOCUMENT_SIZE,
		"{\"sequence\":%d,\"started_at\":\"%s\",\"detail\":\"answered in %d.%03d ms\","
		"\"phases\":{\"connect_us\":%d,\"total_us\":%d},\"address\":\"192.0.2.1:443\","
		"\"age_ms\":%d}",
		(int)r->member[PACKED_SEQUENCE],
		time_format(r->member[PACKED_STARTED_WALL_MS], started), rng_below(&rng, 30),
		rng_below(&rng, 1000), 20000 + rng_below(&rng, 900), 90000 + rng_below(&rng, 9000),
		rng_below(&rng, 1000));
}

static void write_odd(char *out)
{
	static const char letters[] = "0012345678999\"{}:,-e.a\x01\x02\x05";
	size_t n = (size_t)rng_below(&rng, DOCUMENT_SIZE);

	for (size_t i = 0; i < n; i++)
		out[i] = letters[(size_t)rng_below(&rng, sizeof(letters) - 1)];
	out[n] = '\0';
}

static void make_results(void)
{
	n_results = (size_t)rng_below(&rng, RESULTS_MAX + 1);
	for (size_t i = 0; i < n_results; i++) {
		struct packed_result *r = &results[i];
		r->document = documents[i];
		r->member[PACKED_ROW] = (int64_t)i * 1000 + rng_below(&rng, 1000);
		r->member[PACKED_SOURCE] = rng_below(&rng, 4);
		r->member[PACKED_SEQUENCE] = rng_ms(&rng, INT64_C(1) << rng_below(&rng, 40));
		r->member[PACKED_STARTED_WALL_MS] =
			1798000000000 + (int64_t)i * 12000 + rng_below(&rng, 99);
		r->member[PACKED_VERDICT] = rng_below(&rng, 4);
		r->member[PACKED_REASON] = rng_below(&rng, 90);
		r->member[PACKED_LATE] = rng_below(&rng, 2);
		if (rng_below(&rng, 10) == 0)
			write_odd(documents[i]);
		else
			write_usual(r, documents[i]);
	}
}

/* Rows are unique, and rise with the index. */
static void check_result(void *arg, const struct packed_result *r)
{
	size_t i = (size_t)r->member[PACKED_ROW] / 1000;

	(void)arg;
	assert_true(i < n_results);
	assert_memory_equal(r->member, results[i].member, sizeof(r->member));
	assert_string_equal(r->document, documents[i]);
	found++;
}

static void nothing_is_lost(void **state)
{
	(void)state;
	for (int round = 0; round < 150; round++) {
		size_t size_bytes;
		make_results();
		uint8_t *bytes = pack_encode(results, n_results, &size_bytes);
		found = 0;
		assert_int_equal(pack_decode(bytes, size_bytes, check_result, NULL), 0);
		assert_int_equal(found, n_results);
		assert_int_equal(pack_decode(bytes, size_bytes, NULL, NULL), 0);
		free(bytes);
	}
}

static void ignore(void *arg, const struct packed_result *r)
{
	*(size_t *)arg += strlen(r->document);
}

static void damaged_bytes_do_no_harm(void **state)
{
	size_t length = 0;
	int refused = 0;

	(void)state;
	for (int round = 0; round < 150; round++) {
		size_t size_bytes;
		make_results();
		uint8_t *bytes = pack_encode(results, n_results, &size_bytes);
		for (int i = rng_below(&rng, 3); i >= 0; i--)
			bytes[(size_t)rng_ms(&rng, (int64_t)size_bytes)] ^=
				(uint8_t)(1 + rng_below(&rng, 255));
		size_t cut = rng_below(&rng, 4) ? 0 : (size_t)rng_ms(&rng, (int64_t)size_bytes);
		int rc = pack_decode(bytes, size_bytes - cut, ignore, &length);
		assert_int_equal(pack_decode(bytes, size_bytes - cut, NULL, NULL), rc);
		refused += rc == -1;
		free(bytes);
	}
	assert_in_range(refused, 20, 150);
}

/* In a damaged pack, a column may ask for more digits than any number has. Random damage rarely finds this. */
static void too_large_numbers_are_refused(void **state)
{
	uint8_t bytes[] = {0xbf, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff};
	struct bits_in in = {.byte = bytes, .end = 8 * sizeof(bytes)};

	(void)state;
	assert_int_equal(bits_read_rice(&in, 62), INT64_MAX); /* 1, and then 62 ones */
	bytes[0] = 0xdf;                                      /* 2, and then 62 ones */
	in.at = 0;
	assert_int_equal(bits_read_rice(&in, 62), -1);
}

/* A damaged count before constant columns looks like many equal results, which no store has. */
static void a_count_needs_bits(void **state)
{
	struct packed_result equal[1000];
	size_t size_bytes, length = 0;

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(equal); i++)
		equal[i] = (struct packed_result){.document = "{}"};
	uint8_t *bytes = pack_encode(equal, ARRAY_LEN(equal), &size_bytes);
	assert_int_equal(pack_decode(bytes, size_bytes, ignore, &length), -1);
	assert_int_equal(length, 0);
	free(bytes);
}

/* Validates a pack of one result without numbers, whose shape is TEXT repeated N times. */
static int validate_shape(const char *text, size_t n)
{
	struct packed_result one = {.member[PACKED_SEQUENCE] = INT64_C(1) << 60, .document = "{}"};
	struct gzip *gzip = gzip_new();
	struct buf shape, texts, pack;
	size_t size_bytes;
	uint8_t *bytes = pack_encode(&one, 1, &size_bytes);
	size_t groups_at = 4 + bytes[0];

	buf_init(&shape, 4 << 20);
	for (size_t i = 0; i < n; i++)
		assert_int_equal(buf_add(&shape, text, strlen(text)), 0);
	gzip_add(gzip, shape.data, shape.size_bytes + 1);
	gzip_end(gzip, &texts);
	const uint8_t head[4] = {(uint8_t)texts.size_bytes, (uint8_t)(texts.size_bytes >> 8)};
	buf_init(&pack, UINT16_MAX);
	assert_int_equal(buf_add(&pack, head, sizeof(head)), 0);
	assert_int_equal(buf_add(&pack, texts.data, texts.size_bytes), 0);
	assert_int_equal(buf_add(&pack, bytes + groups_at, size_bytes - groups_at), 0);
	int rc = pack_decode((const uint8_t *)pack.data, pack.size_bytes, NULL, NULL);
	buf_clear(&shape);
	buf_clear(&texts);
	buf_clear(&pack);
	free(bytes);
	return rc;
}

/* Shapes have a checksum, so random damage does not find these. */
static void validation_rejects_shapes_without_a_document(void **state)
{
	(void)state;
	assert_int_equal(validate_shape("\4", 1000), 0);
	assert_int_equal(validate_shape("\4", 2200000), -1); /* 68 MB of sequence numbers */
	assert_int_equal(validate_shape("\5\1", 1), 0);
	assert_int_equal(validate_shape("a\5\1", 1), -1); /* a number without a column */
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_count_needs_bits),
		cmocka_unit_test(nothing_is_lost),
		cmocka_unit_test(damaged_bytes_do_no_harm),
		cmocka_unit_test(validation_rejects_shapes_without_a_document),
		cmocka_unit_test(too_large_numbers_are_refused),
	};

	rng.state = rng_seed(argc, argv);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
