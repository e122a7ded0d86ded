// SPDX-License-Identifier: MIT
/*
 * Runs every row of object_types[] through the same laws. Monitors and probes are not staged like the others, so the laws of
 * transactions are tested for them in registry_test.c, and those of files in the end-to-end test export_law.
 */
#include "tests/unit/object_kit.h"
#include "tests/unit/size.h"

#include "coordinator/registry/files/apply.h"
#include "coordinator/registry/access/secret_urls.h"
#include "proto/monitor/files.h"

/* ---- the laws of each kind */

static void survives_a_restart(void **state)
{
	struct world *w = *state;
	struct id id = put(w, "acme", "first", NULL), again = put(w, "acme", "second", &id);
	char *before = everything(w);

	assert_true(id_equal(&id, &again));
	restart(w);
	assert_non_null(sample->type->next ? find_unstaged(w)
					   : objects_get(w->registry, sample->type, &id));
	expect_everything(w, before);
}

static void a_dry_run_changes_nothing(void **state)
{
	struct world *w = *state;
	struct id id = put(w, "acme", "first", NULL);
	char *before = everything(w);
	struct transaction *t = begin(w, NULL);

	assert_int_equal(stage(t, sample, "acme", 1, "second", &id)->kind, PLAN_UPDATE);
	assert_int_equal(stage(t, sample, "globex", 2, "second", NULL)->kind, PLAN_CREATE);
	assert_int_equal(transaction_check(t, &problems), 0);
	expect_everything(w, mem_strdup(before));
	transaction_free(t);
	expect_audit(w, NULL, 10, "second", false);
	restart(w);
	expect_everything(w, before);
}

static void the_audit_log_shows_what_changed(void **state)
{
	struct world *w = *state;
	struct id id = put(w, "acme", "first", NULL);

	expect_audit(w, "acme", 1, "\"verb\":\"created\"", true);
	put(w, "acme", "second", &id);
	expect_audit(w, "acme", 1, "\"verb\":\"changed\"", true);
	expect_audit(w, "acme", 1, "first", sample->changed);
	expect_audit(w, "acme", 1, "second", sample->changed);
	if (!sample->changed)
		return;
	char *path = mem_printf("\"changes\":[{\"path\":\"%s\",", sample->changed);
	expect_audit(w, "acme", 1, path, true);
	free(path);
	if (sample->type->next) {
		put(w, "acme", "second", &id);
	} else {
		struct transaction *t = begin(w, NULL);
		assert_int_equal(stage(t, sample, "acme", 1, "second", &id)->kind, PLAN_UNCHANGED);
		must_commit(w, t);
	}
	expect_audit(w, "acme", 1, "first", true);
}

static void it_belongs_to_its_organization_alone(void **state)
{
	struct world *w = *state;
	struct id id = put(w, "acme", "first", NULL);
	const void *object =
		sample->type->next ? find_unstaged(w) : objects_get(w->registry, sample->type, &id);
	char text[ID_TEXT_SIZE];

	assert_true(object_is_owned(sample->type, object, "acme"));
	assert_false(object_is_owned(sample->type, object, "globex"));
	assert_false(object_is_visible(sample->type, object, "globex\ninitech"));
	expect_audit(w, "globex", 10, id_format(&id, text), false);
}

