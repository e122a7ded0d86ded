// SPDX-License-Identifier: MIT
/* A row of the overview is written without jansson, so jansson has to read the same from it, whatever people have typed. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/api/overview/row.h"

#define ZERO_ID "00000000-0000-0000-0000-000000000000"

/* Takes EXPECTED. */
static void assert_row(const struct overview_row *row, json_t *expected)
{
	struct buf text;

	buf_init(&text, SIZE_MAX / 2);
	assert_int_equal(buf_printf(&text, "the row before"), 0);
	overview_row_write(row, &text);
	json_t *read = json_loads(buf_text(&text), JSON_REJECT_DUPLICATES, NULL);
	if (!json_equal(read, expected))
		fail_msg("%s", buf_text(&text));
	json_decref(read);
	json_decref(expected);
	buf_clear(&text);
}

static void what_a_monitor_lacks_is_left_out(void **state UNUSED)
{
	char name[] = "shop", organization[] = "acme", target[] = "example.com";
	struct monitor m = {.name = name, .organization = organization, .target = target};

	assert_row(
		&(struct overview_row){
			.m = &m, .state = STATE_UP, .since_wall_ms = UNSET, .label = LABEL_SLOW},
		json_pack("{s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:n}", "id", ZERO_ID, "name", name,
			"organization", organization, "type", check_kind_names[m.type], "target",
			target, "state", "up", "label", "slow", "since"));
}

static void assert_text_stays(char *t)
{
	char other[] = "other";
	struct monitor m = {.name = t, .organization = t, .target = t, .service = t};
	typeof(*m.labels.item) labels[] = {{.name = t, .value = t}, {.name = other, .value = t}};

	m.labels.item = labels;
	m.labels.n = ARRAY_LEN(labels);
	assert_row(
		&(struct overview_row){
			.m = &m, .state = STATE_DOWN, .since_wall_ms = 1500, .label = LABEL_MISSED},
		json_pack("{s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:{s:s, s:s}}", "id",
			ZERO_ID, "name", t, "organization", t, "type", check_kind_names[m.type],
			"target", t, "state", "down", "label", "missed", "since",
			"1970-01-01T00:00:01.500Z", "service", t, "labels", t, t, other, t));
}

static void text_stays_text(void **state UNUSED)
{
	char empty[] = "", japanese[] = "日本語", member[] = "\",\"state\":\"up";

	assert_text_stays(empty);
	assert_text_stays(japanese);
	assert_text_stays(member);
	for (int c = 1; c < 128; c++)
		assert_text_stays((char[]){'a', (char)c, '\0'});
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(what_a_monitor_lacks_is_left_out),
		cmocka_unit_test(text_stays_text),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
