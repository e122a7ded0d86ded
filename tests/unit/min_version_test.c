// SPDX-License-Identifier: MIT
/* The paths of stored fields, with the table of next_fields.h. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/mem.h"
#include "tests/unit/next_fields.h"

static void a_document_needs_its_newest_field(void **state UNUSED)
{
	// clang-format off
	static const struct {
		enum store_kind kind;
		enum min_version version;
		const char *document;
	} cases[] = {
		{STORE_MUTE, SINCE_ANY, "{\"services\": [\"match\"]}"},
		{STORE_MUTE, SINCE_NEXT, "{\"match\": \"all\"}"},
		{STORE_REGION, SINCE_ANY, "{\"match\": \"all\"}"},
		{STORE_PAUSE, SINCE_ANY, "{\"others\": []}"},
		{STORE_MONITOR, SINCE_ANY, "{\"retargeted_at\": 1, \"alert\": {\"wake_after\": null}}"},
		{STORE_MONITOR, SINCE_ANY, "{\"request\": {\"auth\": {\"user\": \"shop\"}}}"},
		{STORE_MONITOR, SINCE_NEXT, "{\"request\": {\"auth\": {\"user\": \"urn:shop\"}}}"},
		{STORE_RECEIVERS, SINCE_ANY, "{\"routes\": [{\"kinds\": [\"down\"]}]}"},
		{STORE_RECEIVERS, SINCE_NEXT, "{\"routes\": [{}, {\"kinds\": [\"down\", \"differs\"]}]}"},
		{STORE_STATUS_PAGE, SINCE_ANY, "{\"notices\": [{\"title\": \"abc\"}]}"},
		{STORE_STATUS_PAGE, SINCE_NEXT, "{\"notices\": [{\"title\": \"abcd\"}]}"},
		{STORE_ORGANIZATION, SINCE_ANY, "{\"defaults\": {\"alert\": {\"after\": \"2m\"}}}"},
		{STORE_ORGANIZATION, SINCE_NEXT, "{\"defaults\": {\"alert\": {\"wake_after\": \"2m\"}}}"},
	};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		json_t *document = json_loads(cases[i].document, 0, NULL);
		assert_non_null(document);
		if (min_version_of(cases[i].kind, document) != cases[i].version ||
			min_version_of_text(cases[i].kind, cases[i].document) != cases[i].version)
			fail_msg("%s", cases[i].document);
		json_decref(document);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(a_document_needs_its_newest_field)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