static void each_organization_has_a_quota(void **state)
{
	struct world *w = *state;
	struct quotas quotas = quotas_none;
	struct transaction *t;

	assert_int_equal(sample->unlimited, !sample->type->quota);
	if (sample->unlimited)
		return;
	json_t *two = json_pack("{s:i}", sample->type->quota, 2);
	t = begin(w, "acme");
	assert_int_equal(schema_decode(&quotas_schema, SCHEMA_STRICT, two, &quotas, &problems), 0);
	json_decref(two);
	registry_set_quotas(w->registry, &quotas);
	stage(t, sample, "acme", 1, "first", NULL);
	stage(t, sample, "acme", 2, "first", NULL);
	assert_int_equal(transaction_check(t, &problems), 0);
	assert_int_equal(transaction_commit(t, on_done, w), 0);
	for (int committed = 0; committed < 2; committed++) {
		t = begin(w, "acme");
		stage(t, sample, "acme", 3, "first", NULL);
		must_refuse(t, "which is its quota");
		if (!committed)
			settle(w);
	}
	t = begin(w, "acme"); /* a removal makes room within the same transaction */
	stage(t, sample, "acme", 3, "first", NULL);
	transaction_remove(
		t, sample->type, objects_next(w->registry, sample->type, NULL), &problems);
	must_commit(w, t);
	put(w, "globex", "first", NULL);
}

static void the_limit_holds_for_each_organization_alone(void **state)
{
	struct world *w = *state;
	struct transaction *t;

	assert_int_equal(sample->unlimited, sample->type->most == 0);
	if (sample->unlimited)
		return;
	t = begin(w, NULL);
	for (int i = 1; i <= sample->type->most; i++)
		stage(t, sample, "acme", i, "first", NULL);
	stage(t, sample, "globex", 0, "first", NULL);
	assert_int_equal(transaction_check(t, &problems), 0);
	stage(t, sample, "acme", 0, "first", NULL);
	must_refuse(t, "the limit is");
}

static void another_organization_neither_sees_nor_touches_it(void **state)
{
	struct world *w = *state;
	struct id id = put(w, "acme", "first", NULL);
	const void *object = objects_get(w->registry, sample->type, &id);
	const char *name = object_name(sample->type, object);
	char text[ID_TEXT_SIZE];
	struct transaction *t;

	assert_ptr_equal(
		objects_find(w->registry, sample->type, "acme", id_format(&id, text)), object);
	assert_null(objects_find(w->registry, sample->type, "globex", text));
	assert_null(objects_find(w->registry, sample->type, "globex", name ? name : text));
	t = begin(w, "globex");
	assert_null(transaction_remove(t, sample->type, &id, &problems));
	assert_null(stage(t, sample, "acme", 1, "second", &id));
	assert_null(stage(t, sample, "acme", 2, "second", NULL));
	if (!name)
		assert_null(stage(t, sample, "globex", 1, "second", &id));
	must_refuse(t, "there is no");
}

static void a_removed_one_is_gone(void **state)
{
	struct world *w = *state;
	char *before = everything(w);
	struct id id = put(w, "acme", "first", NULL), again;

	remove_shop(w, "acme");
	must_remove(w, sample->type, &id);
	expect_audit(w, "acme", 1, "\"verb\":\"removed\"", true);
	expect_everything(w, mem_strdup(before));
	restart(w);
	expect_everything(w, before);
	commit(w, "[{\"name\":\"shop\",\"tcp\":\"a.example.com:443\",\"organization\":\"acme\"}]");
	again = put(w, "acme", "first", NULL);
	assert_false(id_equal(&id, &again));
}

static void stored_cb(void *arg, enum store_error error)
{
	on_done(arg, error, &(struct id){{0}});
}

static void a_forgotten_person_is_nowhere(void **state)
{
	struct world *w = *state;
	struct store_batch *b = store_batch_new(w->store);
	struct id id = put(w, "acme", "first", NULL);
	char *all = everything(w);
	json_t *found = registry_person(w->registry, SAMPLE_PERSON);

	assert_int_equal(json_array_size(found) > 0, strstr(all, SAMPLE_PERSON) != NULL);
	assert_int_equal(json_array_size(found) > 0, sample->type->personal[0].offset != 0);
	json_decref(found);
	free(all);
	put(w, "acme", "second", &id);
	registry_forget_person(w->registry, SAMPLE_PERSON, "somebody", b);
	store_rename_person(b, SAMPLE_PERSON, "somebody");
	store_submit(w->store, b, STORE_OR_FAIL, stored_cb, w);
	settle(w);
	expect_audit(w, NULL, 10, "\"verb\":\"created\"", true);
	expect_audit(w, NULL, 10, SAMPLE_PERSON, false);
	all = everything(w);
	assert_null(strstr(all, SAMPLE_PERSON));
	restart(w);
	expect_everything(w, all);
}

