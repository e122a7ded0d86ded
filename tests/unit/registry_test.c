// SPDX-License-Identifier: MIT
/* The registry on the memory store: what is accepted, what is refused and why, what survives. */
#include "tests/unit/registry_kit.h"

#include "coordinator/store/ledger.h"
#include "coordinator/store/store_clock.h"

#include "proto/base/clock.h"
#include "proto/base/text.h"
#include "tests/unit/registry_shortcuts.h"

#include <arpa/inet.h>

/* ---- tests */

static void test_tokens_fit_their_probe_only(void **state)
{
	struct world *w = *state;
	struct problems p = {0};
	char token[TOKEN_TEXT_SIZE], other[TOKEN_TEXT_SIZE];

	assert_int_equal(add_region(w, "{\"name\": \"tokyo\"}", &p), 0);
	settle(w);
	assert_int_equal(add_probe(w, "{\"name\": \"a\", \"region\": \"tokyo\"}", token, &p), 0);
	settle(w);
	assert_int_equal(add_probe(w, "{\"name\": \"b\", \"region\": \"tokyo\"}", other, &p), 0);
	settle(w);
	assert_true(registry_token_fits(registry_probe(w->registry, "a"), token));
	assert_false(registry_token_fits(registry_probe(w->registry, "a"), other));
	assert_false(registry_token_fits(registry_probe(w->registry, "a"), ""));
	assert_string_not_equal(registry_probe(w->registry, "a")->token_hash, token);
}

static void test_renewal_keeps_the_probe_and_voids_the_token(void **state)
{
	struct world *w = *state;
	struct problems p = {0};
	char token[TOKEN_TEXT_SIZE], renewed[TOKEN_TEXT_SIZE];
	json_t *in = json("{\"name\": \"a\", \"region\": \"tokyo\"}");
	uint32_t key;

	assert_int_equal(add_region(w, "{\"name\": \"tokyo\"}", &p), 0);
	settle(w);
	assert_int_equal(add_probe(w, "{\"name\": \"a\", \"region\": \"tokyo\"}", token, &p), 0);
	settle(w);
	key = registry_probe(w->registry, "a")->key;
	assert_int_equal(registry_add_probe(w->registry, in, true, renewed, &p, on_done, w), 0);
	settle(w);
	assert_int_equal(registry_probe(w->registry, "a")->key, key);
	assert_true(registry_token_fits(registry_probe(w->registry, "a"), renewed));
	assert_false(registry_token_fits(registry_probe(w->registry, "a"), token));
	json_decref(in);
}

static void test_objects_refused(void **state)
{
	static const struct {
		char what;
		const char *text, *path, *says;
	} cases[] = {
		{'r', "{\"name\": \"Tokyo\"}", "name", "lower-case"},
		{'r', "{\"name\": \"\"}", "name", ""},
		{'r', "{}", "name", "required"},
		{'r', "{\"name\": \"tokyo\"}", "name", "already"},
		{'r', "{\"name\": \"x\", \"colour\": 1}", "colour", "unknown"},
		{'p', "{\"name\": \"a\", \"region\": \"tokio\"}", "region", "did you mean 'tokyo'"},
		{'p', "{\"name\": \"a\"}", "region", "required"},
		{'p', "{\"name\": \"tokyo-1\", \"region\": \"tokyo\"}", "name", "already"},
	};
	struct world *w = *state;
	char token[TOKEN_TEXT_SIZE];

	three_regions(w);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct problems p = {0};
		int result = cases[i].what == 'r' ? add_region(w, cases[i].text, &p)
						  : add_probe(w, cases[i].text, token, &p);
		assert_int_equal(result, -1);
		if (strcmp(p.item[0].path, cases[i].path) != 0 ||
			!strstr(p.item[0].message, cases[i].says))
			fail_msg(
				"%s gave %s: %s", cases[i].text, p.item[0].path, p.item[0].message);
	}
}

static void test_plan_creates_updates_and_leaves_alone(void **state)
{
	static const char *const shop = "[{\"name\": \"shop\", \"external_id\": \"s1\", \"http\": "
					"\"https://shop.example.com/\"}]";
	struct world *w = *state;
	struct problems p;
	struct plan *made;
	struct id id;

	three_regions(w);
	commit(w, shop);
	assert_int_equal(w->last_change, CHANGED_MONITOR);
	id = monitor(w, "shop")->id;
	assert_int_equal(plan(w, shop, &made, &p), 0);
	assert_int_equal(made->item[0].kind, PLAN_UNCHANGED);
	registry_plan_free(made);
	commit(w, "[{\"name\": \"boutique\", \"external_id\": \"s1\","
		  " \"http\": \"https://shop.example.com/\"}]");
	assert_null(registry_monitor_by_name(w->registry, NULL, "shop"));
	assert_true(id_equal(&monitor(w, "boutique")->id, &id));
	assert_ptr_equal(
		&registry_monitor_find(w->registry, NULL, "s1")->m, monitor(w, "boutique"));
	assert_int_equal(registry_count_monitors(w->registry), 1);
}

static void test_revision_rises_with_what_a_check_could_notice(void **state)
{
	struct world *w = *state;

	three_regions(w);
	commit(w, "[{\"name\": \"m\", \"http\": \"https://a.example/\"}]");
	assert_int_equal(monitor(w, "m")->revision, 1);
	commit(w, "[{\"name\": \"m\", \"http\": \"https://a.example/\", \"memo\": \"call Ann\"}]");
	assert_int_equal(monitor(w, "m")->revision, 1);
	assert_string_equal(monitor(w, "m")->memo, "call Ann");
	commit(w, "[{\"name\": \"m\", \"http\": \"https://b.example/\"}]");
	assert_int_equal(monitor(w, "m")->revision, 2);
}

static void test_domain_is_the_coarsest_that_suffices(void **state)
{
	struct world *w = *state;
	struct problems p = {0};
	char token[TOKEN_TEXT_SIZE];

	three_regions(w);
	commit(w, "[{\"name\": \"three\", \"tcp\": \"a.example:1\", \"quorum\": {\"seats\": 3}}]");
	assert_int_equal(monitor(w, "three")->domain, DOMAIN_REGION);
	assert_int_equal(
		add_probe(w, "{\"name\": \"tokyo-2\", \"region\": \"tokyo\"}", token, &p), 0);
	settle(w);
	commit(w, "[{\"name\": \"japan\", \"tcp\": \"a.example:1\", \"quorum\": {\"seats\": 3},"
		  " \"regions\": [\"@japan\"]}]");
	assert_int_equal(monitor(w, "japan")->domain, DOMAIN_PROBE);
}

