// SPDX-License-Identifier: MIT
/* When the store is searched for damage, and how long a finding lasts. The backend is a mock. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/store/verifier.h"
#include "quorate/duration.h"
#include "tests/unit/virtual_time.h"

enum outcome { INTACT, DAMAGED, AWAY };

struct mock {
	_Atomic enum outcome outcome;
	atomic_int passes;
};

static int verify(void *backend, struct verification *v)
{
	struct mock *m = backend;

	m->passes++;
	if (m->outcome == DAMAGED)
		snprintf(v->damage, WHY_SIZE, "damaged");
	return m->outcome == AWAY ? -1 : 0;
}

static void passes_follow_their_schedule(void **state)
{
	static const struct {
		int64_t after_ms;
		bool query_fails;
		enum outcome outcome;
		int passes;
		bool reported;
	} steps[] = {
		{50000, false, INTACT, 0, false},
		{10000, false, INTACT, 1, false},
		{DAY_S * 1000 - 10000, false, DAMAGED, 1, false},
		{10000, false, DAMAGED, 2, true},
		{DAY_S * 1000, false, AWAY, 3, true},
		{HOUR_MS, false, INTACT, 4, false},
		{1000, true, INTACT, 5, false},
		{1000, true, DAMAGED, 5, false},
		{HOUR_MS, true, DAMAGED, 6, true},
	};
	static const struct backend_ops ops = {.verify = verify};
	struct loop *loop = loop_new();
	struct mock mock = {0};
	struct verifier *v = verifier_new(&ops, &mock);

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(steps); i++) {
		test_advance(loop, steps[i].after_ms);
		mock.outcome = steps[i].outcome;
		if (steps[i].query_fails)
			verifier_suspect(v);
		(void)verifier_poll(v);
		test_advance(loop, 1); /* waits for the thread */
		assert_int_equal(verifier_poll(v) != NULL, steps[i].reported);
		assert_int_equal(mock.passes, steps[i].passes);
	}
	assert_true(verifier_free(v));
	loop_free(loop);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(passes_follow_their_schedule)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