/* ---- the laws of each kind that files have */

/* Adds a sample to the LISTS of a file, and returns its last item. The receivers are several lists. */
static json_t *add_to_file(json_t *lists, const struct sample *s, const char *organization,
	int number, const char *value)
{
	char *text = sample_fill(s->in, organization, number, value);
	json_t *own = s->type->list ? json_pack("{s:[o]}", s->type->list, json(text)) : json(text),
	       *list, *item = NULL;
	const char *name;

	json_object_foreach (own, name, list) {
		if (!json_object_get(lists, name))
			json_object_set_new(lists, name, json_array());
		json_array_extend(json_object_get(lists, name), list);
		for (size_t i = 0; i < json_array_size(list); i++) {
			item = json_array_get(list, i);
			if (!s->type->list)
				json_object_set_new(
					item, "organization", json_string(organization));
		}
	}
	json_decref(own);
	free(text);
	return item;
}

static json_t *file_of(const char *organization, int number, const char *value)
{
	json_t *lists = json_object();

	add_to_file(lists, sample, organization, number, value);
	return lists;
}

/* The same lists without items. */
static json_t *empty_file(void)
{
	json_t *lists = file_of("acme", 1, "first"), *list;
	const char *name;

	json_object_foreach (lists, name, list)
		json_array_clear(list);
	return lists;
}

struct run {
	const char *source, *scope;
	bool prune, dry_run;
};

/* Takes LISTS. Returns the results as text, or NULL if there are problems. */
static char *apply(struct world *w, json_t *lists, struct run run)
{
	const struct plan_source source = {
		.name = run.source, .scope = run.scope, .prune = run.prune, .prune_max = 100};
	struct transaction *t = transaction_new(w->registry,
		&(struct actor){.scope = run.scope, .name = SAMPLE_PERSON, .from_file = true});
	struct applying *a = apply_new(w->registry,
		&(struct apply_request){lists, &source, run.scope ? ROLE_ADMIN : ROLE_OPERATOR, t});
	char *results;

	problems = (struct problems){0};
	while (apply_step_early(a))
		;
	while (apply_step_late(a, true))
		;
	apply_check(a, &problems);
	results = problems.total ? NULL : json_dumps(apply_results(a), JSON_COMPACT);
	apply_free(a);
	if (results && !run.dry_run)
		must_commit(w, t);
	else
		transaction_free(t);
	json_decref(lists);
	return results;
}

/* Takes RESULTS. */
static void expect_result(char *results, const char *part)
{
	if (!results)
		fail_msg("%s: %s", problems.item[0].path, problems.item[0].message);
	else if (!strstr(results, part))
		fail_msg("%s is missing in %s", part, results);
	free(results);
}

static void applying_an_export_changes_nothing(void **state)
{
	struct world *w = *state;
	struct id id = put(w, "acme", "first", NULL);
	json_t *exported = registry_export(w->registry, NULL, false), *again;
	char *before = everything(w);

	expect_result(apply(w, json_deep_copy(exported), (struct run){0}), "unchanged");
	expect_everything(w, before);
	if (sample->type->list &&
		sample->type != &organization_type) { /* which its monitor keeps */
		must_remove(w, sample->type, &id);
		expect_result(apply(w, json_deep_copy(exported), (struct run){0}), "create");
	}
	again = registry_export(w->registry, NULL, false);
	assert_true(json_equal(exported, again));
	json_decref(exported);
	json_decref(again);
}