static void test_domain_asked_for(void **state)
{
	struct world *w = *state;
	struct problems p = {0};
	struct plan *made;
	char token[TOKEN_TEXT_SIZE];

	three_regions(w);
	assert_int_equal(
		add_probe(w, "{\"name\": \"tokyo-2\", \"region\": \"tokyo\"}", token, &p), 0);
	settle(w);
	commit(w, "[{\"name\": \"m\", \"tcp\": \"a.example:1\","
		  " \"quorum\": {\"domain\": \"region\"}}]");
	assert_int_equal(monitor(w, "m")->domain, DOMAIN_REGION);
	assert_int_equal(registry_count_seats(w->registry, monitor(w, "m")), 3);
	commit(w, "[{\"name\": \"m\", \"tcp\": \"a.example:1\","
		  " \"quorum\": {\"domain\": \"probe\"}}]");
	assert_int_equal(monitor(w, "m")->domain, DOMAIN_PROBE);
	assert_int_equal(registry_count_seats(w->registry, monitor(w, "m")), 4);
	commit(w, "[{\"name\": \"m\", \"tcp\": \"a.example:1\","
		  " \"quorum\": {\"domain\": \"auto\", \"seats\": 2}}]");
	assert_int_equal(monitor(w, "m")->domain, DOMAIN_REGION);
	assert_int_equal(registry_count_seats(w->registry, monitor(w, "m")), 2);

	/* What was accepted stays so when a probe has left; something else is judged anew. */
	commit(w, "[{\"name\": \"m\", \"tcp\": \"a.example:1\","
		  " \"quorum\": {\"seats\": 4, \"down\": 3}}]");
	assert_int_equal(registry_remove_probe(w->registry, "virginia-1", &p, on_done, w), 0);
	settle(w);
	commit(w, "[{\"name\": \"m\", \"tcp\": \"b.example:1\","
		  " \"quorum\": {\"seats\": 4, \"down\": 3}}]");
	assert_int_equal(plan(w,
				 "[{\"name\": \"m\", \"tcp\": \"b.example:1\","
				 " \"quorum\": {\"seats\": 4, \"down\": 2}}]",
				 &made, &p),
		-1);
	assert_string_equal(p.item[0].path, "monitors[0].quorum.seats");
}

/* Parents are known, in the registry or the request, and nobody's need leads back to itself. */
static void test_parents(void **state)
{
	static const struct {
		const char *text, *path, *says;
	} refused[] = {
		{"[{\"name\": \"x\", \"ping\": \"x\", \"parents\": [\"nobody\"]}]",
			"monitors[0].parents[0]",
			"no monitor of organization 'default' is called 'nobody'"},
		{"[{\"name\": \"x\", \"ping\": \"x\", \"parents\": [\"x\"]}]",
			"monitors[0].parents", "a circle: 'x' needs 'x'"},
		{"[{\"name\": \"x\", \"ping\": \"x\", \"organization\": \"acme\","
		 " \"parents\": [\"core\"]}]",
			"monitors[0].parents[0]", "of organization 'acme'"},
		/* over what is registered and what is in the request */
		{"[{\"name\": \"core\", \"ping\": \"c\", \"parents\": [\"shop\"]}]",
			"monitors[0].parents",
			"a circle: 'core' needs 'shop', which needs 'router', "
			"which needs 'core'"},
		{"[{\"name\": \"a\", \"ping\": \"x\", \"parents\": [\"b\"]},"
		 " {\"name\": \"b\", \"ping\": \"x\", \"parents\": [\"a\"]}]",
			"monitors[0].parents", "a circle: 'a' needs 'b', which needs 'a'"},
		{"[{\"name\": \"x\", \"ping\": \"x\", \"parents\": [\"core\", \"core\"]}]",
			"monitors[0].parents", "different"},
		{"[{\"name\": \"new core\", \"external_id\": \"core-1\", \"ping\": \"c\"}]",
			"monitors[0].name", "'router' names this monitor as a parent"},
	};
	struct world *w = *state;
	struct problems p;
	struct plan *made;

	commit(w, "[{\"name\": \"shop\", \"ping\": \"s\", \"parents\": [\"router-1\"]},"
		  " {\"name\": \"router\", \"external_id\": \"router-1\", \"ping\": \"r\","
		  " \"parents\": [\"core\"]},"
		  " {\"name\": \"core\", \"external_id\": \"core-1\", \"ping\": \"c\"}]");
	assert_ptr_equal(&registry_parent(w->registry, monitor(w, "shop"), "router-1")->m,
		monitor(w, "router"));
	assert_null(registry_parent(w->registry, monitor(w, "shop"), "nobody"));
	for (size_t i = 0; i < ARRAY_LEN(refused); i++) {
		memset(&p, 0, sizeof(p));
		if (plan(w, refused[i].text, &made, &p) == 0)
			fail_msg("accepted: %s", refused[i].text);
		if (strcmp(p.item[0].path, refused[i].path) != 0 ||
			!strstr(p.item[0].message, refused[i].says))
			fail_msg("%s gave %s: %s", refused[i].text, p.item[0].path,
				p.item[0].message);
	}
	/* renamed together with who names it; a revision does not rise for it */
	int64_t revision = monitor(w, "router")->revision;
	commit(w, "[{\"name\": \"new core\", \"external_id\": \"core-1\", \"ping\": \"c\"},"
		  " {\"name\": \"router\", \"external_id\": \"router-1\", \"ping\": \"r\","
		  " \"parents\": [\"new core\"]}]");
	assert_int_equal(monitor(w, "router")->revision, revision);
	assert_ptr_equal(&registry_parent(w->registry, monitor(w, "router"), "new core")->m,
		monitor(w, "new core"));
}

/* Before there is anybody, seats may be planned for. */
static void test_policy_before_probes(void **state)
{
	struct world *w = *state;

	commit(w, "[{\"name\": \"m\", \"tcp\": \"a.example:1\","
		  " \"quorum\": {\"seats\": 15, \"down\": 15}}]");
	assert_int_equal(registry_count_seats(w->registry, monitor(w, "m")), 0);
}

