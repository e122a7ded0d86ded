// SPDX-License-Identifier: MIT
/* Changing one object takes the same work among few monitors as among many. Work is counted in calls that examine one monitor. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/unit/coordinator_kit.h"
#include "tests/unit/verdicts_walks.h"

#include "coordinator/registry/maintenance.h"

#include <dlfcn.h>

static int examined;

/* Counts the call, and declares `real`, the library's own FUNCTION. */
#define COUNT(function)                                                                            \
	__typeof__(function) *real = dlsym(RTLD_NEXT, #function);                                  \
	examined++

void monitor_each_credential(const struct monitor *m, const char *path, credential_fn fn, void *arg)
{
	COUNT(monitor_each_credential);
	real(m, path, fn, arg);
}

bool monitor_uses_secret(const struct monitor *m, const char *name)
{
	COUNT(monitor_uses_secret);
	return real(m, name);
}

const struct maintenance *registry_maintenance_of(struct registry *r, const struct monitor *m)
{
	COUNT(registry_maintenance_of);
	return real(r, m);
}

static void finish(struct coordinator_kit *k, int submitted)
{
	assert_int_equal(submitted, 0);
	loop_run(k->c.loop);
	finish_walks(k->c.verdicts);
}

static void change_each_kind(struct coordinator_kit *k)
{
	struct registry *r = k->c.registry;
	struct problems p = {0};
	struct plan *plan;
	json_t *secret = json_pack("{s:s}", "value", "Bearer rare-text"),
	       *monitors = json_pack("[{s:s, s:s, s:s, s:{s:{s:{s:s}}}}]", "name", "shop",
		       "service", "shop", "http", "https://shop.example/", "request", "headers",
		       "Authorization", "secret", "token"),
	       *maintenance = json_pack("{s:[s], s:s}", "services", "shop", "for", "1h"),
	       *region = json_pack("{s:s}", "name", "new");

	finish(k, registry_set_secret(r, "token", secret, &p, kit_done, k));
	assert_int_equal(registry_plan(r, monitors, NULL, "", &plan, &p), 0);
	finish(k, registry_commit(r, plan, kit_done, k));
	finish(k, registry_set_secret(r, "token", secret, &p, kit_done, k));

	const struct id shop = registry_monitor_by_name(r, NULL, "shop")->m.id;
	finish(k, registry_add_maintenance(r, maintenance, NULL, "me", &p, kit_done, k));
	assert_true(verdicts_find(k->c.verdicts, &shop)->maintained);
	finish(k, registry_remove_maintenance(
			  r, &registry_next_maintenance(r, NULL)->id, kit_done, k));
	assert_false(verdicts_find(k->c.verdicts, &shop)->maintained);

	finish(k, registry_remove_monitor(r, &shop, kit_done, k));
	finish(k, registry_remove_secret(r, "token", &p, kit_done, k));
	finish(k, registry_add_region(r, region, &p, kit_done, k));
	assert_false(timer_is_set(&k->c.verdicts->reseat)); /* which would walk all monitors */
	finish(k, registry_remove_region(r, "new", &p, kit_done, k));
	assert_false(timer_is_set(&k->c.verdicts->reseat));
	json_decref(secret);
	json_decref(monitors);
	json_decref(maintenance);
	json_decref(region);
}

static int work_among(int monitors)
{
	struct coordinator_kit k;
	int work;

	kit_open(&k, "memory:", NULL);
	kit_add_monitors(&k, monitors, json_object());
	finish_walks(k.c.verdicts);
	timer_stop(&k.c.verdicts->reseat);
	examined = 0;
	change_each_kind(&k);
	work = examined;
	kit_close(&k);
	return work;
}

static void test_work_does_not_grow(void **state UNUSED)
{
	int few = work_among(3);

	assert_true(few > 0);
	assert_int_equal(work_among(300), few);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_work_does_not_grow)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
