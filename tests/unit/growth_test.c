// SPDX-License-Identifier: MIT
/* What is done for one customer takes no more work when there are many others. */
#include "tests/unit/provider_kit.h"

#include "coordinator/alerts/routing_cache.h"
#include "coordinator/fleet/orders.h"
#include "coordinator/notify/notify_internal.h"
#include "coordinator/registry/files/emptied.h"
#include "coordinator/registry/receivers/label_routes.h"
#include "coordinator/registry/maintenance.h"
#include "coordinator/registry/mutes.h"
#include "coordinator/registry/reporting/objectives.h"
#include "coordinator/registry/receivers/receivers_people.h"
#include "coordinator/reports/ledger_reading.h"
#include "coordinator/reports/objectives_internal.h"
#include "coordinator/statuspages/internal.h"
#include "quorate/duration.h"

#include <dlfcn.h>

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

static size_t lookup_work(struct coordinator_kit *k)
{
	struct registry *r = k->c.registry;
	const struct monitor *m = &provider_site(k, 0, 0)->m;
	const struct former_monitor former = former_of(provider_site(k, 0, 0));
	struct tenure_walk w = {.of = &former, .id = m->id, .to_s = clock_wall_ms() / 1000};
	const struct receivers *rc = registry_receivers(r, m->organization);
	struct ledger_reading ledger = {0};

	assert_true(tenure_next(&w));
	compared = 0;
	assert_non_null(registry_mute_of(r, m, clock_wall_ms()));
	assert_non_null(registry_maintenance_of(r, m));
	ledger_exclude(&ledger, r, &w);
	assert_int_equal(ledger.n, 1);
	ledger_clear(&ledger);
	json_decref(label_routes_find(r, rc));
	return compared;
}

static void add_periods(struct coordinator_kit *k, int customer)
{
	char from[TIME_TEXT_SIZE], to[TIME_TEXT_SIZE];

	time_format(clock_wall_ms() - 2 * HOUR_MS, from);
	time_format(clock_wall_ms() - HOUR_MS, to);
	provider_add(k, customer, customer, 1);
	provider_put(k, &mute_type, NULL,
		parsed("{'organization': 'customer-%d', 'for': '1h'}", customer));
	provider_put(k, &maintenance_type, NULL,
		parsed("{'organization': 'customer-%d', 'for': '1h'}", customer));
	provider_put(k, &exclusion_type, NULL,
		parsed("{'organization': 'customer-%d', 'from': '%s', 'to': '%s', 'reason': 'power cut'}",
			customer, from, to));
}

static void test_periods_of_other_customers_are_not_examined(void **state)
{
	struct coordinator_kit *k = *state;

	add_periods(k, 0);
	provider_put(k, &receivers_type, "customer-0", json_object());
	size_t alone = lookup_work(k);

	for (int i = 1; i <= 10; i++)
		add_periods(k, i);
	assert_int_equal(lookup_work(k), alone);
}

/* Which mute applies decides whether the provider is still notified, so ties must not change. */
static void test_oldest_of_equal_mutes_applies_with_and_without_owner(void **state)
{
	static const char *const selectors[] = {
		"'organization': 'customer-0'", "'organization': '*', 'services': ['web']"};
	struct coordinator_kit *k = *state;
	struct registry *r = k->c.registry;
	char to[TIME_TEXT_SIZE];
	struct problems p = {0};

	provider_add(k, 0, 1, 1);
	time_format(clock_wall_ms() + HOUR_MS, to);
	for (int i = 0; i < 4; i++)
		provider_put(k, &mute_type, NULL,
			parsed("{%s, 'to': '%s', 'reason': '%d'}", selectors[i % 2], to, i));
	assert_string_equal(registry_mute_of(r, &provider_site(k, 1, 0)->m, 0)->reason, "1");
	for (int i = 0; i < 4; i++) {
		const struct mute *mute = registry_mute_of(r, &provider_site(k, 0, 0)->m, 0);

		assert_int_equal(mute->reason[0], '0' + i);
		provider_finish(k, registry_remove(r, &mute_type, &mute->id, &p, kit_done, k));
	}
	assert_null(registry_mute_of(r, &provider_site(k, 0, 0)->m, 0));
}