static void test_plans_refused_and_nothing_kept(void **state)
{
	static const struct {
		const char *text, *path, *says;
	} cases[] = {
		{"[{\"name\": \"x\", \"http\": \"https://x.example/\", \"regions\": [\"tokio\"]}]",
			"monitors[0].regions[0]", "did you mean 'tokyo'"},
		{"[{\"name\": \"x\", \"http\": \"https://x.example/\", \"regions\": "
		 "[\"@nippon\"]}]",
			"monitors[0].regions[0]", "set"},
		{"[{\"name\": \"x\", \"http\": \"https://x.example/\"},"
		 " {\"name\": \"x\", \"http\": \"https://y.example/\"}]",
			"monitors[1].name", "earlier"},
		{"[{\"name\": \"x\", \"tcp\": \"x.example:1\", \"quorum\": {\"seats\": 3, "
		 "\"down\": 4}}]",
			"monitors[0].quorum", ""},
		{"[{\"name\": \"x\", \"tcp\": \"x.example:1\", \"interval\": \"1s\", \"timeout\": "
		 "\"1s\","
		 " \"quorum\": {\"per_seat\": 3}},"
		 " {\"name\": \"y\", \"tcp\": \"x.example:2\", \"interval\": \"1s\", \"timeout\": "
		 "\"1s\","
		 " \"quorum\": {\"per_seat\": 3}}]",
			"monitors[0].interval", "checks per minute"},
		{"[{\"name\": \"x\", \"tcp\": \"x.example:1\", \"quorum\": {\"seats\": 4}}]",
			"monitors[0].quorum.seats",
			"4 seats need as many regions; 3 are there with a registered probe that "
			"may "
			"check it; accepted: at most 3, or no number, which uses all"},
		{"[{\"name\": \"x\", \"tcp\": \"x.example:1\", \"quorum\": {\"seats\": 4, "
		 "\"down\": 4}}]",
			"monitors[0].quorum.seats", "4 seats need as many regions"},
		{"[{\"name\": \"x\", \"tcp\": \"x.example:1\", \"quorum\": {\"down\": 4}}]",
			"monitors[0].quorum.down",
			"4 seats can never agree: there are 3 regions with a registered probe that "
			"may check it, and so 3 seats; accepted: at most 3, or register more "
			"probes "
			"first"},
		{"[{\"name\": \"x\", \"tcp\": \"x.example:1\", \"quorum\": {\"up\": 4}}]",
			"monitors[0].quorum.up", "4 seats can never agree"},
		{"[{\"name\": \"x\", \"tcp\": \"x.example:1\", \"regions\": [\"tokyo\"],"
		 " \"quorum\": {\"seats\": 2}}]",
			"monitors[0].quorum.seats", "2 seats need as many regions; 1 is there"},
		{"[{\"name\": \"x\", \"tcp\": \"x.example:1\", \"regions\": [\"@japan\"],"
		 " \"quorum\": {\"seats\": 3, \"domain\": \"probe\"}}]",
			"monitors[0].quorum.seats", "3 seats need as many probes; 2 are there"},
		{"[{\"name\": \"ok\", \"http\": \"https://x.example/\"},"
		 " {\"name\": \"bad\", \"http\": \"gopher://x\"}]",
			"monitors[1].", "http"},
	};
	struct world *w = *state;
	struct problems p;
	struct plan *made;

	three_regions(w);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		if (plan(w, cases[i].text, &made, &p) == 0)
			fail_msg("accepted: %s", cases[i].text);
		if (strncmp(p.item[0].path, cases[i].path, strlen(cases[i].path)) != 0 ||
			!strstr(p.item[0].message, cases[i].says))
			fail_msg(
				"%s gave %s: %s", cases[i].text, p.item[0].path, p.item[0].message);
	}
	assert_int_equal(registry_count_monitors(w->registry), 0);
}

static void test_two_changes_of_one_monitor_do_not_overtake(void **state)
{
	struct world *w = *state;
	struct problems p;
	struct plan *first, *second;

	three_regions(w);
	assert_int_equal(plan(w, "[{\"name\": \"m\", \"tcp\": \"a.example:1\"}]", &first, &p), 0);
	assert_int_equal(plan(w, "[{\"name\": \"m\", \"tcp\": \"b.example:1\"}]", &second, &p), 0);
	assert_int_equal(registry_commit(w->registry, first, on_done, w), 0);
	assert_int_equal(registry_commit(w->registry, second, on_done, w), -1);
	settle(w);
	assert_string_equal(monitor(w, "m")->target, "a.example:1");
}

static void test_a_region_in_use_stays(void **state)
{
	struct world *w = *state;
	struct problems p = {0};

	three_regions(w);
	assert_int_equal(try_remove(w, &region_type, "tokyo", &p), -1);
	assert_non_null(strstr(p.item[0].message, "tokyo-1"));
	memset(&p, 0, sizeof(p));
	assert_int_equal(registry_remove_probe(w->registry, "tokyo-1", &p, on_done, w), 0);
	settle(w);
	assert_int_equal(w->last_change, REMOVED_PROBE);
	assert_int_equal(try_remove(w, &region_type, "tokyo", &p), 0);
	settle(w);
	assert_null(registry_region(w->registry, "tokyo"));
}

static void test_the_last_region_of_a_set_in_use_stays(void **state)
{
	struct world *w = *state;
	struct problems p = {0};

	assert_int_equal(add_region(w, "{\"name\": \"tokyo\", \"sets\": [\"japan\"]}", &p), 0);
	settle(w);
	assert_int_equal(add_region(w, "{\"name\": \"osaka\", \"sets\": [\"japan\"]}", &p), 0);
	settle(w);
	commit(w, "[{\"name\": \"a\", \"tcp\": \"a.example:1\", \"regions\": [\"@japan\"]}]");
	assert_int_equal(try_remove(w, &region_type, "osaka", &p), 0);
	settle(w);
	assert_int_equal(try_remove(w, &region_type, "tokyo", &p), -1);
	assert_non_null(strstr(p.item[0].message, "monitor 'a' uses the set '@japan'"));
}

static int try_pause(struct world *w, const char *name, struct pause pause, bool keep_longer)
{
	return registry_pause(w->registry, registry_monitor_by_name(w->registry, NULL, name),
		&pause, keep_longer, on_done, w);
}

static struct pause pause_by(const char *by, const char *reason, int64_t until_wall_ms)
{
	return (struct pause){.until_wall_ms = until_wall_ms,
		.by = (char *)(uintptr_t)by,
		.reason = (char *)(uintptr_t)reason};
}

static void pause_it(struct world *w, const char *name, int64_t until_wall_ms)
{
	assert_int_equal(try_pause(w, name, pause_by("anna", "rack 7", until_wall_ms), false), 0);
	settle(w);
	assert_int_equal(w->last_change, CHANGED_MONITOR);
}

/* Beside the document: neither another one nor a restart ends a pause; its time does. */
static void test_a_pause_ends_by_its_time_or_by_hand(void **state)
{
	static const int64_t until_wall_ms = INT64_C(4000000000000);
	struct world *w = *state;
	struct registered *entry;
	struct registry *again;
	int told;

	three_regions(w);
	commit(w, "[{\"name\": \"m\", \"ping\": \"a.example\"}]");
	entry = registry_monitor_by_name(w->registry, NULL, "m");
	assert_true(registry_is_checked(entry));
	pause_it(w, "m", UNSET);
	assert_false(registry_is_checked(entry));
	registry_end_pauses(w->registry, INT64_MAX); /* it has no end of its own */
	assert_false(registry_is_checked(entry));
	pause_it(w, "m", until_wall_ms);
	commit(w, "[{\"name\": \"m\", \"ping\": \"b.example\"}]");
	assert_ptr_equal(registry_monitor_by_name(w->registry, NULL, "m"), entry);
	assert_false(registry_is_checked(entry));

	again = registry_open(w->store, 1000);
	entry = registry_monitor_by_name(again, NULL, "m");
	assert_true(registry_longest_pause(entry)->until_wall_ms == until_wall_ms);
	assert_string_equal(registry_longest_pause(entry)->by, "anna");
	assert_string_equal(registry_longest_pause(entry)->reason, "rack 7");
	registry_end_pauses(again, until_wall_ms - 1);
	assert_false(registry_is_checked(entry));
	registry_end_pauses(again, until_wall_ms);
	assert_true(registry_is_checked(entry));
	registry_close(again);

	told = w->told; /* listeners hear of the end, once */
	registry_end_pauses(w->registry, until_wall_ms + 5);
	registry_end_pauses(w->registry, until_wall_ms + 6);
	assert_int_equal(w->told, told + 1);
	pause_it(w, "m", until_wall_ms);
	entry = registry_monitor_by_name(w->registry, NULL, "m");
	registry_resume(w->registry, entry, "ben", NULL, on_done, w);
	settle(w);
	assert_true(registry_is_checked(entry));
	registry_resume(w->registry, entry, "ben", NULL, on_done, w);
	settle(w); /* so it is already */
	again = registry_open(w->store, 1000);
	assert_true(registry_is_checked(registry_monitor_by_name(again, NULL, "m")));
	registry_close(again);
}

