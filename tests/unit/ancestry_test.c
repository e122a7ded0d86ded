// SPDX-License-Identifier: MIT
/* After any change, the ancestors are those that a new search finds; and only few are searched. */
#include "tests/unit/provider_kit.h"

#include "coordinator/registry/receivers/silent_routes.h"
#include "coordinator/verdicts/ancestry.h"

#include <dlfcn.h>

#define N_SITES 8
#define STEPS   1500

static int resolved;

const struct registered *registry_parent(
	struct registry *r, const struct monitor *m, const char *text)
{
	typeof(registry_parent) *real = dlsym(RTLD_NEXT, "registry_parent");

	resolved++;
	return real(r, m, text);
}

static void set_paused(struct coordinator_kit *k, const struct registered *entry, bool is_paused)
{
	char by[] = "ops";
	const struct pause pause = {.by = by, .until_wall_ms = UNSET};

	if (is_paused)
		assert_int_equal(
			registry_pause(k->c.registry, entry, &pause, false, kit_done, k), 0);
	else
		registry_resume(k->c.registry, entry, by, NULL, kit_done, k);
	provider_finish(k, 0);
}

static void set_silent_route(struct coordinator_kit *k, bool is_providers, bool is_on)
{
	provider_put(k, &receivers_type, is_providers ? ORGANIZATION_DEFAULT : "customer-0",
		is_on ? parsed("{'routes': [{'name': 'quiet', 'services': ['lab'], 'silent': true%s}]}",
				is_providers ? ", 'organizations': ['all']" : "")
		      : json_object());
}

static void test_change_searches_only_its_descendants(void **state)
{
	struct coordinator_kit *k = *state;
	json_t *list = json_array();

	/* Each customer has two families of three, and all use the same names. */
	for (int i = 0; i < 20 * 6; i++) {
		json_t *m = parsed(
			"{'organization': 'customer-%d', 'name': 'site-%d', 'tcp': 'h%d.example:1'}",
			i / 6, i % 6, i);

		if (i % 3 > 0)
			json_object_set_new(m, "parents", parsed("['site-%d']", i % 6 / 3 * 3));
		json_array_append_new(list, m);
	}
	provider_apply(k, json_pack("{s:o}", "monitors", list));
	struct watched_monitor *child = verdicts_find(k->c.verdicts, &provider_site(k, 0, 1)->m.id);

	(void)parents_find_down_ancestor(child);
	for (int i = 0; i < 2; i++) {
		resolved = 0;
		set_paused(k, provider_site(k, 0, 0), i == 0);
		(void)parents_find_down_ancestor(child);
		assert_int_equal(child->n_ancestors, i);
		assert_int_equal(resolved, 2);
	}
	resolved = 0;
	set_silent_route(k, false, true);
	(void)parents_find_down_ancestor(child);
	assert_int_equal(resolved, 4);
}

/* A paused monitor has no watch, but still links its children to its own parents. */
static void test_removing_a_paused_parent_ends_the_chain(void **state)
{
	struct coordinator_kit *k = *state;
	json_t *list = json_array();

	for (int i = 0; i < 3; i++) {
		json_t *m = parsed(
			"{'organization': 'customer-0', 'name': 'site-%d', 'tcp': 'h%d.example:1'}",
			i, i);

		if (i > 0)
			json_object_set_new(m, "parents", parsed("['site-%d']", i - 1));
		json_array_append_new(list, m);
	}
	provider_apply(k, json_pack("{s:o}", "monitors", list));
	struct watched_monitor *child = verdicts_find(k->c.verdicts, &provider_site(k, 0, 2)->m.id);
	const struct id parent = provider_site(k, 0, 1)->m.id;

	set_paused(k, provider_site(k, 0, 1), true);
	ancestry_refresh(k->c.verdicts);
	assert_int_equal(child->n_ancestors, 1);
	provider_finish(k, registry_remove_monitor(k->c.registry, &parent, kit_done, k));
	ancestry_refresh(k->c.verdicts);
	assert_int_equal(child->n_ancestors, 0);
}

/* ---- random changes */

static unsigned draw(unsigned n)
{
	static uint64_t x = 1;

	x = x * 6364136223846793005U + 1442695040888963407U;
	return (unsigned)(x >> 33) % n;
}

