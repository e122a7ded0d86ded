// SPDX-License-Identifier: MIT
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/checks/ntp_message.h"

#include <string.h>

#define COOKIE     UINT64_C(0x0123456789abcdef)
#define NOW_US     INT64_C(1798110000000000) /* in December 2026 */
#define ERA_END_US INT64_C(2085978496000000) /* 2036-02-07T06:28:16Z: the seconds begin anew */

static void put(unsigned char *at, uint32_t value)
{
	for (int i = 0; i < 4; i++)
		at[i] = (unsigned char)(value >> (24 - 8 * i));
}

/* An answer of stratum 2 at second SECOND of its era. */
static void answer(unsigned char m[NTP_MESSAGE_BYTES], uint32_t second)
{
	ntp_request_write(COOKIE, m);
	memcpy(m + 24, m + 40, 8);
	m[0] = 4 << 3 | 4;
	m[1] = 2;
	put(m + 4, 0x00008000); /* 0.5 s */
	put(m + 8, 0x00004000); /* 0.25 s */
	put(m + 32, second);
	put(m + 36, 0x80000000);
	put(m + 40, second + 1);
	put(m + 44, 0x40000000);
}

static void answers_are_read(void **state)
{
	unsigned char m[NTP_MESSAGE_BYTES];
	struct ntp_response a;
	(void)state;
	answer(m, (uint32_t)(NOW_US / 1000000 + 2208988800));
	assert_true(ntp_response_read(m, sizeof(m), COOKIE, NOW_US, &a));
	assert_int_equal(a.stratum, 2);
	assert_false(a.unsynchronized);
	assert_int_equal(a.root_distance_us, 500000);
	assert_int_equal(a.received_wall_us, NOW_US + 500000);
	assert_int_equal(a.sent_wall_us, NOW_US + 1250000);
}

static void seconds_may_begin_anew(void **state)
{
	unsigned char m[NTP_MESSAGE_BYTES];
	struct ntp_response a;
	(void)state;
	answer(m, 1); /* the server is in the next era already */
	assert_true(ntp_response_read(m, sizeof(m), COOKIE, ERA_END_US - 2000000, &a));
	assert_int_equal(a.received_wall_us, ERA_END_US + 1500000);
	answer(m, UINT32_MAX - 1);
	assert_true(ntp_response_read(m, sizeof(m), COOKIE, ERA_END_US + 2000000, &a));
	assert_int_equal(a.received_wall_us, ERA_END_US - 1500000);
}

static void others_are_no_answers(void **state)
{
	unsigned char m[NTP_MESSAGE_BYTES + 20] = {0};
	struct ntp_response a;
	(void)state;
	answer(m, 1);
	assert_true(ntp_response_read(m, sizeof(m), COOKIE, NOW_US, &a)); /* with an extension */
	assert_false(ntp_response_read(m, NTP_MESSAGE_BYTES - 1, COOKIE, NOW_US, &a));
	assert_false(ntp_response_read(m, 0, COOKIE, NOW_US, &a));
	assert_false(ntp_response_read(m, sizeof(m), COOKIE + 1, NOW_US, &a));
	m[0] = 4 << 3 | 3; /* a question */
	assert_false(ntp_response_read(m, sizeof(m), COOKIE, NOW_US, &a));
}

static void faults_of_the_clock_are_seen(void **state)
{
	static const struct {
		int leap, stratum;
		const char *reference, *code;
		bool unsynchronized;
	} cases[] = {
		{0, 1, "GPS", "", false},
		{1, 15, "", "", false}, /* a leap second comes: no fault */
		{3, 2, "", "", true},
		{0, 16, "INIT", "", true},
		{3, 0, "INIT", "INIT", true},
		{3, 0, "RATE", "RATE", true},
		{0, 0, "\x01\x02\x03\x04", "", true},
		{3, 0, "A\x1b[m", "A", true},
	};
	unsigned char m[NTP_MESSAGE_BYTES];
	struct ntp_response a;
	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		answer(m, 1);
		m[0] = (unsigned char)(cases[i].leap << 6 | 4 << 3 | 4);
		m[1] = (unsigned char)cases[i].stratum;
		memcpy(m + 12, cases[i].reference, strnlen(cases[i].reference, 4));
		assert_true(ntp_response_read(m, sizeof(m), COOKIE, NOW_US, &a));
		assert_int_equal(a.unsynchronized, cases[i].unsynchronized);
		assert_string_equal(a.code, cases[i].code);
	}
	assert_non_null(ntp_kiss_meaning("RATE"));
	assert_null(ntp_kiss_meaning("INIT"));
	assert_null(ntp_kiss_meaning(""));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(answers_are_read),
		cmocka_unit_test(seconds_may_begin_anew),
		cmocka_unit_test(others_are_no_answers),
		cmocka_unit_test(faults_of_the_clock_are_seen),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
