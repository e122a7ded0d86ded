// SPDX-License-Identifier: MIT
/* Which results may wait for others. Each row changes one thing about a repeated "up". */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/link/report_delay.h"
#include "proto/monitor/monitor.h"

#define ROW(ms, change)                                                                            \
	do {                                                                                       \
		struct result r = up(), before = up();                                             \
		struct predecessor previous = {&before, 60000, true};                              \
		change;                                                                            \
		int64_t got = report_delay_ms(&r, &previous);                                      \
		if (got != (ms))                                                                   \
			fail_msg("%s: %lld ms", #change, (long long)got);                          \
	} while (0)

static struct result up(void)
{
	struct result r;
	result_unset(&r);
	r.verdict = VERDICT_UP;
	r.assignment = 7;
	r.duration_ms = 100;
	return r;
}

static void a_repeated_up_waits(void **state UNUSED)
{
	ROW(2900, (void)0);
	ROW(2900, r.value = 12);
	ROW(2900, r.ping.sent = r.ping.received = 3);
	ROW(1501, r.duration_ms = 1499);
	ROW(1000, previous.before_ms = 10000);
	ROW(200, previous.before_ms = 1000);
}

static void news_does_not(void **state UNUSED)
{
	ROW(20, previous.result = NULL);
	ROW(20, r.assignment = 8);
	ROW(20, before.verdict = VERDICT_DOWN);
	ROW(20, before.verdict = VERDICT_NONE);
	ROW(20, r.verdict = VERDICT_WARNING);
	ROW(20, r.verdict = VERDICT_NONE);
}

static void nor_does_what_a_decision_may_need(void **state UNUSED)
{
	struct family_finding failed = {.verdict = VERDICT_DOWN};
	const struct list one = {.item = &failed, .n = 1};

	ROW(200, previous.is_known = false);
	ROW(200, r.duration_ms = 1500);
	ROW(200, before.round = 1);
	ROW(200, r.verdict = before.verdict = VERDICT_WARNING);
	ROW(200, before.severity[THRESHOLD_SLOW] = SEVERITY_WARNING);
	ROW(200, r.severity[THRESHOLD_CERTIFICATE] = SEVERITY_WARNING);
	ROW(200, (r.ping.sent = 3, r.ping.received = 2));
	ROW(200, r.addresses = one);
	ROW(200, before.families = one);
	ROW(200, *(unsigned char *)&r.seen.hash = 1);
	ROW(200, r.seen.mixed = true);
	ROW(200, r.certificate.not_after_wall_ms = 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_repeated_up_waits),
		cmocka_unit_test(news_does_not),
		cmocka_unit_test(nor_does_what_a_decision_may_need),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
