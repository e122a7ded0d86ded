// SPDX-License-Identifier: MIT
/* Service level objectives in the registry: what is refused and why, to whom they belong, and that they stay. */
#include "tests/unit/registry_kit.h"

#include "coordinator/registry/reporting/objectives.h"

static void two_monitors(struct world *w)
{
	three_regions(w);
	commit(w, "[{\"name\": \"shop\", \"tcp\": \"a.example.com:443\", \"organization\": "
		  "\"acme\", \"service\": \"checkout\"},"
		  "{\"name\": \"own\", \"tcp\": \"c.example.com:443\"}]");
}

static int try_set(
	struct world *w, const char *text, const char *scope, bool fresh, struct problems *p)
{
	json_t *in = json(text);
	const struct put put = {.type = &objective_type, .in = in, .fresh = fresh};
	int result;

	memset(p, 0, sizeof(*p));
	result = registry_put(w->registry, &(struct actor){.scope = scope}, &put, p, on_done, w);
	json_decref(in);
	if (result == 0)
		settle(w);
	return result;
}

static void mistakes_are_refused(void **state)
{
#define SHOP "\"name\": \"shop\", \"monitors\": [\"shop\"]"
	static const struct {
		const char *body, *scope, *path, *says;
	} cases[] = {
		{"{" SHOP "}", NULL, "target", "is required"},
		{"{" SHOP ", \"target\": \"100%\"}", NULL, "target", "no error budget"},
		{"{" SHOP ", \"target\": 99.9995}", NULL, "target", "99.999%"},
		{"{" SHOP ", \"target\": 0.5}", NULL, "target", "from 1%"},
		{"{" SHOP ", \"target\": 99.9, \"period\": \"week\"}", NULL, "period", "28d"},
		{"{\"monitors\": [\"shop\"], \"target\": 99.9}", NULL, "name", "is required"},
		{"{\"name\": \"Shop Front\", \"monitors\": [\"shop\"], \"target\": 99.9}", NULL,
			"name", "lower-case"},
		{"{\"name\": \"all\", \"target\": 99.9}", NULL, "monitors", "nothing is selected"},
		{"{\"name\": \"shop\", \"monitors\": [\"shoop\"], \"target\": 99.9}", NULL,
			"monitors", "did you mean 'shop'"},
		{"{\"name\": \"own\", \"monitors\": [\"own\"], \"target\": 99.9}", "acme",
			"monitors", "no monitor 'own'"},
	};
	struct world *w = *state;
	struct problems p;

	two_monitors(w);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		assert_int_equal(try_set(w, cases[i].body, cases[i].scope, true, &p), -1);
		if (strcmp(p.item[0].path, cases[i].path) != 0 ||
			!strstr(p.item[0].message, cases[i].says))
			fail_msg("%s: %s: %s", cases[i].body, p.item[0].path, p.item[0].message);
	}
	assert_null(objects_next(w->registry, &objective_type, NULL));
}

static void one_belongs_to_an_organization_and_stays(void **state)
{
	struct world *w = *state;
	const struct objective *o;
	struct problems p;
	struct id id;

	two_monitors(w);
	assert_int_equal(try_set(w, "{" SHOP ", \"target\": \"99.95%\"}", NULL, true, &p), 0);
	assert_int_equal(try_set(w, "{" SHOP ", \"target\": 99}", NULL, true, &p), -1);
	assert_non_null(strstr(p.item[0].message, "'shop' is a registered objective already"));
	assert_int_equal(
		try_set(w, "{" SHOP ", \"target\": 99.9, \"period\": \"30d\"}", NULL, false, &p),
		0);
	registry_close(w->registry);
	w->registry = registry_open(w->store, 1000);
	o = objects_next(w->registry, &objective_type, NULL);
	assert_non_null(o);
	assert_null(objects_next(w->registry, &objective_type, o));
	assert_string_equal(o->about.organization, "acme"); /* that of its monitor */
	assert_int_equal(objective_target(o), 99900);
	assert_int_equal(o->period, RANGE_30_DAYS);
	assert_true(coverage_has(&o->about, monitor(w, "shop")));
	assert_ptr_equal(objects_find(w->registry, &objective_type, NULL, "shop"), o);
	assert_ptr_equal(objects_find(w->registry, &objective_type, "acme", "acme/shop"), o);
	assert_null(objects_find(w->registry, &objective_type, "globex", "shop"));
	id = o->id;
	assert_int_equal(registry_remove(w->registry, &objective_type, &id, &(struct problems){0},
				 on_done, w),
		0);
	assert_int_equal(registry_remove(w->registry, &objective_type, &id, &(struct problems){0},
				 on_done, w),
		-1);
	settle(w);
	assert_null(objects_next(w->registry, &objective_type, NULL));
}

/* Otherwise nobody could see it any more, nor remove it. */
static void an_organization_with_one_stays(void **state)
{
	struct world *w = *state;
	struct problems p = {0};
	json_t *in = json("{\"name\": \"acme\"}");

	assert_int_equal(
		registry_put(w->registry, NULL, &(struct put){.type = &organization_type, .in = in},
			&p, on_done, w),
		0);
	json_decref(in);
	settle(w);
	assert_int_equal(try_set(w,
				 "{\"name\": \"all\", \"organization\": \"acme\", "
				 "\"target\": 99}",
				 NULL, true, &p),
		0);
	assert_int_equal(registry_remove_organization(w->registry, "acme", &p, on_done, w), -1);
	assert_non_null(strstr(p.item[0].message, "objective 'all' belongs to it"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(mistakes_are_refused, setup, teardown),
		cmocka_unit_test_setup_teardown(
			one_belongs_to_an_organization_and_stays, setup, teardown),
		cmocka_unit_test_setup_teardown(an_organization_with_one_stays, setup, teardown),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