static void count_object(void *arg, const struct id *id, const json_t *document)
{
	(void)id;
	(void)document;
	++*(int *)arg;
}

/* The commit of a monitor shows that the writes before it are done. */
static int stored_pauses(struct world *w)
{
	int n = 0;

	commit(w, "[{\"name\": \"m\", \"ping\": \"a.example\"}]");
	commit(w, "[{\"name\": \"m\", \"ping\": \"b.example\"}]");
	assert_int_equal(store_each(w->store, STORE_PAUSE, count_object, &n), 0);
	return n;
}

static void test_a_wrong_clock_deletes_no_pause(void **state)
{
	struct world *w = *state;
	int64_t now_wall_ms = clock_wall_ms(), day_ms = 86400000;

	three_regions(w);
	assert_int_equal(stored_pauses(w), 0);
	const struct registered *entry = registry_monitor_by_name(w->registry, NULL, "m");
	pause_it(w, "m", now_wall_ms + day_ms);
	registry_end_pauses(w->registry, now_wall_ms + 30 * day_ms);
	assert_true(registry_is_checked(entry));
	assert_int_equal(stored_pauses(w), 1);

	struct store_batch *b = store_batch_new(w->store);
	registry_forget_person(w->registry, "anna", "somebody", b);
	store_submit(w->store, b, STORE_EVENTUALLY, NULL, NULL);
	registry_end_pauses(w->registry, now_wall_ms);
	assert_false(registry_is_checked(entry));
	assert_string_equal(registry_longest_pause(entry)->by, "somebody");

	store_clock_skip(store_clock_of(w->store), 2 * day_ms);
	registry_end_pauses(w->registry, now_wall_ms + 2 * day_ms);
	assert_true(registry_is_checked(entry));
	assert_int_equal(stored_pauses(w), 0);
}

static void test_a_pause_goes_with_its_monitor(void **state)
{
	struct world *w = *state;
	struct id id;
	int left = 0;

	three_regions(w);
	commit(w, "[{\"name\": \"m\", \"ping\": \"a.example\", \"enabled\": false}]");
	id = monitor(w, "m")->id;
	assert_false(registry_is_checked(registry_monitor(w->registry, &id)));
	pause_it(w, "m", UNSET);
	assert_int_equal(registry_remove_monitor(w->registry, &id, on_done, w), 0);
	settle(w);
	registry_end_pauses(w->registry, INT64_MAX);
	assert_int_equal(store_each(w->store, STORE_PAUSE, count_object, &left), 0);
	assert_int_equal(left, 0);
}

static void expect_ended_span(void *arg, enum store_error error, const json_t *list)
{
	assert_int_equal(json_array_size(list), 1);
	assert_true(json_is_integer(json_object_get(json_array_get(list, 0), "to")));
	on_done(arg, error, &(struct id){{0}});
}

/* Nothing else writes the ledger here, as after a crash that follows the removal. */
static void test_removal_ends_the_last_span(void **state)
{
	struct world *w = *state;
	struct store_batch *b = store_batch_new(w->store);
	struct span_filter all = {.to_wall_s = INT64_MAX, .limit = 10};

	three_regions(w);
	commit(w, "[{\"name\": \"m\", \"ping\": \"a.example\"}]");
	all.monitor = monitor(w, "m")->id;
	store_begin_span(b, &(struct store_span){all.monitor, 1, 1, NULL});
	store_submit(w->store, b, STORE_EVENTUALLY, NULL, NULL);
	assert_int_equal(registry_remove_monitor(w->registry, &all.monitor, on_done, w), 0);
	settle(w);
	store_query_spans(w->store, &all, expect_ended_span, w);
	settle(w);
}

static void test_everything_is_there_again_after_a_restart(void **state)
{
	struct world *w = *state;
	struct registry *again;
	struct problems p = {0};
	char secret[KEY_TEXT_SIZE];
	json_t *key = json("{\"name\": \"ci\", \"role\": \"editor\"}");

	three_regions(w);
	commit(w, "[{\"name\": \"m\", \"ping\": \"a.example\", \"labels\": {\"tier\": \"gold\"}}]");
	assert_int_equal(registry_add_key(w->registry, key, secret, &p, on_done, w), 0);
	settle(w);
	again = registry_open(w->store, 1000);
	assert_non_null(again);
	assert_int_equal(registry_monitor_by_name(again, NULL, "m")->m.labels.n, 1);
	assert_string_equal(registry_probe(again, "osaka-1")->region, "osaka");
	assert_int_equal(registry_key(again, secret)->role, ROLE_EDITOR);
	assert_null(registry_key(again, "qk_wrong"));
	registry_close(again);
	json_decref(key);
}

/* ---- private regions and probes, and what probes announce */

static void announce(struct world *w, const char *probe, const char *text)
{
	struct capabilities can;
	struct problems p = {0};
	json_t *in = json(text);

	if (schema_decode(&capabilities_schema, SCHEMA_STRICT, in, &can, &p) == -1)
		fail_msg("%s: %s", p.item[0].path, p.item[0].message);
	assert_true(registry_announce(w->registry, registry_probe(w->registry, probe), &can, 1000));
	assert_false(
		registry_announce(w->registry, registry_probe(w->registry, probe), &can, 2000));
	assert_int_equal(registry_probe(w->registry, probe)->announced_wall_ms, 1000);
	schema_clear(&capabilities_schema, &can);
	json_decref(in);
}

static void private_places(struct world *w)
{
	struct problems p = {0};
	char token[TOKEN_TEXT_SIZE];

	three_regions(w);
	assert_int_equal(add_region(w,
				 "{\"name\": \"vault\", \"organization\": \"acme\", "
				 "\"sets\": [\"inside\"]}",
				 &p),
		0);
	settle(w);
	assert_int_equal(
		add_probe(w, "{\"name\": \"vault-1\", \"region\": \"vault\"}", token, &p), 0);
	settle(w);
	assert_int_equal(add_probe(w,
				 "{\"name\": \"tokyo-acme\", \"region\": \"tokyo\", "
				 "\"organization\": \"acme\"}",
				 token, &p),
		0);
	settle(w);
}

