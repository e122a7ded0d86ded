// SPDX-License-Identifier: MIT
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/json_spares.h"
#include "proto/base/mem.h"

#include <jansson.h>
#include <malloc.h>
#include <stdlib.h>

static void test_a_block_is_never_too_small(void **state UNUSED)
{
	json_malloc_t obtain;
	json_free_t release;

	json_spares_start();
	json_get_alloc_funcs(&obtain, &release);
	release(NULL);
	for (size_t freed = 1; freed < 200; freed++) {
		for (size_t wanted = 1; wanted < 200; wanted++) {
			release(obtain(freed));
			void *block = obtain(wanted);
			assert_true(malloc_usable_size(block) >= wanted);
			free(block);
		}
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_a_block_is_never_too_small)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
