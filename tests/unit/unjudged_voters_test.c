// SPDX-License-Identifier: MIT
/* Which voters' own network is not judged, in the words of explain; the fleet is a stub. */
#include "tests/unit/registry_kit.h"

#include "coordinator/verdicts/internal.h"
#include "tests/unit/watch_kit.h"

struct fleet_stub {
	uint32_t key[3]; /* of tokyo-1, osaka-1, virginia-1 */
	const char *states;
};

static bool not_judged(void *arg, uint32_t key)
{
	const struct fleet_stub *f = arg;

	return f->states[key == f->key[0] ? 0 : key == f->key[1] ? 1 : 2] == 'n';
}

static void only_those_that_voted_and_are_not_judged(void **state)
{
	static const struct {
		const char *states; /* of the three: n(ot judged), -: judged, or never heard of */
		const char *words;  /* NULL: nothing is said */
	} table[] = {
		{"---", NULL},
		{"-n-", "not run for osaka-1: fewer than three anchors of an address family in "
			"probe.yml, or none could be checked yet, and no working control query; an outage of its own counts as the "
			"target's"},
		{"n-n", "not run for tokyo-1, virginia-1: fewer than three anchors of an "
			"address family in probe.yml, or none could be checked yet, and no working control query; an outage of their own "
			"counts as the target's"},
	};
	static const char *const names[] = {"tokyo-1", "osaka-1", "virginia-1"};
	struct world *w = *state;
	struct watch_rule rule = kit_rule(3, 2, 2);
	struct coordinator c = {.registry = w->registry};
	struct fleet_stub fleet = {.states = ""};
	struct verdicts v = {.c = &c, .hooks = {.not_judged = not_judged, .arg = &fleet}};
	struct watched_monitor wd = {.v = &v, .n_seated = 3};
	struct kit k;

	three_regions(w);
	kit_init(&k, &rule, 3);
	wd.w = k.w;
	for (int i = 0; i < 3; i++) {
		fleet.key[i] = registry_probe(w->registry, names[i])->key;
		watch_seat(k.w, i, i, fleet.key[i]);
	}
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		json_t *out;

		fleet.states = table[i].states;
		out = unjudged_voters_explain(&wd);
		if (!table[i].words)
			assert_true(json_is_null(out));
		else
			assert_string_equal(
				json_string_value(json_object_get(out, "words")), table[i].words);
		json_decref(out);
	}
	kit_clear(&k);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test_setup_teardown(
		only_those_that_voted_and_are_not_judged, setup, teardown)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