static void test_private_probe_serves_its_organization(void **state)
{
	static const struct {
		const char *monitor, *probes; /* that are eligible, in their order */
	} cases[] = {
		{"{\"name\": \"m\", \"ping\": \"a.example\"}", "osaka-1 tokyo-1 virginia-1 "},
		{"{\"name\": \"m\", \"ping\": \"a.example\", \"organization\": \"beta\"}",
			"osaka-1 tokyo-1 virginia-1 "},
		/* a private probe in a shared region is in "*", a private region is not */
		{"{\"name\": \"m\", \"ping\": \"a.example\", \"organization\": \"acme\"}",
			"osaka-1 tokyo-1 tokyo-acme virginia-1 "},
		{"{\"name\": \"m\", \"ping\": \"a.example\", \"organization\": \"acme\", "
		 "\"regions\": [\"vault\"]}",
			"vault-1 "},
		{"{\"name\": \"m\", \"ping\": \"a.example\", \"organization\": \"acme\", "
		 "\"regions\": [\"@inside\", \"tokyo\"]}",
			"tokyo-1 tokyo-acme vault-1 "},
		{"{\"name\": \"m\", \"ping\": \"a.example\", \"regions\": [\"tokyo\"]}",
			"tokyo-1 "},
	};
	struct world *w = *state;

	private_places(w);
	assert_string_equal(registry_probe(w->registry, "vault-1")->organization, "acme");
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		json_t *in = json_pack("[o]", json(cases[i].monitor));
		struct probe *probe = NULL;
		struct problems p = {0};
		char names[200] = "";
		struct plan *made;

		if (registry_plan(w->registry, in, NULL, "", &made, &p) == -1)
			fail_msg("%s: %s", p.item[0].path, p.item[0].message);
		while ((probe = registry_next_probe(w->registry, probe))) {
			if (registry_eligible(w->registry, probe, &made->item[0].m))
				strcat(strcat(names, probe->name), " ");
		}
		if (strcmp(names, cases[i].probes) != 0)
			fail_msg("%s: %s", cases[i].monitor, names);
		registry_plan_free(made);
		json_decref(in);
	}
}

static void test_private_things_are_refused_to_others(void **state)
{
	static const struct {
		char what;
		const char *text, *path, *says;
	} cases[] = {
		/* as if it did not exist */
		{'m', "[{\"name\": \"m\", \"ping\": \"a.example\", \"regions\": [\"vault\"]}]",
			"monitors[0].regions[0]", "'vault' is not a registered region"},
		{'m', "[{\"name\": \"m\", \"ping\": \"a.example\", \"regions\": [\"vaul\"]}]",
			"monitors[0].regions[0]", "'quorate region list' shows them"},
		{'m', "[{\"name\": \"m\", \"ping\": \"a.example\", \"regions\": [\"@inside\"]}]",
			"monitors[0].regions[0]", "no registered region is in the set '@inside'"},
		/* fixed for good */
		{'p',
			"{\"name\": \"tokyo-acme\", \"region\": \"tokyo\", \"organization\": "
			"\"beta\"}",
			"organization", "private to 'acme', and stays so"},
		{'p', "{\"name\": \"tokyo-1\", \"region\": \"tokyo\", \"organization\": \"beta\"}",
			"organization", "shared, and stays so"},
		{'p', "{\"name\": \"new\", \"region\": \"vault\", \"organization\": \"beta\"}",
			"organization", "region 'vault' is private to 'acme'"},
		{'p', "{\"name\": \"new\", \"region\": \"tokyo\", \"organization\": \"A B\"}",
			"organization", "lower-case"},
	};
	struct world *w = *state;

	private_places(w);
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		char token[TOKEN_TEXT_SIZE];
		struct problems p = {0};
		struct plan *made;
		int result = cases[i].what == 'm' ? plan(w, cases[i].text, &made, &p)
						  : add_probe(w, cases[i].text, token, &p);

		assert_int_equal(result, -1);
		if (strcmp(p.item[0].path, cases[i].path) != 0 ||
			!strstr(p.item[0].message, cases[i].says))
			fail_msg(
				"%s gave %s: %s", cases[i].text, p.item[0].path, p.item[0].message);
	}
}

static const struct registered *find(struct world *w, const char *organization, const char *text)
{
	return registry_monitor_find(w->registry, organization, text);
}

/* Two customers may give the same name and external_id; each finds its own monitor. */
static void test_names_belong_to_an_organization(void **state)
{
	struct world *w = *state;
	char several[64];

	commit(w, "[{\"name\": \"m\", \"ping\": \"a.example\", \"external_id\": \"e\"}]");
	commit(w, "[{\"name\": \"m\", \"ping\": \"b.example\", \"external_id\": \"e\", "
		  "\"organization\": \"acme\"}, {\"name\": \"own\", \"ping\": \"b.example\", "
		  "\"organization\": \"acme\"}]");
	assert_int_equal(registry_count_monitors(w->registry), 3);
	assert_string_equal(find(w, "default", "m")->m.target, "a.example");
	assert_string_equal(find(w, "acme", "m")->m.target, "b.example");
	assert_string_equal(find(w, "acme", "e")->m.target, "b.example");
	assert_string_equal(find(w, NULL, "acme/e")->m.target, "b.example");
	assert_string_equal(find(w, NULL, "default/m")->m.target, "a.example");
	assert_null(find(w, "acme", "default/m"));
	assert_null(find(w, "globex", "own"));
	assert_string_equal(find(w, NULL, "own")->m.target, "b.example"); /* there is only one */
	assert_null(find(w, NULL, "m"));
	assert_int_equal(registry_namesakes(w->registry, NULL, "m", several, sizeof(several)), 2);
	assert_string_equal(several, "default/m, acme/m");
}

/* A monitor that goes to another organization must not take a name from there. */
static void test_a_move_respects_names(void **state)
{
	struct world *w = *state;
	struct problems p = {0};
	struct plan *made;
	json_t *in = json_loads("[{\"name\": \"m\", \"ping\": \"a.example\", "
				"\"organization\": \"acme\"}]",
		0, NULL);

	commit(w, "[{\"name\": \"m\", \"ping\": \"a.example\"}]");
	commit(w, "[{\"name\": \"m\", \"ping\": \"b.example\", \"organization\": \"acme\"}]");
	assert_int_equal(
		registry_plan(w->registry, in, &find(w, "default", "m")->m.id, "", &made, &p), -1);
	assert_string_equal(p.item[0].path, "name");
	json_decref(in);
}

/* What is on its way to the disk counts as done. */
static void test_changes_at_the_same_time(void **state)
{
	static const char first[] = "[{\"name\": \"a\", \"ping\": \"a.example\", \"external_id\": "
				    "\"e\", \"regions\": [\"tokyo\"]}]",
			  second[] = "[{\"name\": \"b\", \"ping\": \"a.example\", \"external_id\": "
				     "\"e\"}]";
	struct world *w = *state;
	struct problems p = {0};
	struct plan *one, *two;
	char token[TOKEN_TEXT_SIZE];

	assert_int_equal(add_region(w, "{\"name\": \"tokyo\"}", &p), 0);
	settle(w);
	assert_int_equal(plan(w, first, &one, &p), 0);
	assert_int_equal(plan(w, second, &two, &p), 0);
	assert_int_equal(registry_commit(w->registry, one, on_done, w), 0);
	assert_int_equal(registry_commit(w->registry, two, on_done, w), -1);
	assert_int_equal(try_remove(w, &region_type, "tokyo", &p), -1);
	assert_non_null(strstr(p.item[0].message, "which is being registered right now"));
	settle(w);
	assert_int_equal(registry_remove_monitor(w->registry, &monitor(w, "a")->id, on_done, w), 0);
	settle(w);

	assert_int_equal(plan(w, first, &one, &p), 0);
	assert_int_equal(try_remove(w, &region_type, "tokyo", &p), 0);
	assert_int_equal(registry_commit(w->registry, one, on_done, w), -1);
	assert_int_equal(plan(w, first, &one, &p), -1);
	memset(&p, 0, sizeof(p));
	assert_int_equal(
		add_probe(w, "{\"name\": \"tokyo-1\", \"region\": \"tokyo\"}", token, &p), -1);
	settle(w);
}

