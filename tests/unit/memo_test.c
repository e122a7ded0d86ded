// SPDX-License-Identifier: MIT
/* The cache of the probe's engine: expiry and limits. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/engine/memo.h"
#include "quorate/attr.h"
#include "tests/unit/virtual_time.h"

static void values_expire(void **state UNUSED)
{
	struct loop *loop = loop_new();
	struct memos memos = {0};

	memos_put(&memos, "key", "old", 4, 5000);
	memos_put(&memos, "key", "new", 4, 1000);
	test_advance(loop, 999);
	assert_string_equal(memos_find(&memos, "key", NULL), "new");
	test_advance(loop, 1);
	assert_null(memos_find(&memos, "key", NULL));
	assert_int_equal(memos.bytes, 0);
	loop_free(loop);
}

static void the_oldest_values_are_evicted(void **state UNUSED)
{
	static const char large[MEMOS_MAX_BYTES];
	struct memos memos = {0};
	char key[16];

	for (int i = 0; i <= MEMOS_MAX; i++) {
		snprintf(key, sizeof(key), "%d", i);
		memos_put(&memos, key, "", 0, 1000);
	}
	assert_null(memos_find(&memos, "0", NULL));
	memos_put(&memos, "k", large, sizeof(large), 1000);
	assert_null(memos_find(&memos, "k", NULL));
	assert_non_null(memos_find(&memos, "1", NULL));
	memos_put(&memos, "k", large, sizeof(large) - 1, 1000);
	assert_int_equal(memos.bytes, MEMOS_MAX_BYTES);
	assert_null(memos_find(&memos, key, NULL));
	memos_clear(&memos);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(values_expire),
		cmocka_unit_test(the_oldest_values_are_evicted),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
