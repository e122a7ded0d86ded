// SPDX-License-Identifier: MIT
/* The limits of traces. The address policy refuses the host, so no packet is sent. */
#include "tests/unit/check_kit.h"

#include "probe/engine/tracer.h"

static struct kit kit;
static int left, limited;

static void on_done(void *arg UNUSED, struct trace *trace)
{
	bool is_limited = strstr(trace->error, "rate limit") != NULL;
	assert_true(is_limited || strstr(trace->error, "no address that this probe may") != NULL);
	limited += is_limited;
	if (--left == 0)
		loop_stop(kit.loop);
}

static void four_run_at_once_and_twelve_in_a_minute(void **state UNUSED)
{
	static const struct {
		int started, limited;
	} rounds[] = {{6, 2}, {4, 0}, {4, 0}, {1, 1}};
	char host[] = "127.0.0.2";
	struct trace_order order = {.host = host};
	kit_open(&kit);
	kit_allow_only(&kit, "127.0.0.1");
	struct tracer *t = tracer_new(kit.loop, kit.engine, on_done, NULL);
	/* ICMP and TCP each have these limits. */
	for (order.port = 0; order.port <= 1; order.port++)
		for (size_t i = 0; i < ARRAY_LEN(rounds); i++) {
			limited = 0;
			for (left = 0; left < rounds[i].started; left++)
				tracer_start(t, &order, true);
			loop_run(kit.loop);
			assert_int_equal(limited, rounds[i].limited);
		}
	tracer_free(t);

	/* The sanitizer reports what an unfinished trace leaves behind. */
	t = tracer_new(kit.loop, kit.engine, on_done, NULL);
	tracer_start(t, &order, true);
	tracer_free(t);
	kit_close(&kit);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(four_run_at_once_and_twelve_in_a_minute)};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