static void expect_refused(struct world *w, const char *text, const char *says)
{
	struct problems p;
	struct plan *made;

	if (plan(w, text, &made, &p) == 0)
		fail_msg("%s was accepted", text);
	if (!strstr(p.item[0].message, says))
		fail_msg("%s: %s", text, p.item[0].message);
}

#define ACME(name, more)                                                                           \
	"{\"name\": \"" name "\", \"ping\": \"a.example\", \"organization\": \"acme\", "           \
	"\"interval\": \"60s\", \"quorum\": {\"seats\": 1}" more "}"

#define EVERY_10S(name)                                                                            \
	"[{\"name\": \"" name "\", \"ping\": \"" name ".example\", \"organization\": \"acme\", "   \
	"\"interval\": \"10s\"}]"

/* Each monitor asks for five seats, and gets three. */
static void test_quota_counts_the_seats_that_probes_fill(void **state)
{
	struct quotas quotas = quotas_none;
	struct world *w = *state;

	three_regions(w);
	quotas.checks = 54;
	registry_set_quotas(w->registry, &quotas);
	commit(w, EVERY_10S("a"));
	commit(w, EVERY_10S("b"));
	commit(w, EVERY_10S("c"));
	expect_refused(w, EVERY_10S("d"), "would make 72 checks per minute; its quota is 54");
}

/* What one organization uses up is still there for the others. */
static void test_quotas(void **state)
{
	static const char one[] = "[" ACME("a", "") "]", two[] = "[" ACME("b", "") "]",
			  third[] = "[" ACME("c", "") "]";
	struct quotas quotas = quotas_none;
	struct world *w = *state;
	struct problems p = {0};

	commit(w, one);
	commit(w, two);
	quotas.monitors = 2;
	registry_set_quotas(w->registry, &quotas);
	expect_refused(w, third, "organization 'acme' would have 3 monitors; its quota is 2");
	commit(w, "[{\"name\": \"c\", \"ping\": \"a.example\", \"organization\": \"globex\"}]");
	commit(w, "[{\"name\": \"c\", \"ping\": \"a.example\"}]");
	quotas.monitors = 1; /* acme is beyond it now, and can still be changed */
	registry_set_quotas(w->registry, &quotas);
	commit(w, "[" ACME("a", ", \"memo\": \"changed\"") "]");

	quotas = quotas_none;
	quotas.checks = 3;
	registry_set_quotas(w->registry, &quotas);
	commit(w, third);
	expect_refused(w, "[" ACME("d", "") "]", "would make 4 checks per minute; its quota is 3");
	expect_refused(w, "[" ACME("d", ", \"request\": {\"addresses\": \"all\"}") "]",
		"would make 7 checks per minute");
	commit(w, "[" ACME("d", ", \"enabled\": false") "]");
	quotas = quotas_none;
	quotas.checks_of_host = 3;
	registry_set_quotas(w->registry, &quotas);
	expect_refused(w, "[" ACME("e", "") "]", "would check a.example 4 times per minute");
	expect_refused(w,
		"[{\"name\": \"e\", \"http\": \"http://A.Example.:81/\", \"organization\": \"acme\", "
		"\"interval\": \"60s\", \"quorum\": {\"seats\": 1}}]",
		"would check a.example 4 times per minute");

	quotas = quotas_none;
	quotas.secrets = 1;
	registry_set_quotas(w->registry, &quotas);
	json_t *value = json("{\"value\": \"long enough\"}");
	assert_int_equal(registry_set_secret(w->registry, "acme/a", value, &p, on_done, w), 0);
	settle(w);
	assert_int_equal(registry_set_secret(w->registry, "acme/b", value, &p, on_done, w), -1);
	assert_non_null(strstr(p.item[0].message, "has 1 secrets, which is its quota"));
	memset(&p, 0, sizeof(p));
	assert_int_equal(registry_set_secret(w->registry, "globex/b", value, &p, on_done, w), 0);
	settle(w);
	json_decref(value);
}

#define EVERYWHERE "\"ipv4\": true, \"ipv6\": true"

static void test_what_nobody_would_check_is_refused(void **state)
{
	static const char inner[] = "[{\"name\": \"m\", \"tcp\": \"10.0.0.5:80\"}]";
	struct world *w = *state;
	struct problems p;
	struct plan *made;

	three_regions(w);
	announce(w, "tokyo-1", "{" EVERYWHERE "}");
	announce(w, "osaka-1", "{" EVERYWHERE ", \"types\": [\"ping\"]}");
	/* virginia-1 was never seen: it may be able */
	assert_int_equal(plan(w, inner, &made, &p), 0);
	registry_plan_free(made);
	announce(w, "virginia-1", "{" EVERYWHERE ", \"ports\": [\"443\"]}");
	assert_int_equal(plan(w, inner, &made, &p), -1);
	assert_string_equal(p.item[0].path, "monitors[0].type"); /* osaka comes first */
	assert_string_equal(p.item[0].message,
		"no probe of its regions would check it: osaka-1 (osaka) runs no checks of type "
		"tcp, "
		"tokyo-1 (tokyo) may not contact 10.0.0.5, virginia-1 (virginia) may not contact "
		"10.0.0.5; add tcp to the list 'types' in probe.yml, and reload the probe");
	/* paused: nobody is asked yet */
	assert_int_equal(plan(w,
				 "[{\"name\": \"m\", \"tcp\": \"10.0.0.5:80\", \"enabled\": "
				 "false}]",
				 &made, &p),
		0);
	registry_plan_free(made);
	/* one that allows it is enough, and the only voter */
	announce(w, "tokyo-1", "{" EVERYWHERE ", \"allow\": [\"10.0.0.0/8\"]}");
	commit(w, inner);
	assert_true(registry_eligible(
		w->registry, registry_probe(w->registry, "tokyo-1"), monitor(w, "m")));
	assert_false(registry_eligible(
		w->registry, registry_probe(w->registry, "virginia-1"), monitor(w, "m")));
	/* what is registered stays when its probes think otherwise */
	announce(w, "tokyo-1", "{" EVERYWHERE "}");
	assert_int_equal(plan(w, inner, &made, &p), 0);
	registry_plan_free(made);
	assert_int_equal(plan(w, "[{\"name\": \"m\", \"tcp\": \"10.0.0.5:80\", \"memo\": \"x\"}]",
				 &made, &p),
		0);
	registry_plan_free(made);
}

