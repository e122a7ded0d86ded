// SPDX-License-Identifier: MIT
/* The mute that is created together with its monitors. */
#include "tests/unit/object_kit.h"

#include "coordinator/registry/mutes.h"
#include "proto/base/clock.h"

static int n_muted, n_loud;

static void count_cb(void *registry, enum registry_change change, void *object)
{
	const struct registered *entry = object;

	if (change != CHANGED_MONITOR)
		return;
	if (registry_mute_of(registry, &entry->m, clock_wall_ms()))
		n_muted++;
	else
		n_loud++;
}

/* A monitor runs as soon as the listeners know of it, and the rest of its plan may come later. */
static void a_monitor_is_muted_when_it_appears(void **state)
{
	struct world *w = *state;
	json_t *inputs = json("[{\"name\": \"a\", \"type\": \"heartbeat\", \"target\": \"1d\"},"
			      " {\"name\": \"b\", \"type\": \"heartbeat\", \"target\": \"1d\"}]");
	struct transaction *t = begin(w, NULL);
	struct plan *planned;

	registry_listen(w->registry, count_cb, w->registry);
	assert_int_equal(registry_plan(w->registry, inputs, NULL, "", &planned, &problems), 0);
	transaction_join(t, planned);
	json_decref(mutes_stage_for_created(t, planned));
	must_commit(w, t);
	assert_int_equal(n_muted, 2);
	assert_int_equal(n_loud, 0);
	json_decref(inputs);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test_setup_teardown(
		a_monitor_is_muted_when_it_appears, setup, teardown)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
