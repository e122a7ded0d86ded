// SPDX-License-Identifier: MIT
/* A type of check that lacks a part (a name, a probe's file, an anchor's key) is noticed here. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/engine/check.h"
#include "probe/selftest/anchor.h"

#include <string.h>

static void each_type_is_complete(void **state)
{
	(void)state;
	for (int kind = 0; kind < CHECK_KIND_COUNT; kind++) {
		const struct check_type *type = check_type_find((enum check_kind)kind);
		const struct check_traits *traits = check_traits(kind);
		assert_int_equal(traits->witnessed, kind >= CHECK_PROBED_COUNT);
		if (traits->witnessed) {
			assert_null(type);
			continue;
		}
		if (type == NULL)
			fail_msg("%s has no row in probe/checks/types.c", check_kind_names[kind]);
		assert_int_equal(type->kind, kind);
		assert_true(type->start != NULL && type->stop != NULL && type->expired != NULL);
		assert_true(type->memory_kib > 0 || type->memory_with_tls_kib > 0);
		assert_int_equal(traits->tls != TLS_NEVER, type->memory_with_tls_kib > 0);
		assert_int_not_equal(traits->target, TARGET_ANY);
		assert_true(
			traits->word != NULL && traits->accepts != NULL && traits->purpose != NULL);
	}
}

static void names_lead_to_types(void **state)
{
	char all[256] = "";
	(void)state;
	for (int kind = 0; kind < CHECK_KIND_COUNT; kind++) {
		assert_int_equal(check_kind_find(check_kind_names[kind]), kind);
		strcat(strcat(all, kind > 0 ? ", " : ""), check_kind_names[kind]);
	}
	assert_string_equal(CHECK_KIND_NAMES, all);
	assert_null(check_kind_names[CHECK_KIND_COUNT]);
	assert_int_equal(check_kind_find("smtp"), -1);
	assert_int_equal(check_kind_find(""), -1);
}

static void what_is_no_type_has_no_traits(void **state)
{
	static const int kinds[] = {-1, CHECK_KIND_COUNT};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(kinds); i++) {
		assert_int_equal(check_traits(kinds[i])->target, TARGET_ANY);
		assert_false(check_traits(kinds[i])->needs_icmp);
	}
}

static void anchors_have_a_key_for_each_type_that_can_be_one(void **state)
{
	(void)state;
	for (int kind = 0; kind < CHECK_PROBED_COUNT; kind++) {
		bool listed = false;
		for (size_t i = 0; i < anchor_schema.n_fields; i++)
			listed |= strcmp(anchor_schema.fields[i].name, check_kind_names[kind]) == 0;
		if (listed != (check_type_find((enum check_kind)kind)->anchor_request != NULL))
			fail_msg("%s: its type and probe/selftest/anchor.c disagree",
				check_kind_names[kind]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_type_is_complete),
		cmocka_unit_test(names_lead_to_types),
		cmocka_unit_test(what_is_no_type_has_no_traits),
		cmocka_unit_test(anchors_have_a_key_for_each_type_that_can_be_one),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