static void test_mute_with_many_ids_is_not_searched(void **state)
{
	struct coordinator_kit *k = *state;
	json_t *mute = parsed("{'organization': 'customer-0', 'for': '1h', 'monitors': []}");

	provider_add(k, 0, 0, 200);
	for (int i = 0; i < 200; i += 2)
		json_array_append_new(
			json_object_get(mute, "monitors"), json_sprintf("site-%d", i));
	provider_put(k, &mute_type, NULL, mute);
	for (int i = 0; i < 200; i++) {
		const struct monitor *m = &provider_site(k, 0, i)->m;

		compared = 0;
		assert_int_equal(registry_mute_of(k->c.registry, m, 0) != NULL, i % 2 == 0);
		assert_in_range(compared, 0, 5);
	}
}

static void add_objectives(struct coordinator_kit *k, int first, int last)
{
	json_t *list = json_array();

	provider_add(k, first, last, 5);
	for (int i = first; i <= last; i++)
		json_array_append_new(list,
			parsed("{'organization': 'customer-%d', 'name': 'gold', 'labels': {'tier': 'gold'}, 'target': 99.9}",
				i));
	provider_apply(k, json_pack("{s:o}", "objectives", list));
}

static void await_count(struct coordinator_kit *k)
{
	const struct objectives *os = k->c.objectives;

	while (os->again || os->counts || os->reads || os->n_missing > 0)
		event_base_loop(loop_base(k->c.loop), EVLOOP_ONCE);
}

/* The first count also reads the ledgers, so the second one is measured. */
static size_t count_work(struct coordinator_kit *k)
{
	await_count(k);
	compared = 0;
	objectives_count(k->c.objectives);
	await_count(k);
	size_t work = compared;

	for (const struct standing *s = k->c.objectives->standings; s; s = s->hh.next)
		assert_int_equal(s->monitors, 5);
	return work;
}

static void test_count_of_objectives_grows_with_the_customers(void **state)
{
	add_objectives(*state, 0, 3);
	size_t few = count_work(*state);

	add_objectives(*state, 4, 39);
	assert_in_range(count_work(*state), 1, 12 * few);
}

static struct alert_condition confirmed_down(void *arg UNUSED, const struct id *subject UNUSED)
{
	return (struct alert_condition){
		.outage = {.phase = OUTAGE_DOWN, .view = ALERT_DOWN, .is_watched = true}};
}

static void record_outages(struct coordinator_kit *k, int customer, int n)
{
	for (int i = 0; i < n; i++)
		alerts_record_outage(k->c.alerts, &provider_site(k, customer, i)->m.id, true);
}

/* Three of the objective's five monitors are down, and muted. */
static size_t causes_work(struct coordinator_kit *k)
{
	const struct objective *o =
		objects_named(k->c.registry, &objective_type, "customer-0/gold");
	struct strings woken = {0};

	compared = 0;
	struct planner_causes causes = alerts_count_causes(k->c.alerts, o, false, clock_wall_ms());
	alerts_list_woken(k->c.alerts, o, &woken);
	assert_int_equal(causes.handled, 3);
	assert_int_equal(causes.unhandled + causes.unconfirmed + woken.n, 0);
	return compared;
}

static void test_objective_does_not_examine_the_outages_of_others(void **state)
{
	struct coordinator_kit *k = *state;

	add_objectives(k, 0, 0);
	provider_add(k, 1, 1, 300);
	provider_put(k, &mute_type, NULL, parsed("{'organization': 'customer-0', 'for': '1h'}"));
	alerts_set_conditions(k->c.alerts, confirmed_down, NULL, NULL, NULL);
	record_outages(k, 0, 3);
	size_t alone = causes_work(k);

	record_outages(k, 1, 300);
	assert_in_range(causes_work(k), 1, alone + 50);
}

/* The objective of customer-0 and the provider's route both lose their last monitor. */
static size_t removal_steps(struct coordinator_kit *k)
{
	struct plan_item item = {.kind = PLAN_REMOVE, .m = {.id = provider_site(k, 0, 0)->m.id}};
	const struct plan plan = {.item = &item, .n = 1};
	struct emptied *e = emptied_new(k->c.registry, &plan, NULL, "name");
	json_t *out = json_object();
	size_t n = 0;

	while (emptied_step(e))
		n++;
	emptied_warn(e, 0, out);
	assert_int_equal(json_array_size(json_object_get(out, "warnings")), 2);
	emptied_free(e);
	json_decref(out);
	return n;
}

static void test_removal_examines_its_owner_and_the_provider(void **state)
{
	struct coordinator_kit *k = *state;

	provider_add(k, 0, 0, 1);
	provider_put(k, &objective_type, NULL,
		parsed("{'organization': 'customer-0', 'name': 'all', 'target': 99.9}"));
	provider_put(k, &receivers_type, ORGANIZATION_DEFAULT,
		parsed("{'routes': [{'name': 'web', 'organizations': ['customer-0'], 'services': ['web'], 'silent': true}]}"));
	size_t alone = removal_steps(k);

	add_objectives(k, 1, 10);
	assert_int_equal(removal_steps(k), alone);
}