static struct registered *any_site(struct registry *r)
{
	char name[16];

	snprintf(name, sizeof(name), "site-%u", draw(N_SITES));
	return registry_monitor_by_name(r, "customer-0", name);
}

/* A monitor may get another name, and names its parents in each of the possible ways. */
static json_t *draw_monitor(struct registry *r)
{
	static const char *const forms[] = {"site-", "customer-0/site-", "crm-"};
	unsigned number = draw(N_SITES);
	json_t *m =
		parsed("{'organization': 'customer-0', 'name': 'site-%u', 'external_id': 'crm-%u', "
		       "'service': '%s', 'tcp': 'h%u.example:1', 'parents': []}",
			draw(4) ? number : draw(N_SITES), number, draw(2) ? "lab" : "web", number);
	char id[ID_TEXT_SIZE];

	for (unsigned n = number > 0 ? draw(3) : 0; n > 0; n--) {
		const struct registered *by_id = draw(4) ? NULL : any_site(r);

		json_array_append_new(json_object_get(m, "parents"),
			by_id ? json_string(id_format(&by_id->m.id, id))
			      : json_sprintf("%s%u", forms[draw(3)], draw(number)));
	}
	return m;
}

/* The registry refuses many of these, such as circles. */
static void change_anything(struct coordinator_kit *k)
{
	struct registry *r = k->c.registry;
	const struct registered *entry = any_site(r);
	unsigned what = draw(10);
	json_t *list = json_array();
	struct plan *plan;

	for (unsigned n = 1 + draw(2); n > 0; n--)
		json_array_append_new(list, draw_monitor(r));
	if (what == 0)
		set_silent_route(k, draw(2), draw(2));
	else if (what <= 2 && entry)
		set_paused(k, entry, draw(3) == 0);
	else if (what == 3 && entry && registry_remove_monitor(r, &entry->m.id, kit_done, k) == 0)
		provider_finish(k, 0);
	else if (registry_plan(r, list, NULL, "", &plan, &(struct problems){0}) == 0)
		provider_finish(k, registry_commit(r, plan, kit_done, k));
	json_decref(list);
}

static bool descends(
	struct registry *r, const struct monitor *m, const struct monitor *from, int depth)
{
	for (size_t i = 0; i < m->parents.n && depth < N_SITES; i++) {
		const struct registered *parent = registry_parent(r, m, m->parents.item[i]);

		if (parent && (&parent->m == from || descends(r, &parent->m, from, depth + 1)))
			return true;
	}
	return false;
}

static const struct watched_monitor *wanted;
static int n_visits;

static void count_visit(struct watched_monitor *wd)
{
	n_visits += wd == wanted;
}

/* Returns the number of ancestors. */
static int check_ancestors(struct verdicts *v, const struct watched_monitor *child)
{
	struct registry *r = v->c->registry;
	int n = 0;

	for (struct watched_monitor *wd = v->watched; wd; wd = wd->hh.next) {
		int expected = wd != child && descends(r, &child->entry->m, &wd->entry->m, 0) &&
			       !silence_hides_parent(r, &wd->entry->m, &child->entry->m);
		int found = 0;

		for (int i = 0; i < child->n_ancestors; i++)
			found += child->ancestor[i] == wd;
		assert_int_equal(found, expected);
		wanted = child;
		n_visits = 0;
		ancestry_each_descendant(wd, count_visit);
		assert_int_equal(n_visits, expected);
		n += expected;
	}
	assert_int_equal(child->n_ancestors, n);
	return n;
}

static void test_ancestors_follow_random_changes(void **state)
{
	struct coordinator_kit *k = *state;
	int n = 0;

	for (int i = 0; i < STEPS; i++) {
		change_anything(k);
		ancestry_refresh(k->c.verdicts);
		for (const struct watched_monitor *wd = k->c.verdicts->watched; wd;
			wd = wd->hh.next)
			n += check_ancestors(k->c.verdicts, wd);
	}
	assert_in_range(n, STEPS, INT32_MAX);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_change_searches_only_its_descendants,
			provider_setup, provider_teardown),
		cmocka_unit_test_setup_teardown(test_removing_a_paused_parent_ends_the_chain,
			provider_setup, provider_teardown),
		cmocka_unit_test_setup_teardown(
			test_ancestors_follow_random_changes, provider_setup, provider_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