static void a_dry_run_shows_what_the_real_run_does(void **state)
{
	static const char *const values[] = {"first", "second"};
	struct world *w = *state;

	for (size_t i = 0; i < ARRAY_LEN(values); i++) {
		char *before = everything(w),
		     *dry = apply(w, file_of("acme", 1, values[i]), (struct run){.dry_run = true}),
		     *real;

		expect_everything(w, before);
		real = apply(w, file_of("acme", 1, values[i]), (struct run){0});
		assert_true(dry && real);
		assert_string_equal(dry, real);
		expect_result(dry, i ? "update" : "create");
		expect_result(real, i ? "second" : "acme");
		expect_audit(w, "acme", 1, values[i], true);
	}
}

static void every_error_is_found_and_nothing_is_stored(void **state)
{
	struct world *w = *state;

	for (int dry_run = 0; dry_run < 2; dry_run++) {
		json_t *lists = json_object();
		char *before = everything(w);

		for (size_t i = 0; i < ARRAY_LEN(samples); i++) {
			if (&samples[i] != sample && !samples[i].not_in_files) {
				add_to_file(lists, &samples[i], "acme", 1, "first");
				add_to_file(lists, &samples[i], "globex", 2, "first");
			}
		}
		json_object_set_new(
			add_to_file(lists, sample, "acme", 1, "first"), "tpyo", json_true());
		json_object_set_new(
			add_to_file(lists, sample, "globex", 2, "first"), "tpyo", json_true());
		assert_null(apply(w, lists, (struct run){.dry_run = dry_run}));
		assert_int_equal(problems.total, 2);
		assert_non_null(strstr(problems.item[0].path, "tpyo"));
		assert_non_null(strstr(problems.item[1].path, "tpyo"));
		expect_everything(w, before);
	}
}

static void a_takeover_by_another_source_gets_a_warning(void **state)
{
	struct world *w = *state;
	char *results = apply(w, file_of("acme", 1, "first"), (struct run){.source = "mine"});

	assert_null(strstr(results, "belonged"));
	free(results);
	expect_result(apply(w, file_of("acme", 1, "first"), (struct run){.source = "other"}),
		"it belonged to source 'mine'");
}

static void prune_removes_what_its_source_has_lost(void **state)
{
	struct world *w = *state;
	json_t *kept, *left;

	expect_result(
		apply(w, file_of("globex", 2, "first"), (struct run){.source = "other"}), "create");
	kept = registry_export(w->registry, "globex", false);
	expect_result(
		apply(w, file_of("acme", 1, "first"), (struct run){.source = "mine"}), "create");
	expect_result(apply(w, file_of("acme", 1, "first"),
			      (struct run){.source = "mine", .prune = true}),
		"unchanged");
	expect_result(apply(w, empty_file(), (struct run){.source = "mine"}), "[]");
	remove_shop(w, "acme");
	restart(w);
	expect_result(
		apply(w, empty_file(), (struct run){.source = "mine", .prune = true}), "remove");
	left = registry_export(w->registry, "acme", false);
	assert_int_equal(json_object_size(left), 0);
	json_decref(left);
	left = registry_export(w->registry, "globex", false);
	assert_true(json_equal(kept, left));
	json_decref(kept);
	json_decref(left);
}

static void files_of_another_organization_do_not_reach_it(void **state)
{
	struct world *w = *state;
	json_t *exported;
	char *before;

	expect_result(
		apply(w, file_of("acme", 1, "first"), (struct run){.source = "mine"}), "create");
	before = everything(w);
	exported = registry_export(w->registry, "globex", false);
	assert_int_equal(json_object_size(exported), 0);
	json_decref(exported);
	assert_null(apply(w, file_of("acme", 1, "second"), (struct run){.scope = "globex"}));
	free(apply(
		w, empty_file(), (struct run){.source = "mine", .scope = "globex", .prune = true}));
	expect_everything(w, before);
}

/* ---- several kinds together */

