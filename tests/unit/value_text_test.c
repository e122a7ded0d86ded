// SPDX-License-Identifier: MIT
/* A backup formats values in a thread of its own, while the loop does so too. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/text.h"
#include "quorate/attr.h"

#include <pthread.h>

static void *format_many(void *document)
{
	for (int i = 0; i < 100; i++)
		(void)value_text(document, "theirs", NULL);
	return NULL;
}

static void another_thread_overwrites_no_text(void **state UNUSED)
{
	json_t *document = json_pack("{s:i, s:i}", "ours", 1, "theirs", 2);
	const char *ours = value_text(document, "ours", NULL);
	pthread_t thread;

	assert_int_equal(pthread_create(&thread, NULL, format_many, document), 0);
	assert_int_equal(pthread_join(thread, NULL), 0);
	assert_string_equal(ours, "1");
	json_decref(document);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(another_thread_overwrites_no_text)};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
