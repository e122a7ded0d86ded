// SPDX-License-Identifier: MIT
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/json_spares.h"
#include "proto/base/mem.h"

#include <jansson.h>
#include <malloc.h>
#include <stdlib.h>

static void test_a_block_is_never_too_small(void **state UNUSED)
{
	json_malloc_t obtain;
	json_free_t release;

	json_spares_start();
	json_spares_keep(true);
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
	json_spares_keep(false);
}

static void test_blocks_are_kept_only_on_request(void **state UNUSED)
{
	json_malloc_t obtain;
	json_free_t release;

	json_spares_start();
	json_get_alloc_funcs(&obtain, &release);
	for (int keep = 1; keep >= 0; keep--) {
		json_spares_keep(keep);
		void *block = obtain(40);
		uintptr_t address = (uintptr_t)block;
		release(block);
		/* If the block was really freed, malloc() takes it (glibc) or nobody does (sanitizer). */
		void *plain = malloc(40), *spare = obtain(40);
		assert_int_equal((uintptr_t)spare == address, keep);
		free(plain);
		release(spare);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_a_block_is_never_too_small),
		cmocka_unit_test(test_blocks_are_kept_only_on_request)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
