// SPDX-License-Identifier: MIT
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/host_id.h"

#include <stdlib.h>

#define BOOT_ID "0123456789abcdef0123456789abcdef"
/* Probes of all versions on one host have to agree. printf 'quorate host BOOT_ID' | sha256sum */
#define HOST_ID "b55645d476351e5be2bc6be56bbceb0b"

static void test_the_kernel_and_systemd_give_one_id(void **state)
{
	char id[HOST_ID_SIZE];

	(void)state;
	assert_true(host_id_from("01234567-89ab-cdef-0123-456789abcdef\n", id));
	assert_string_equal(id, HOST_ID);
	setenv("QUORATE_BOOT_ID", BOOT_ID, 1);
	assert_string_equal(host_id(), HOST_ID);
}

static void test_other_text_is_no_boot_id(void **state)
{
	static const char *const texts[] = {"", "%b", "0123", BOOT_ID "0"};
	char id[HOST_ID_SIZE];

	(void)state;
	for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++)
		assert_false(host_id_from(texts[i], id));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_the_kernel_and_systemd_give_one_id),
		cmocka_unit_test(test_other_text_is_no_boot_id),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
