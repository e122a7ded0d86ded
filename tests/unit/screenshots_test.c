// SPDX-License-Identifier: MIT
/* The screenshots that a probe keeps: one for each monitor, within a limit for all. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/engine/screenshots.h"
#include "proto/messages.h"
#include "tests/unit/check_kit.h"

static unsigned char jpeg[PICTURE_MAX_BYTES + 1] = {0xff, 0xd8, 0xff};

static void the_oldest_are_dropped(void **state UNUSED)
{
	struct kit k;
	int kept = 0;

	kit_open(&k);
	for (uint8_t i = 0; i < 100; i++)
		screenshots_set(k.engine, &(struct id){{i}}, jpeg, PICTURE_MAX_BYTES);
	for (uint8_t i = 0; i < 100; i++)
		kept += screenshots_find(k.engine, &(struct id){{i}}) != NULL;
	assert_int_equal(kept, SCREENSHOTS_MAX_BYTES / PICTURE_MAX_BYTES - 1);
	assert_non_null(screenshots_find(k.engine, &(struct id){{(uint8_t)(100 - kept)}}));
	kit_close(&k);
}

/* An old screenshot would show another failure than the alert's. */
static void a_check_without_one_removes_the_last(void **state UNUSED)
{
	const struct {
		const void *data;
		size_t size_bytes;
	} none[] = {{NULL, 0}, {jpeg, sizeof(jpeg)}, {jpeg + 1, 100}};
	const struct id monitor = {{1}};
	struct kit k;

	kit_open(&k);
	for (size_t i = 0; i < ARRAY_LEN(none); i++) {
		screenshots_set(k.engine, &monitor, jpeg, 100);
		screenshots_set(k.engine, &monitor, jpeg, 200);
		assert_int_equal(screenshots_find(k.engine, &monitor)->size_bytes, 200);
		screenshots_set(k.engine, &monitor, none[i].data, none[i].size_bytes);
		assert_null(screenshots_find(k.engine, &monitor));
	}
	kit_close(&k);
}

static void the_largest_fits_into_a_report(void **state UNUSED)
{
	const struct picture_order order = {.id = {{2}}, .monitor = {{1}}};
	char session[] = "0123456789abcdef0123456789abcdef";
	struct problems p = {0};
	size_t size_bytes;
	struct kit k;

	kit_open(&k);
	screenshots_set(k.engine, &order.monitor, jpeg, PICTURE_MAX_BYTES);
	struct picture picture = screenshots_response(k.engine, &order);
	char *text = message_encode(MESSAGE_REPORT,
		&(struct report){.session = session, .pictures = {.item = &picture, .n = 1}},
		&size_bytes);
	assert_non_null(text);
	struct message *got = message_decode(text, size_bytes, &p);
	assert_non_null(got);
	assert_string_equal(((struct picture *)got->u.report.pictures.item)->jpeg, picture.jpeg);
	message_free(got);
	free(text);
	free(picture.jpeg);
	kit_close(&k);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_oldest_are_dropped),
		cmocka_unit_test(a_check_without_one_removes_the_last),
		cmocka_unit_test(the_largest_fits_into_a_report),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
