// SPDX-License-Identifier: MIT
/* What becomes of each kind of object when its organization is pruned or removed, and when the name is used again. */
#include "tests/unit/object_kit.h"

#include "coordinator/registry/files/apply.h"
#include "coordinator/registry/access/secret_urls.h"
#include "coordinator/registry/organizations/past.h"

#define NONE "{\"organizations\": []}"
#define ACME "{\"organizations\": [{\"name\": \"acme\"}]}"

enum fate { FATE_UNKNOWN, PREVENTS, HISTORY, SET_ASIDE };

static enum fate fate_of(const struct sample *s)
{
	static const struct {
		const struct object_type *type;
		enum fate fate;
	} fates[] = {{&region_type, SET_ASIDE}, {&secret_type, SET_ASIDE},
		{&maintenance_type, SET_ASIDE}, {&mute_type, SET_ASIDE},
		{&shared_graph_type, SET_ASIDE}, {&exclusion_type, HISTORY}, {&seal_type, HISTORY},
		{&enrolment_key_type, PREVENTS}, {&key_type, PREVENTS}, {&receivers_type, PREVENTS},
		{&objective_type, PREVENTS}, {&status_page_type, PREVENTS},
		{&monitor_type, PREVENTS}, {&probe_type, PREVENTS}};

	for (size_t i = 0; i < ARRAY_LEN(fates); i++)
		if (fates[i].type == s->type)
			return fates[i].fate;
	return FATE_UNKNOWN;
}

static struct secret_urls *links;
static struct id id; /* of the sample */

static void open_past(struct world *w)
{
	links = secret_urls_open(w->loop, w->store);
	registry_set_links(w->registry, links);
	registry_set_loop(w->registry, w->loop);
	assert_int_equal(past_open(w->registry), 0);
	registry_set_author(w->registry, &(struct author){.name = "operator", .client = "local"});
}

/* Waits for all that was submitted, including the removals that a start may begin. */
static void flush(struct world *w)
{
	struct problems p = {0};
	json_t *value = json("{\"value\": \"anything\"}");

	assert_int_equal(registry_set_secret(w->registry, "other", value, &p, on_done, w), 0);
	settle(w);
	json_decref(value);
}

static void start_again(struct world *w)
{
	flush(w);
	secret_urls_close(links);
	restart(w);
	open_past(w);
	flush(w);
}

/* Applies and prunes. Returns how many results have LEFTOVER; -1: the request is refused. */
static int apply(
	struct world *w, const char *text, const char *name, bool dry_run, const char *leftover)
{
	const struct plan_source source = {.name = name, .prune = true, .prune_max = 1};
	struct transaction *t = begin(w, NULL);
	json_t *lists = json(text), *result;
	struct applying *a =
		apply_new(w->registry, &(struct apply_request){lists, &source, ROLE_OPERATOR, t});
	size_t i;

	while (apply_step_early(a))
		;
	while (apply_step_late(a, true))
		;
	apply_check(a, &problems);
	int n = problems.total ? -1 : 0;

	json_array_foreach (apply_results(a), i, result) {
		const char *has = json_string_value(json_object_get(result, "leftover"));

		n += n != -1 && has && strcmp(has, leftover) == 0;
	}
	apply_free(a);
	json_decref(lists);
	if (n == -1 || dry_run)
		transaction_free(t);
	else
		must_commit(w, t);
	return n;
}

static bool belongs_to_acme(struct world *w)
{
	const void *object = objects_get(w->registry, sample->type, &id);

	return object && strcmp(object_owner(sample->type, object), "acme") == 0;
}

static int set_up_customer(void **state)
{
	set_up(state);
	open_past(*state);
	assert_int_equal(apply(*state, ACME, "git", false, ""), 0);
	id = put(*state, "acme", "first", NULL);
	remove_shop(*state, "acme");
	return 0;
}

static int tear_down_customer(void **state)
{
	flush(*state);
	secret_urls_close(links);
	return teardown(state);
}

/* Returns how many objects are set aside; -1: the sample prevents the removal. */
static int prune(struct world *w)
{
	enum fate fate = fate_of(sample);
	int n = fate == PREVENTS ? -1 : fate == SET_ASIDE;
	char *before = everything(w);

	assert_int_not_equal(fate, FATE_UNKNOWN);
	assert_int_equal(apply(w, NONE, "git", true, "set_aside"), n);
	expect_everything(w, before);
	assert_int_equal(apply(w, NONE, "git", false, "set_aside"), n);
	if (n == 1)
		assert_null(objects_get(w->registry, sample->type, &id));
	return n;
}

static json_t *document(struct world *w)
{
	const void *object = objects_get(w->registry, sample->type, &id);

	return object ? schema_encode(sample->type->schema, SCHEMA_WIRE, object) : NULL;
}

