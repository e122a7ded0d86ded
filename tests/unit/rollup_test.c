// SPDX-License-Identifier: MIT
/* The limits of buckets, and the bytes in which roll-ups are stored. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/store/rollup.h"

#include <stdlib.h>
#include <string.h>

static void buckets_have_fixed_limits(void **state)
{
	static const struct {
		int64_t us;
		int bucket;
	} table[] = {{-5, 0}, {0, 0}, {7, 7}, {8, 8}, {15, 15}, {16, 16}, {17, 16}, {18, 17},
		{31, 23}, {32, 24}, {1000, 63}, {1023, 63}, {1024, 64},
		{(INT64_C(1) << 32) - 1, 239}, {INT64_C(1) << 32, 239}, {INT64_MAX, 239}};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(table); i++)
		assert_int_equal(rollup_bucket_of(table[i].us), table[i].bucket);
	for (int bucket = 0; bucket < ROLLUP_BUCKETS; bucket++)
		assert_int_equal(rollup_bucket_of(rollup_bucket_us(bucket)), bucket);
}

static void a_failed_check_has_no_response_time(void **state)
{
	struct rollup_facts down = {.verdict = VERDICT_DOWN, .reason = 7, .phase_us = {10000000}};
	struct rollup r = {0};

	(void)state;
	assert_int_equal(rollup_worst(&r), VERDICT_NONE);
	rollup_add(&r, &down);
	assert_int_equal(rollup_worst(&r), VERDICT_DOWN);
	assert_int_equal(rollup_get(&r, ROLLUP_REASON(7)), 1);
	assert_int_equal(rollup_quantile_us(&r, ROLLUP_RESPONSE, 95), -1);
	rollup_clear(&r);
}

/* Stored roll-ups are read for ever: if this test fails, the change needs a new schema of results.db. */
static void the_stored_bytes_never_change(void **state)
{
	static const uint8_t stored[] = {
		0x40, 0xf1, 0x40, 0xcc, 0x22, 0x08, 0xe1, 0x10, 0x0d, 0x08, 0x3c, 0x00, 0x73, 0xf0};
	struct rollup r = {0};
	size_t size_bytes;

	(void)state;
	for (int i = 0; i < 60; i++)
		rollup_add(&r, &(struct rollup_facts){
				       VERDICT_UP, 0, {20000 + 60 * i, -1, 100, -1, -1, -1}});
	rollup_add(&r, &(struct rollup_facts){VERDICT_DOWN, 3, {-1, -1, -1, -1, -1, -1}});
	uint8_t *bytes = rollup_encode(&r, &size_bytes);
	assert_int_equal(size_bytes, sizeof(stored));
	assert_memory_equal(bytes, stored, sizeof(stored));
	free(bytes);
	rollup_clear(&r);
}

static void only_the_results_own_members_count(void **state UNUSED)
{
	static const struct {
		const char *document, *reason;
		int64_t response_us;
	} cases[] = {
		{"{\"reason\":\"ok\",\"phases\":{\"tls_us\":1,\"total_us\":7}}", "", 7},
		{"{\"ping\": {\"avg_us\": 3}, \"phases\": {\"total_us\": 7}, \"reason\": \"a.b\"}",
			"a.b", 3},
		{"{\"steps\":[{\"reason\":\"a.b\",\"phases\":{\"total_us\":7}}],\"total_us\":7}",
			"", -1},
		{"{\"detail\":\"\\\",\\\"reason\\\":{\\\\\",\"phases\":{\"total_us\":7}}", "", 7},
		{"{\"phases\":{\"total_us\":-7},\"ping\":{\"avg_us\":1.5},\"reason\":null}", "",
			-1},
		{"{\"phases\":{\"total_us\":99999999999999999999,\"\\", "", -1},
	};
	char reason[ROLLUP_REASON_SIZE];
	struct rollup_facts facts;

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		rollup_read_result(&facts, reason, VERDICT_UP, cases[i].document);
		assert_string_equal(reason, cases[i].reason);
		assert_int_equal(facts.phase_us[ROLLUP_RESPONSE], cases[i].response_us);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_the_results_own_members_count),
		cmocka_unit_test(buckets_have_fixed_limits),
		cmocka_unit_test(a_failed_check_has_no_response_time),
		cmocka_unit_test(the_stored_bytes_never_change),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