/* Each of the three probes would start MONITORS checks a second towards the host. */
/* N monitors "m0", "m1", … with this memo. */
static void commit_many(struct world *w, int n, const char *memo)
{
	json_t *in = json_array();
	struct problems p = {0};
	struct plan *made;

	for (int i = 0; i < n; i++)
		json_array_append_new(
			in, json_pack("{s:o, s:o, s:s}", "name", json_sprintf("m%d", i), "tcp",
				    json_sprintf("h%d.example:1", i), "memo", memo));
	assert_int_equal(registry_plan(w->registry, in, NULL, "", &made, &p), 0);
	assert_int_equal(registry_commit(w->registry, made, on_done, w), 0);
	json_decref(in);
}

/* It takes several turns of the loop, and other changes come in between. */
static void test_a_large_change_is_made_in_slices(void **state)
{
	struct world *w = *state;
	struct problems p = {0};
	struct plan *other;
	struct id last;

	three_regions(w);
	registry_set_loop(w->registry, w->loop);
	assert_int_equal(
		plan(w, "[{\"name\": \"m150\", \"tcp\": \"x.example:1\"}]", &other, &p), 0);
	commit_many(w, 200, "first");
	assert_int_equal(registry_commit(w->registry, other, on_done, w), -1);
	settle(w);
	assert_int_equal(registry_count_monitors(w->registry), 200);

	last = registry_monitor_by_name(w->registry, NULL, "m199")->m.id;
	commit_many(w, 200, "second");
	assert_int_equal(registry_remove_monitor(w->registry, &last, on_done, w), -1);
	settle(w);
	assert_string_equal(registry_monitor_by_name(w->registry, NULL, "m199")->m.memo, "second");
	assert_int_equal(registry_remove_monitor(w->registry, &last, on_done, w), 0);
	settle(w);
	assert_int_equal(registry_count_monitors(w->registry), 199);
}

static int plan_of_one_host(struct world *w, int monitors, struct plan **made, struct problems *p)
{
	char text[2000] = "[";

	for (int i = 0; i < monitors; i++)
		snprintf(text + strlen(text), sizeof(text) - strlen(text),
			"%s{\"name\": \"m%d\", \"tcp\": \"x.example:%d\", \"interval\": \"1s\", "
			"\"timeout\": \"1s\", \"quorum\": {\"seats\": 3}}",
			i > 0 ? ", " : "", i, i + 1);
	strcat(text, "]");
	return plan(w, text, made, p);
}

static void test_a_schedule_that_probes_cannot_keep_is_refused(void **state)
{
	struct world *w = *state;
	struct problems p;
	struct plan *made;

	three_regions(w);
	assert_int_equal(plan_of_one_host(w, 5, &made, &p), 0); /* no limit is known yet */
	registry_plan_free(made);
	announce(w, "tokyo-1",
		"{" EVERYWHERE ", \"min_interval_ms\": 1000, \"per_destination\": 100}");
	announce(w, "osaka-1",
		"{" EVERYWHERE ", \"min_interval_ms\": 1000, \"per_destination\": 4}");
	assert_int_equal(plan_of_one_host(w, 4, &made, &p), 0);
	registry_plan_free(made);
	assert_int_equal(plan_of_one_host(w, 5, &made, &p), -1);
	assert_string_equal(p.item[0].path, "monitors[0].interval");
	assert_string_equal(p.item[0].message,
		"all monitors of x.example would make 5.0 checks per second from each probe, and "
		"osaka-1 starts at most 4 towards one host (per_destination in its probe.yml); "
		"more probes also raise the limit");
}

static void test_an_announcement_is_kept(void **state)
{
	struct world *w = *state;
	struct problems p = {0};
	struct registry *again;
	struct probe *probe;

	three_regions(w);
	/* while the probe is being changed: the change must not bring the old one back */
	assert_int_equal(registry_drain_probe(w->registry, "tokyo-1", true, &p, on_done, w), 0);
	announce(w, "tokyo-1", "{" EVERYWHERE ", \"allow\": [\"10.0.0.0/8\"], \"per_second\": 7}");
	settle(w);
	probe = registry_probe(w->registry, "tokyo-1");
	assert_true(probe->drained);
	assert_int_equal(probe->announced.per_second, 7);
	assert_int_equal(probe->policy.n_allow, 1);
	assert_int_equal(add_region(w, "{\"name\": \"later\"}", &p), 0);
	settle(w); /* what was to be written eventually stands before it */
	again = registry_open(w->store, 1000);
	assert_int_equal(registry_probe(again, "tokyo-1")->announced.per_second, 7);
	assert_int_equal(registry_probe(again, "tokyo-1")->policy.n_allow, 1);
	assert_true(registry_probe(again, "tokyo-1")->drained);
	registry_close(again);
}

static void test_a_revoked_probe_has_no_secret(void **state)
{
	struct world *w = *state;
	struct problems p = {0};
	struct probe_secrets secrets = {.valid_ms = 60000};
	json_t *in = json("{\"name\": \"tokyo-2\", \"region\": \"tokyo\"}");
	struct join_request request = {.probe = (char[]){"tokyo-2"},
		.secret = secrets.join,
		.token = (char[]){"qpt_11111111111111111111"}};
	struct id id;

	three_regions(w);
	assert_int_equal(registry_admit_probe(w->registry, in, &secrets, &p, on_done, w), 0);
	settle(w);
	id = registry_probe(w->registry, "tokyo-2")->id;
	assert_int_equal(registry_revoke_probe(w->registry, "tokyo-2", &p, on_done, w), 0);
	settle(w);
	assert_null(registry_probe(w->registry, "tokyo-2")->token_hash);
	assert_false(registry_token_fits(registry_probe(w->registry, "tokyo-2"), secrets.token));
	assert_int_equal(registry_join_probe(w->registry, &request, on_done, w), JOIN_REFUSED);
	/* and may have others */
	assert_int_equal(registry_renew_probe(w->registry, "tokyo-2", &secrets, &p, on_done, w), 0);
	settle(w);
	assert_int_equal(registry_join_probe(w->registry, &request, on_done, w), JOIN_TAKEN);
	settle(w);
	assert_true(id_equal(&id, &registry_probe(w->registry, "tokyo-2")->id));
	json_decref(in);
}

/* ---- API keys */

static const struct api_key *add_key(struct world *w, const char *text, char secret[KEY_TEXT_SIZE])
{
	struct problems p = {0};
	json_t *in = json(text);

	if (registry_add_key(w->registry, in, secret, &p, on_done, w) == -1)
		fail_msg("%s: %s", p.item[0].path, p.item[0].message);
	json_decref(in);
	settle(w);
	return registry_key(w->registry, secret);
}

/* Expects that a key from TEXT is refused for its member PATH. */
static void refuse_key(struct world *w, const char *text, const char *path)
{
	char secret[KEY_TEXT_SIZE];
	struct problems p = {0};
	json_t *in = json(text);

	assert_int_equal(registry_add_key(w->registry, in, secret, &p, on_done, w), -1);
	assert_string_equal(p.item[0].path, path);
	json_decref(in);
}

