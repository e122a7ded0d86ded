// SPDX-License-Identifier: MIT
/* Changing one object takes the same work among few monitors as among many. Work is counted in calls that examine one monitor. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/unit/coordinator_kit.h"

#include "coordinator/registry/transaction.h"
#include "tests/unit/verdicts_walks.h"

#include "coordinator/registry/access/secret_urls.h"
#include "coordinator/registry/maintenance.h"
#include "coordinator/registry/organizations/past.h"
#include "tests/unit/registry_shortcuts.h"

#include <dlfcn.h>
#include <event2/event.h>

static int examined;
static int offered; /* pairs of a monitor and a probe that were considered for a seat */

/* Counts the call, and declares `real`, the library's own FUNCTION. */
#define COUNT(function)                                                                            \
	typeof(function) *real = dlsym(RTLD_NEXT, #function);                                      \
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

bool registry_eligible(struct registry *r, const struct probe *probe, const struct monitor *m)
{
	typeof(registry_eligible) *real = dlsym(RTLD_NEXT, "registry_eligible");

	offered++;
	return real(r, probe, m);
}

static bool counts_objectives;

bool coverage_has(const struct coverage *c, const struct monitor *m)
{
	typeof(coverage_has) *real = dlsym(RTLD_NEXT, "coverage_has");

	examined += counts_objectives;
	return real(c, m);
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
	       *named = json_pack("{s:s}", "name", "new");

	finish(k, registry_set_secret(r, "token", secret, &p, kit_done, k));
	assert_int_equal(registry_plan(r, monitors, NULL, "", &plan, &p), 0);
	finish(k, registry_commit(r, plan, kit_done, k));
	finish(k, registry_set_secret(r, "token", secret, &p, kit_done, k));

	const struct id shop = registry_monitor_by_name(r, NULL, "shop")->m.id;
	finish(k, registry_put(r, NULL, &(struct put){.type = &maintenance_type, .in = maintenance},
			  &p, kit_done, k));
	assert_true(verdicts_find(k->c.verdicts, &shop)->maintained);
	finish(k, registry_remove(r, &maintenance_type, objects_next(r, &maintenance_type, NULL),
			  &p, kit_done, k));
	assert_false(verdicts_find(k->c.verdicts, &shop)->maintained);

	finish(k, registry_remove_monitor(r, &shop, kit_done, k));
	finish(k, registry_remove(r, &secret_type, objects_named(r, &secret_type, "token"), &p,
			  kit_done, k));
	finish(k, registry_add_region(r, named, &p, kit_done, k));
	assert_false(timer_is_set(&k->c.verdicts->reseat)); /* which would walk all monitors */
	finish(k, registry_remove(
			  r, &region_type, objects_named(r, &region_type, "new"), &p, kit_done, k));
	assert_false(timer_is_set(&k->c.verdicts->reseat));
	finish(k, registry_put(r, NULL,
			  &(struct put){.type = &organization_type, .in = named, .fresh = true}, &p,
			  kit_done, k));
	finish(k, past_remove(r, "new", true, &p, kit_done, k));
	assert_false(timer_is_set(&k->c.verdicts->reseat));
	json_decref(secret);
	json_decref(monitors);
	json_decref(maintenance);
	json_decref(named);
}

static int work_among(int monitors)
{
	struct coordinator_kit k;
	int work;

	kit_open(&k, "memory:", NULL);
	struct secret_urls *links = secret_urls_open(k.c.loop, k.c.store);
	registry_set_links(k.c.registry, links);
	assert_int_equal(past_open(k.c.registry), 0);
	kit_add_monitors(&k, monitors, json_object());
	finish_walks(k.c.verdicts);
	timer_stop(&k.c.verdicts->reseat);
	examined = 0;
	change_each_kind(&k);
	work = examined;
	secret_urls_close(links);
	kit_close(&k);
	return work;
}

/* The count varies by one or so with the order of the loop's events. A single search of all monitors adds 300. */
static void test_work_does_not_grow(void **state UNUSED)
{
	assert_in_range(work_among(3), 1, 30);
	assert_in_range(work_among(300), 1, 30);
}

/* The number of counts depends on when the ledger has been read, so this has a limit and no exact figure. */
static void test_objective_counts_its_own_monitors(void **state UNUSED)
{
	json_t *in = json_pack(
		       "{s:s, s:[s], s:f}", "name", "one", "monitors", "monitor 0", "target", 99.9),
	       *standing;
	const struct put put = {.type = &objective_type, .in = in, .fresh = true};
	struct coordinator_kit k;
	struct problems p = {0};

	kit_open(&k, "memory:", NULL);
	kit_add_monitors(&k, 300, json_object());
	finish_walks(k.c.verdicts);
	examined = 0;
	counts_objectives = true;
	finish(&k, registry_put(k.c.registry, NULL, &put, &p, kit_done, &k));
	while ((standing = objectives_describe(k.c.objectives,
			objects_next(k.c.registry, &objective_type, NULL))) == json_null())
		event_base_loop(loop_base(k.c.loop), EVLOOP_ONCE);
	counts_objectives = false;
	assert_int_equal(json_integer_value(json_object_get(standing, "monitors")), 1);
	assert_in_range(examined, 1, 299);
	json_decref(standing);
	json_decref(in);
	kit_close(&k);
}

static json_int_t covers(struct coordinator_kit *k, const struct coverage *c)
{
	json_t *out = json_object();

	coverage_report(k->c.registry, c, out);
	json_int_t n = json_integer_value(json_object_get(out, "covers"));

	json_decref(out);
	return n;
}

static void test_windows_with_one_selector_share_their_count(void **state UNUSED)
{
	char nobody[] = "nobody";
	const struct coverage all = {0};
	struct coordinator_kit k;

	kit_open(&k, "memory:", NULL);
	kit_add_monitors(&k, 300, json_object());
	finish_walks(k.c.verdicts);
	assert_int_equal(covers(&k, &all), 300);
	examined = 0;
	counts_objectives = true;
	assert_int_equal(covers(&k, &all), 300);
	counts_objectives = false;
	assert_int_equal(examined, 0);
	assert_int_equal(covers(&k, &(struct coverage){.organization = nobody}), 0);
	finish(&k, registry_remove_monitor(k.c.registry,
			   objects_next(k.c.registry, &monitor_type, NULL), kit_done, &k));
	assert_int_equal(covers(&k, &all), 299);
	kit_close(&k);
}

static void reseat_now(struct verdicts *v)
{
	timer_stop(&v->reseat);
	v->reseat.run(v);
	finish_walks(v);
}

/* Of all monitors only "vacant" wants more seats than the available probes can fill. */
static void test_new_probe_is_offered_only_vacancies(void **state UNUSED)
{
	json_t *vacant = json_pack("[{s:s, s:s}]", "name", "vacant", "tcp", "a.example:1");
	struct coordinator_kit k;
	struct problems p = {0};
	struct plan *plan;

	kit_open(&k, "memory:", NULL);
	struct registry *r = k.c.registry;
	struct verdicts *v = k.c.verdicts;
	for (int i = 0; i < 2; i++)
		kit_add_probe(&k, i);
	kit_add_monitors(&k, 300, json_pack("{s:{s:i}}", "quorum", "seats", 2));
	assert_int_equal(registry_plan(r, vacant, NULL, "", &plan, &p), 0);
	finish(&k, registry_commit(r, plan, kit_done, &k));
	verdicts_record_contact(v, registry_probe(r, "probe-0"));
	verdicts_record_contact(v, registry_probe(r, "probe-1"));
	reseat_now(v);

	offered = 0;
	kit_add_probe(&k, 2);
	reseat_now(v);
	assert_in_range(offered, 1, 30);
	assert_int_equal(
		verdicts_find(v, &registry_monitor_by_name(r, NULL, "vacant")->m.id)->n_seats, 3);

	verdicts_record_contact(
		v, registry_probe(r, "probe-2")); /* now it takes its share of all seats */
	reseat_now(v);
	assert_in_range(offered, 3 * 300, INT32_MAX);
	json_decref(vacant);
	kit_close(&k);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_work_does_not_grow),
		cmocka_unit_test(test_windows_with_one_selector_share_their_count),
		cmocka_unit_test(test_new_probe_is_offered_only_vacancies),
		cmocka_unit_test(test_objective_counts_its_own_monitors),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