static void it_returns_to_the_same_source(void **state)
{
	struct world *w = *state;
	json_t *before = document(w), *after;
	int n = prune(w);

	if (n != -1) {
		start_again(w);
		assert_int_equal(apply(w, ACME, "git", true, "restored"), n);
		assert_int_equal(apply(w, ACME, "git", false, "restored"), n);
		start_again(w);
		after = document(w);
		assert_int_equal(json_equal(before, after), n);
		assert_int_equal(belongs_to_acme(w), n);
		assert_int_equal(secret_urls_count(links, "acme"), 0);
		json_decref(after);
	}
	json_decref(before);
}

static void another_source_deletes_it(void **state)
{
	struct world *w = *state;
	int n = prune(w);

	if (n == -1)
		return;
	assert_int_equal(apply(w, ACME, "other", true, "deleted"), n);
	assert_int_equal(secret_urls_count(links, "acme"), n);
	assert_int_equal(apply(w, ACME, "other", false, "deleted"), n);
	start_again(w);
	assert_false(belongs_to_acme(w));
	assert_int_equal(secret_urls_count(links, "acme"), 0);
}

static void any_other_use_of_the_name_deletes_it(void **state)
{
	struct world *w = *state;
	struct transaction *t;

	if (prune(w) == -1)
		return;
	stage(t = begin(w, NULL), sample_of(&secret_type), "acme", 2, "second", NULL);
	must_commit(w, t);
	start_again(w);
	assert_int_equal(apply(w, ACME, "git", false, "restored"), 0);
	assert_false(belongs_to_acme(w));
}

static void remove_acme(struct world *w)
{
	assert_true(past_can_remove(w->registry, "acme", false));
	assert_int_equal(past_remove(w->registry, "acme", false, &problems, on_done, w), 0);
	settle(w);
}

static void a_removal_deletes_it(void **state)
{
	if (fate_of(sample) != SET_ASIDE)
		return;
	remove_acme(*state);
	assert_false(belongs_to_acme(*state));
}

static void a_removal_after_the_prune_deletes_it(void **state)
{
	if (prune(*state) != 1)
		return;
	start_again(*state);
	remove_acme(*state);
	assert_true(past_has(((struct world *)*state)->registry, "acme"));
	assert_int_equal(apply(*state, ACME, "git", false, "restored"), 0);
}

static void its_author_can_be_forgotten_meanwhile(void **state)
{
	struct world *w = *state;

	if (prune(w) != 1)
		return;
	struct store_batch *b = store_batch_new(w->store);
	json_t *found = registry_person(w->registry, SAMPLE_PERSON);

	assert_int_equal(json_array_size(found), sample->type->personal[0].offset != 0);
	json_decref(found);
	registry_forget_person(w->registry, SAMPLE_PERSON, "somebody", b);
	store_submit(w->store, b, STORE_EVENTUALLY, NULL, NULL);
	start_again(w);
	assert_int_equal(apply(w, ACME, "git", false, "restored"), 1);
	char *all = everything(w);

	assert_null(strstr(all, SAMPLE_PERSON));
	free(all);
}

static void a_region_does_not_return_to_a_name_that_is_taken(void **state)
{
	struct world *w = *state;

	assert_int_equal(prune(w), 1);
	put(w, "globex", "second", NULL);
	assert_int_equal(apply(w, ACME, "git", false, "deleted"), 1);
	assert_string_equal(
		object_owner(&region_type, objects_named(w->registry, &region_type, "n00001")),
		"globex");
}

#define LAW(test, s)                                                                               \
	cmocka_unit_test_prestate_setup_teardown(                                                  \
		test, set_up_customer, tear_down_customer, (void *)(uintptr_t)(s))

static int run_laws(const struct sample *s)
{
	const struct CMUnitTest laws[] = {
		LAW(it_returns_to_the_same_source, s),
		LAW(another_source_deletes_it, s),
		LAW(any_other_use_of_the_name_deletes_it, s),
		LAW(a_removal_deletes_it, s),
		LAW(a_removal_after_the_prune_deletes_it, s),
		LAW(its_author_can_be_forgotten_meanwhile, s),
	};

	print_message("%s\n", s->type->plural);
	return cmocka_run_group_tests(laws, NULL, NULL);
}

int main(void)
{
	const struct CMUnitTest single[] = {
		LAW(a_region_does_not_return_to_a_name_that_is_taken, sample_of(&region_type)),
	};
	int failed = cmocka_run_group_tests(single, NULL, NULL);

	for (size_t i = 0; i < ARRAY_LEN(samples); i++)
		if (samples[i].type != &organization_type)
			failed += run_laws(&samples[i]);
	for (size_t i = 0; i < ARRAY_LEN(unstaged_samples); i++)
		failed += run_laws(&unstaged_samples[i]);
	return failed != 0;
}