static void test_a_key_is_for_one_some_or_all_organizations(void **state)
{
	static const struct {
		const char *key, *scope;
		enum role rights;
	} cases[] = {
		{"{\"name\": \"k\", \"role\": \"admin\", \"organization\": \"acme\"}", "acme",
			ROLE_ADMIN},
		{"{\"name\": \"k\", \"role\": \"admin\"}", NULL,
			ROLE_OPERATOR}, /* as older versions said it */
		{"{\"name\": \"k\", \"role\": \"operator\"}", NULL, ROLE_OPERATOR},
		{"{\"name\": \"k\", \"organizations\": [\"acme\"]}", "acme", ROLE_VIEWER},
		{"{\"name\": \"k\", \"organizations\": [\"acme\", \"globex\", \"acme\"]}",
			"acme\nglobex", ROLE_VIEWER},
		{"{\"name\": \"k\", \"organization\": \"initech\", \"organizations\": [\"acme\"]}",
			"initech\nacme", ROLE_VIEWER},
	};
	struct world *w = *state;
	char secret[KEY_TEXT_SIZE];

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct api_key *key = add_key(w, cases[i].key, secret);
		assert_int_equal(key->rights, cases[i].rights);
		assert_true(text_same(key->scope, cases[i].scope));
	}
	refuse_key(
		w, "{\"name\": \"k\", \"role\": \"operator\", \"organization\": \"acme\"}", "role");
	refuse_key(w, "{\"name\": \"k\", \"networks\": [\"192.0.2.1/24\"]}", "networks");
	refuse_key(w, "{\"name\": \"k\", \"expires_at\": \"2020-01-01T00:00:00Z\"}", "expires_at");
}

static void test_a_key_ends_and_stays_in_its_networks(void **state)
{
	struct world *w = *state;
	char secret[KEY_TEXT_SIZE], why[KEY_WHY_SIZE];
	const struct api_key *key = add_key(w,
		"{\"name\": \"k\", \"networks\": [\"192.0.2.0/24\", \"2001:db8::/32\"], "
		"\"expires_at\": "
		"\"2090-01-01T00:00:00Z\"}",
		secret);
	struct in6_addr inside, outside;
	int64_t end_wall_ms;

	assert_int_equal(time_parse("2090-01-01T00:00:00Z", &end_wall_ms), 0);
	assert_int_equal(inet_pton(AF_INET6, "::ffff:192.0.2.7", &inside), 1);
	assert_int_equal(inet_pton(AF_INET6, "::ffff:198.51.100.7", &outside), 1);
	assert_true(registry_key_permits(key, &inside, end_wall_ms - 1, why));
	assert_false(registry_key_permits(key, &inside, end_wall_ms, why));
	assert_non_null(strstr(why, "expired"));
	assert_false(registry_key_permits(key, &outside, end_wall_ms - 1, why));
	assert_non_null(strstr(why, "address"));
}

static void test_the_last_use_of_a_key_is_stored(void **state)
{
	struct world *w = *state;
	char secret[KEY_TEXT_SIZE], other[KEY_TEXT_SIZE];
	const struct api_key *key = add_key(w, "{\"name\": \"k\"}", secret);
	int64_t noon_wall_ms = INT64_C(1800000000000);
	struct registry *again;

	assert_int_equal(key->used_wall_ms, UNSET);
	registry_key_used(w->registry, key, noon_wall_ms);
	registry_key_used(w->registry, key, noon_wall_ms + KEY_USE_MS - 1); /* not worth a commit */
	add_key(w, "{\"name\": \"other\"}", other); /* its commit comes after that of the use */
	again = registry_open(w->store, 100);
	assert_int_equal(registry_key(again, secret)->used_wall_ms, noon_wall_ms);
	registry_close(again);
}

/* The store must not get a key back that is just being removed. */
static void test_a_removed_key_is_not_used_again(void **state)
{
	struct world *w = *state;
	char secret[KEY_TEXT_SIZE];
	const struct api_key *key = add_key(w, "{\"name\": \"k\"}", secret);
	struct registry *again;

	assert_int_equal(registry_remove(w->registry, &key_type, &key->id, &(struct problems){0},
				 on_done, w),
		0);
	registry_key_used(w->registry, key, INT64_C(1800000000000));
	settle(w);
	again = registry_open(w->store, 100);
	assert_null(registry_key(again, secret));
	registry_close(again);
}

static void test_the_use_of_a_key_does_not_undo_its_renewal(void **state)
{
	struct world *w = *state;
	char secret[KEY_TEXT_SIZE];
	const struct api_key *key = add_key(w, "{\"name\": \"k\"}", secret);
	struct api_key *renewed = object_copy(&key_type, key);
	const int64_t end_wall_ms = renewed->expires_wall_ms = INT64_C(1900000000000);
	struct registry *again;

	assert_int_equal(registry_replace(w->registry, &key_type, renewed, &(struct problems){0},
				 on_done, w),
		0);
	registry_key_used(w->registry, key, INT64_C(1800000000000));
	settle(w);
	add_key(w, "{\"name\": \"other\"}", (char[KEY_TEXT_SIZE]){0}); /* the last commit */
	again = registry_open(w->store, 100);
	assert_int_equal(registry_key(again, secret)->expires_wall_ms, end_wall_ms);
	registry_close(again);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
	const struct CMUnitTest tests[] = {
		TEST(test_tokens_fit_their_probe_only),
		TEST(test_renewal_keeps_the_probe_and_voids_the_token),
		TEST(test_objects_refused),
		TEST(test_plan_creates_updates_and_leaves_alone),
		TEST(test_revision_rises_with_what_a_check_could_notice),
		TEST(test_domain_is_the_coarsest_that_suffices),
		TEST(test_domain_asked_for),
		TEST(test_policy_before_probes),
		TEST(test_parents),
		TEST(test_plans_refused_and_nothing_kept),
		TEST(test_two_changes_of_one_monitor_do_not_overtake),
		TEST(test_a_region_in_use_stays),
		TEST(test_the_last_region_of_a_set_in_use_stays),
		TEST(test_removal_ends_the_last_span),
		TEST(test_everything_is_there_again_after_a_restart),
		TEST(test_a_pause_ends_by_its_time_or_by_hand),
		TEST(test_a_wrong_clock_deletes_no_pause),
		TEST(test_a_pause_goes_with_its_monitor),
		TEST(test_private_probe_serves_its_organization),
		TEST(test_private_things_are_refused_to_others),
		TEST(test_names_belong_to_an_organization),
		TEST(test_a_move_respects_names),
		TEST(test_changes_at_the_same_time),
		TEST(test_quotas),
		TEST(test_quota_counts_the_seats_that_probes_fill),
		TEST(test_what_nobody_would_check_is_refused),
		TEST(test_a_schedule_that_probes_cannot_keep_is_refused),
		TEST(test_a_large_change_is_made_in_slices),
		TEST(test_an_announcement_is_kept),
		TEST(test_a_revoked_probe_has_no_secret),
		TEST(test_a_key_is_for_one_some_or_all_organizations),
		TEST(test_a_key_ends_and_stays_in_its_networks),
		TEST(test_the_last_use_of_a_key_is_stored),
		TEST(test_a_removed_key_is_not_used_again),
		TEST(test_the_use_of_a_key_does_not_undo_its_renewal),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
