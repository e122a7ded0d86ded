// SPDX-License-Identifier: MIT
/* What is done for one customer takes no more work when there are many others. */
#include "tests/unit/provider_kit.h"

#include "coordinator/statuspages/internal.h"

/* The names of the monitors in SCOPE after AFTER, by their last character. */
static const char *walked(struct coordinator_kit *k, const char *scope, struct id after)
{
	static char names[16];
	size_t n = 0;

	for (const struct registered *e;
		(e = registry_next_monitor_in(k->c.registry, scope, &after)); after = e->m.id)
		names[n++] = e->m.name[strlen("site-")];
	names[n] = '\0';
	return names;
}

static void test_walk_of_one_organization_keeps_its_order(void **state)
{
	struct coordinator_kit *k = *state;
	const struct id start = {0};

	provider_add(k, 0, 2, 4);
	assert_string_equal(walked(k, "customer-1", start), "0123");
	assert_string_equal(walked(k, "nobody", start), "");
	assert_string_equal(walked(k, "customer-0\ncustomer-1", start), "012301230123");
	/* A client that pages through a list must not get an edited monitor twice. */
	provider_apply(k, json_pack("{s:o}", "monitors",
				  provider_sites(json_array(), 1, 2, ", 'interval': '5m'")));
	assert_string_equal(walked(k, "customer-1", start), "0123");
	assert_string_equal(walked(k, "customer-1", provider_site(k, 0, 3)->m.id), "0123");
	assert_string_equal(walked(k, "customer-1", provider_site(k, 2, 0)->m.id), "");

	const struct id removed = provider_site(k, 1, 1)->m.id;
	provider_finish(k, registry_remove_monitor(k->c.registry, &removed, kit_done, k));
	assert_string_equal(walked(k, "customer-1", removed), "23");
}

static size_t survey_work(struct coordinator_kit *k, size_t n_members)
{
	struct shown *page = shown_of(k->c.statuspages, statuspages_at(k->c.statuspages, "shop"));

	survey_leave(page);
	compared = 0;
	survey_start(page);
	while (page->survey)
		event_base_loop(loop_base(k->c.loop), EVLOOP_ONCE);
	assert_int_equal(page->past->n_members, n_members);
	return compared;
}

static void test_status_page_surveys_its_own_organization(void **state)
{
	struct coordinator_kit *k = *state;

	k->c.statuspages = statuspages_open(&k->c);
	provider_add(k, 0, 0, 5);
	provider_put(k, &status_page_type, NULL,
		parsed("{'organization': 'customer-0', 'name': 'shop', "
		       "'components': [{'name': 'Web', 'services': ['web']}]}"));
	size_t alone = survey_work(k, 5);

	provider_add(k, 1, 10, 50);
	provider_add(k, 0, 0, 6);
	assert_in_range(survey_work(k, 6), 1, alone + 200);
	statuspages_close(k->c.statuspages);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_walk_of_one_organization_keeps_its_order,
			provider_setup, provider_teardown),
		cmocka_unit_test_setup_teardown(test_status_page_surveys_its_own_organization,
			provider_setup, provider_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
