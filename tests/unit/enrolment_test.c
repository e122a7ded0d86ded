// SPDX-License-Identifier: MIT
/* Enrolment keys in the registry: what a key permits, and the seats of its probes. */
#include "tests/unit/registry_kit.h"

#include "coordinator/registry/access/enrolment.h"
#include "coordinator/registry/transaction.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "tests/unit/registry_shortcuts.h"

static char secret[] = "qe_0123456789abcdef", other_secret[] = "qe_fedcba9876543210",
	    token[] = "qpt_0123456789abcdef";

static struct enrolment_key *add_key(struct world *w, const char *text, const char *key_secret)
{
	struct problems problems = {0};
	json_t *in = json(text);

	assert_int_equal(
		registry_put(w->registry, NULL,
			&(struct put){.type = &enrolment_key_type, .in = in, .name = key_secret},
			&problems, on_done, w),
		0);
	settle(w);
	struct enrolment_key *key = objects_named(
		w->registry, &enrolment_key_type, json_string_value(json_object_get(in, "name")));
	json_decref(in);
	return key;
}

static enum join_outcome enrol(struct world *w, const char *prefix, int number, char *key_secret)
{
	char *name = mem_printf("%s-%d", prefix, number);
	bool full;
	enum join_outcome outcome = enrolment_join(
		w->registry, &(struct join_request){name, key_secret, token}, &full, on_done, w);

	if (outcome == JOIN_TAKEN)
		settle(w);
	free(name);
	return outcome;
}

static void expect_seats(struct world *w, int seats)
{
	commit(w, "[{\"name\":\"shop\",\"tcp\":\"a.example.com:443\"}]");
	struct monitor m = registry_monitor_find(w->registry, NULL, "shop")->m;

	m.quorum.seats = SEATS_MAX;
	for (m.domain = -1; m.domain <= DOMAIN_PROBE; m.domain++)
		assert_int_equal(registry_count_seats(w->registry, &m), seats);
}

static void a_region_has_one_seat_however_many_enrol(void **state)
{
	struct world *w = *state;
	struct problems problems = {0};
	json_t *in = json("{\"name\":\"cloud\"}");

	three_regions(w);
	assert_int_equal(registry_add_region(w->registry, in, &problems, on_done, w), 0);
	settle(w);
	json_decref(in);
	add_key(w, "{\"name\":\"a\",\"region\":\"cloud\"}", secret);
	add_key(w, "{\"name\":\"b\",\"region\":\"tokyo\"}", other_secret);
	expect_seats(w, 3);
	for (int i = 0; i < 5; i++)
		assert_int_equal(enrol(w, "b", i, other_secret), JOIN_TAKEN);
	expect_seats(w, 3);
	for (int i = 0; i < 5; i++)
		assert_int_equal(enrol(w, "a", i, secret), JOIN_TAKEN);
	expect_seats(w, 4);
}

static void a_key_has_limits(void **state)
{
	struct world *w = *state;

	three_regions(w);
	struct enrolment_key *key =
		add_key(w, "{\"name\":\"a\",\"region\":\"tokyo\",\"max_probes\":2}", secret);

	assert_int_equal(enrol(w, "a", 1, other_secret), JOIN_REFUSED);
	assert_int_equal(enrol(w, "ab", 1, secret), JOIN_REFUSED);
	assert_int_equal(enrol(w, "a", 1, secret), JOIN_TAKEN);
	assert_int_equal(enrol(w, "a", 2, secret), JOIN_TAKEN);
	assert_int_equal(enrol(w, "a", 3, secret), JOIN_BUSY);
	key->expires_wall_ms = clock_wall_ms() - 1;
	assert_int_equal(enrol(w, "a", 3, secret), JOIN_EXPIRED);
	assert_int_equal(enrol(w, "a", 1, secret), JOIN_AGAIN);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			a_region_has_one_seat_however_many_enrol, setup, teardown),
		cmocka_unit_test_setup_teardown(a_key_has_limits, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