static void every_kind_has_a_sample(void **state UNUSED)
{
	for (size_t i = 0; object_types[i]; i++)
		if (!object_types[i]->next && !sample_of(object_types[i]))
			fail_msg("add a %s to tests/unit/object_samples.h", object_types[i]->noun);
	for (size_t i = 0; i < ARRAY_LEN(samples); i++) {
		const struct object_type *type = samples[i].type;

		assert_int_equal(samples[i].not_in_files, !type->list && type != &receivers_type);
		assert_true(!type->list || files_find_list(type->list));
	}
}

/* A new organization with one object of each kind, and a monitor in its new region. */
static struct transaction *stage_initech(struct world *w)
{
	json_t *monitors = json(
		"[{\"name\":\"shop\",\"tcp\":\"c.example.com:443\",\"organization\":\"initech\",\"regions\":[\"*\",\"n00001\"]}]");
	struct transaction *t = begin(w, NULL);
	struct plan *made;

	for (const struct object_type *const *type = object_types; *type; type++) {
		if (sample_of(*type))
			stage(t, sample_of(*type), "initech", 1, "first", NULL);
		if (*type != &monitor_type)
			continue;
		transaction_enter(t);
		if (registry_plan(w->registry, monitors, NULL, "monitors", &made, &problems) == -1)
			fail_msg("%s: %s", problems.item[0].path, problems.item[0].message);
		transaction_leave(t);
		transaction_join(t, made);
	}
	json_decref(monitors);
	return t;
}

static void all_kinds_are_committed_together(void **state)
{
	struct world *w = *state;
	char *before = everything(w);
	struct transaction *t = stage_initech(w);

	expect_everything(w, before);
	must_commit(w, t);
	for (int restarted = 0; restarted < 2; restarted++) {
		assert_non_null(registry_monitor_find(w->registry, "initech", "shop"));
		for (size_t i = 0; i < ARRAY_LEN(samples); i++) {
			int n = 0;
			OBJECTS_FOREACH (w->registry, samples[i].type, const void, object)
				n += object_is_owned(samples[i].type, object, "initech");
			assert_int_equal(n, 1);
		}
		restart(w);
	}
}

static void a_transaction_that_was_overtaken_is_not_committed(void **state)
{
	struct world *w = *state;
	struct transaction *t = stage_initech(w);

	sample = sample_of(&exclusion_type);
	put(w, "acme", "first", NULL);
	assert_false(transaction_is_current(t));
	assert_int_equal(transaction_commit(t, on_done, w), -1);
	assert_null(registry_organization(w->registry, "initech"));
}

static void references_are_checked_against_the_staged_state(void **state)
{
	struct world *w = *state;
	struct transaction *t;

	sample = sample_of(&organization_type);
	struct id organization = put(w, "initech", "first", NULL);
	t = begin(w, NULL);
	stage(t, sample_of(&key_type), "initech", 1, "first", NULL);
	transaction_remove(t, &organization_type, &organization, &problems);
	must_refuse(t, "the API key 'n00001' is for it");
	sample = sample_of(&key_type);
	struct id key = put(w, "initech", "first", NULL);
	t = begin(w, NULL);
	transaction_remove(t, &organization_type, &organization, &problems);
	transaction_remove(t, &key_type, &key, &problems);
	must_commit(w, t);
}

static void set_receivers(struct world *w, const char *rota)
{
	json_t *in = json_pack("{s:[{s:s}], s:[{s:s, s:[s], s:s}]}", "channels", "name", "ops",
		"rotas", "name", rota, "members", "ops", "from", "2026-01-05");

	assert_int_equal(registry_put(w->registry, NULL,
				 &(struct put){.type = &receivers_type, .in = in, .name = "acme"},
				 &problems, on_done, w),
		0);
	settle(w);
	json_decref(in);
}

