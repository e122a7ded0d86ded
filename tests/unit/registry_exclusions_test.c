// SPDX-License-Identifier: MIT
/* Times that reports leave out: what is refused and why, whom they cover, and that they stay. */
#include "tests/unit/registry_kit.h"

#include "coordinator/registry/reporting/exclusions.h"
#include "quorate/duration.h"

static void two_monitors(struct world *w)
{
	three_regions(w);
	commit(w, "[{\"name\": \"shop\", \"tcp\": \"a.example.com:443\", \"organization\": "
		  "\"acme\", \"service\": \"checkout\"},"
		  "{\"name\": \"own\", \"tcp\": \"c.example.com:443\"}]");
}

static int try_add(struct world *w, const char *text, const char *scope, struct problems *p)
{
	json_t *in = json(text);
	int result;

	memset(p, 0, sizeof(*p));
	result = registry_put(w->registry, &(struct actor){.scope = scope, .name = "anna"},
		&(struct put){.type = &exclusion_type, .in = in}, p, on_done, w);
	json_decref(in);
	return result;
}

static void mistakes_are_refused(void **state)
{
#define FROM "\"from\": \"2026-12-03T02:00:00Z\""
	static const struct {
		const char *body, *scope, *path, *says;
	} cases[] = {
		{"{\"monitors\": [\"shop\"], " FROM ", \"for\": \"2h\"}", NULL, "reason",
			"is required"},
		{"{\"monitors\": [\"shop\"], \"for\": \"2h\", \"reason\": \"x\"}", NULL, "from",
			"is required"},
		{"{\"monitors\": [\"shop\"], " FROM ", \"reason\": \"x\"}", NULL, "to",
			"or 'for' (the duration)"},
		{"{\"monitors\": [\"shop\"], " FROM
		 ", \"to\": \"2026-12-03T03:00:00Z\", \"for\": \"1h\", \"reason\": \"x\"}",
			NULL, "to", "or 'for' (the duration)"},
		{"{\"monitors\": [\"shop\"], " FROM
		 ", \"to\": \"2026-12-03T02:00:00Z\", \"reason\": \"x\"}",
			NULL, "to", "must be later than 'from'"},
		{"{" FROM ", \"for\": \"2h\", \"reason\": \"x\"}", NULL, "monitors",
			"nothing is selected"},
		{"{\"monitors\": [\"shoop\"], " FROM ", \"for\": \"2h\", \"reason\": \"x\"}", NULL,
			"monitors", "did you mean 'shop'"},
		{"{\"monitors\": [\"own\"], " FROM ", \"for\": \"2h\", \"reason\": \"x\"}", "acme",
			"monitors", "no monitor 'own'"},
	};
	struct world *w = *state;
	struct problems p;

	two_monitors(w);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		assert_int_equal(try_add(w, cases[i].body, cases[i].scope, &p), -1);
		assert_string_equal(p.item[0].path, cases[i].path);
		if (!strstr(p.item[0].message, cases[i].says))
			fail_msg("%s: %s", cases[i].body, p.item[0].message);
	}
}

static void one_stays_until_it_is_taken_back(void **state)
{
	struct world *w = *state;
	struct excluded_period *e;
	struct problems p;
	struct id id;

	two_monitors(w);
	assert_int_equal(try_add(w,
				 "{\"services\": [\"checkout\"], " FROM
				 ", \"for\": \"2h\", \"reason\": \"power cut\"}",
				 "acme", &p),
		0);
	settle(w);
	registry_close(w->registry);
	w->registry = registry_open(w->store, 1000);
	e = objects_next(w->registry, &exclusion_type, NULL);
	assert_non_null(e);
	assert_int_equal(e->to_wall_ms - e->from_wall_ms, 2 * HOUR_MS);
	assert_string_equal(e->reason, "power cut");
	assert_string_equal(e->by, "anna");
	assert_true(coverage_has(&e->about, monitor(w, "shop")));
	assert_false(coverage_has(&e->about, monitor(w, "own")));
	id = e->id;
	assert_int_equal(registry_remove(w->registry, &exclusion_type, &id, &(struct problems){0},
				 on_done, w),
		0);
	assert_int_equal(registry_remove(w->registry, &exclusion_type, &id, &(struct problems){0},
				 on_done, w),
		-1);
	settle(w);
	assert_null(objects_next(w->registry, &exclusion_type, NULL));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(mistakes_are_refused, setup, teardown),
		cmocka_unit_test_setup_teardown(one_stays_until_it_is_taken_back, setup, teardown),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