static void test_monitors_are_visited_only_when_a_pause_ends(void **state)
{
	struct coordinator_kit *k = *state;
	struct registry *r = k->c.registry;
	const int64_t now_ms = clock_wall_ms();
	char by[] = "ops";

	provider_add(k, 0, 0, 3);
	registry_end_pauses(r, now_ms);
	for (int i = 0; i < 3; i++) {
		const struct pause pause = {.by = by, .until_wall_ms = now_ms + (i + 1) * HOUR_MS};

		provider_finish(
			k, registry_pause(r, provider_site(k, 0, i), &pause, false, kit_done, k));
	}
	/* A visit would find this end, which the registry has not been told. */
	struct pause *last = provider_site(k, 0, 2)->pauses.item;
	last->until_wall_ms = now_ms;
	registry_end_pauses(r, now_ms + HOUR_MS - 1);
	assert_false(last->lapsed);
	last->until_wall_ms = now_ms + 3 * HOUR_MS;

	/* The last step sets the clock back. */
	for (int step = 1; step <= 4; step++) {
		registry_end_pauses(r, now_ms + step % 4 * HOUR_MS);
		for (int i = 0; i < 3; i++)
			assert_int_equal(registry_is_checked(provider_site(k, 0, i)), i < step % 4);
	}
}

/* Gives ORGANIZATION one chat. The outbox borrows CONF. */
static void set_chat(
	struct coordinator_kit *k, const char *organization, int room, struct channel_conf *conf)
{
	json_t *channel = parsed("{'name': 'chat', 'slack': 'https://127.0.0.1/%d'}", room);
	struct problems p = {0};

	assert_int_equal(notify_decode_draft(k->c.registry, organization, channel, conf, &p), 0);
	notify_configure_for(k->c.notify, organization, conf, 1);
	json_decref(channel);
}

/* A bit for each of two customers whose routing is new. All its alerts are then planned again. */
static unsigned rebuilt_routings(struct coordinator_kit *k)
{
	uint64_t known = k->c.alerts->n_routings;
	unsigned first = routing_cache_get(k->c.alerts, "customer-0", 0)->number > known;

	return first | (routing_cache_get(k->c.alerts, "customer-1", 0)->number > known) << 1;
}

static void test_new_address_plans_only_the_alerts_that_can_reach_it(void **state)
{
	struct coordinator_kit *k = *state;
	struct channel_conf conf[4];

	set_chat(k, "customer-1", 1, &conf[0]);
	set_chat(k, ORGANIZATION_DEFAULT, 2, &conf[1]);
	assert_int_equal(rebuilt_routings(k), 3);
	set_chat(k, "customer-1", 3, &conf[2]);
	assert_int_equal(rebuilt_routings(k), 2);
	set_chat(k, ORGANIZATION_DEFAULT, 4, &conf[3]);
	assert_int_equal(rebuilt_routings(k), 3);
	notify_configure(k->c.notify, NULL, 0);
	assert_int_equal(rebuilt_routings(k), 3);
	notify_configure_for(k->c.notify, "customer-1", NULL, 0);
	notify_configure_for(k->c.notify, ORGANIZATION_DEFAULT, NULL, 0);
	for (size_t i = 0; i < ARRAY_LEN(conf); i++)
		schema_clear(&channel_conf_schema, &conf[i]);
}

static int n_orders_sought, n_orders_repeated;

bool order_log_again(struct order_log *log, const struct id *monitor)
{
	typeof(order_log_again) *real = dlsym(RTLD_NEXT, "order_log_again");
	bool found = real(log, monitor);

	n_orders_sought++;
	n_orders_repeated += found;
	return found;
}

static void test_new_secret_is_offered_only_to_voters(void **state)
{
	struct coordinator_kit *k = *state;

	for (int i = 0; i < 12; i++)
		kit_add_probe(k, i);
	provider_put(k, &secret_type, "customer-0/token", parsed("{'value': 'first value'}"));
	provider_apply(k,
		json_pack("{s:o}", "monitors",
			provider_sites(json_array(), 0, 20,
				", 'quorum': {'seats': 3}, 'request': {'headers': {'X-Token': {'secret': 'customer-0/token'}}}")));
	provider_put(k, &secret_type, "customer-0/token", parsed("{'value': 'second value'}"));
	assert_int_equal(n_orders_repeated, 3 * 20);
	assert_int_equal(n_orders_sought, 3 * 20);
}