static void the_calendar_link_ends_with_its_rota(void **state)
{
	struct world *w = *state;
	struct secret_urls *links = secret_urls_open(w->loop, w->store);
	json_t *details = json("{\"organization\":\"acme\",\"rota\":\"oncall\"}"), *found;
	struct store_batch *b = store_batch_new(w->store);
	char secret[LINK_SECRET_SIZE];

	problems = (struct problems){0};
	registry_set_links(w->registry, links);
	set_receivers(w, "oncall");
	assert_true(secret_urls_add(
		links, b, &(struct secret_url_use){"calendar", details, UNSET, "acme"}, secret));
	store_submit(w->store, b, STORE_OR_FAIL, stored_cb, w);
	settle(w);
	set_receivers(w, "oncall");
	assert_non_null(found = secret_urls_find(links, "calendar", secret));
	set_receivers(w, "other");
	assert_null(secret_urls_find(links, "calendar", secret));
	secret_urls_close(links);
	links = secret_urls_open(w->loop, w->store);
	assert_null(secret_urls_find(links, "calendar", secret));
	secret_urls_close(links);
	json_decref(found);
	json_decref(details);
}

static void set_sample(struct CMUnitTest *laws, size_t n, const struct sample *s)
{
	for (size_t i = 0; i < n; i++)
		laws[i].initial_state = (void *)(uintptr_t)s;
}

#define LAW(test) cmocka_unit_test_setup_teardown(test, set_up, teardown)

int main(void)
{
	const struct CMUnitTest together[] = {
		cmocka_unit_test(every_kind_has_a_sample),
		LAW(all_kinds_are_committed_together),
		LAW(a_transaction_that_was_overtaken_is_not_committed),
		LAW(references_are_checked_against_the_staged_state),
		LAW(the_calendar_link_ends_with_its_rota),
	};
	struct CMUnitTest laws[] = {
		LAW(survives_a_restart),
		LAW(the_audit_log_shows_what_changed),
		LAW(it_belongs_to_its_organization_alone),
		LAW(a_removed_one_is_gone),
		LAW(a_forgotten_person_is_nowhere),
	};
	struct CMUnitTest transaction_laws[] = {
		LAW(a_dry_run_changes_nothing),
		LAW(each_organization_has_a_quota),
		LAW(the_limit_holds_for_each_organization_alone),
		LAW(another_organization_neither_sees_nor_touches_it),
	};
	struct CMUnitTest file_laws[] = {
		LAW(applying_an_export_changes_nothing),
		LAW(a_dry_run_shows_what_the_real_run_does),
		LAW(every_error_is_found_and_nothing_is_stored),
		LAW(a_takeover_by_another_source_gets_a_warning),
		LAW(prune_removes_what_its_source_has_lost),
		LAW(files_of_another_organization_do_not_reach_it),
	};
	int failed = cmocka_run_group_tests(together, NULL, NULL);

	for (size_t i = 0; i < ARRAY_LEN(unstaged_samples); i++) {
		print_message("%s\n", unstaged_samples[i].type->plural);
		set_sample(laws, ARRAY_LEN(laws), &unstaged_samples[i]);
		failed += cmocka_run_group_tests(laws, NULL, NULL);
	}
	for (size_t i = 0; i < ARRAY_LEN(samples); i++) {
		if (test_skips(i, 4))
			continue;
		print_message("%s\n", samples[i].type->plural);
		set_sample(transaction_laws, ARRAY_LEN(transaction_laws), &samples[i]);
		failed += cmocka_run_group_tests(transaction_laws, NULL, NULL);
		set_sample(laws, ARRAY_LEN(laws), &samples[i]);
		failed += cmocka_run_group_tests(laws, NULL, NULL);
		set_sample(file_laws, ARRAY_LEN(file_laws), &samples[i]);
		if (!samples[i].not_in_files)
			failed += cmocka_run_group_tests(file_laws, NULL, NULL);
	}
	return failed != 0;
}