/* The work until the change of the last of 20 monitors has begun a mass flip in their organization. */
static size_t mass_flip_work(struct coordinator_kit *k, int customer)
{
	for (int i = 0; i < MASS_FLIP_MONITORS_MIN; i++) {
		struct watched_monitor *wd =
			verdicts_find(k->c.verdicts, &provider_site(k, customer, i)->m.id);

		wd->w->turning = true;
		wd->w->held = false;
		wd->turned_at_ms = clock_now_ms() - HOUR_MS;
		compared = 0;
		mass_flips_update(wd, false, clock_now_ms());
	}
	size_t work = compared;

	for (int i = 0; i < MASS_FLIP_MONITORS_MIN; i++)
		assert_false(id_is_zero(
			&verdicts_find(k->c.verdicts, &provider_site(k, customer, i)->m.id)
				 ->mass.id));
	return work;
}

static void test_mass_flip_of_a_customer_visits_its_own_monitors(void **state)
{
	struct coordinator_kit *k = *state;

	provider_add(k, 0, 19, MASS_FLIP_MONITORS_MIN);
	size_t first = mass_flip_work(k, 0);
	struct watched_monitor *other = verdicts_find(k->c.verdicts, &provider_site(k, 2, 0)->m.id);

	other->w->turning = true;
	assert_int_equal(mass_flip_work(k, 1), first);
	assert_true(id_is_zero(&other->mass.id));
}

static size_t n_channel_lists;

json_t *receivers_channels(const struct receivers *rc)
{
	typeof(receivers_channels) *real = dlsym(RTLD_NEXT, "receivers_channels");

	n_channel_lists++;
	return real(rc);
}

static size_t channel_secret_work(struct coordinator_kit *k)
{
	struct secret secret = *registry_secret(k->c.registry, "customer-0/chat");
	char invalid[] = "no URL";
	struct problems p = {0};

	secret.value = invalid;
	n_channel_lists = 0;
	notify_check_secret(k->c.registry, &secret, &p);
	assert_int_equal(p.total, 1);
	return n_channel_lists;
}

static void test_secret_is_tried_only_in_the_channels_of_its_owner(void **state)
{
	struct coordinator_kit *k = *state;
	size_t alone = 0;

	for (int i = 0; i < 10; i++) {
		char *owner = mem_printf("customer-%d", i), *name = mem_printf("%s/chat", owner);

		provider_put(
			k, &secret_type, name, parsed("{'value': 'https://chat.example/room'}"));
		provider_put(k, &receivers_type, owner,
			parsed("{'channels': [{'name': 'chat', 'slack': {'secret': '%s'}}]}",
				name));
		alone = i == 0 ? channel_secret_work(k) : alone;
		free(owner);
		free(name);
	}
	assert_int_equal(channel_secret_work(k), alone);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_walk_of_one_organization_keeps_its_order,
			provider_setup, provider_teardown),
		cmocka_unit_test_setup_teardown(test_status_page_surveys_its_own_organization,
			provider_setup, provider_teardown),
		cmocka_unit_test_setup_teardown(test_periods_of_other_customers_are_not_examined,
			provider_setup, provider_teardown),
		cmocka_unit_test_setup_teardown(
			test_oldest_of_equal_mutes_applies_with_and_without_owner, provider_setup,
			provider_teardown),
		cmocka_unit_test_setup_teardown(
			test_mute_with_many_ids_is_not_searched, provider_setup, provider_teardown),
		cmocka_unit_test_setup_teardown(test_count_of_objectives_grows_with_the_customers,
			provider_setup, provider_teardown),
		cmocka_unit_test_setup_teardown(
			test_objective_does_not_examine_the_outages_of_others, provider_setup,
			provider_teardown),
		cmocka_unit_test_setup_teardown(test_removal_examines_its_owner_and_the_provider,
			provider_setup, provider_teardown),
		cmocka_unit_test_setup_teardown(test_monitors_are_visited_only_when_a_pause_ends,
			provider_setup, provider_teardown),
		cmocka_unit_test_setup_teardown(
			test_new_address_plans_only_the_alerts_that_can_reach_it, provider_setup,
			provider_teardown),
		cmocka_unit_test_setup_teardown(test_new_secret_is_offered_only_to_voters,
			provider_setup, provider_teardown),
		cmocka_unit_test_setup_teardown(
			test_mass_flip_of_a_customer_visits_its_own_monitors, provider_setup,
			provider_teardown),
		cmocka_unit_test_setup_teardown(
			test_secret_is_tried_only_in_the_channels_of_its_owner, provider_setup,
			provider_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
