// SPDX-License-Identifier: MIT
/* A list stays complete when the item that was listed last is removed. */
#include "tests/unit/api_kit.h"

#include "coordinator/registry/reporting/exclusions.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/maintenance.h"

/* Tasks take turns, so this one runs between any two steps of a listing. */
struct remover {
	struct task task;
	const struct object_type *type;
	bool done;
};

static bool remove_after_first_item(void *arg)
{
	struct remover *r = arg;

	for (struct task *other = loop_tasks(co.loop)->first; other; other = other->next) {
		struct listing *l = other->arg;

		if ((char *)other != (char *)l + offsetof(struct listing, task) || l->n != 1)
			continue;
		void *object = objects_get(co.registry, r->type, &l->last);

		objects_unlink(co.registry, r->type, object);
		object_free(r->type, object);
		r->done = true;
	}
	return !r->done;
}

/* MEMBERS are those of a new object; UNIQUE is the one that tells the objects apart. */
static void expect_whole_list(
	const char *path, const char *unique, const char *members, const struct object_type *type)
{
	struct remover remover = {.type = type};

	expect_status(201, ask("POST", "/api/v1/organizations", "{\"name\": \"acme\"}"));
	for (int i = 0; i < 3; i++) {
		char *body = mem_printf(
			"{\"organization\": \"acme\", \"%s\": \"n%d\", %s}", unique, i, members);

		expect_status(201, ask("POST", path, body));
		free(body);
	}
	task_start(&remover.task, co.loop, remove_after_first_item, &remover);
	size_t listed = count_items(path);
	task_stop(&remover.task);
	assert_true(remover.done);
	assert_int_equal(listed, 3);
	assert_int_equal(count_items(path), 2);
}

static void exclusions_are_listed_to_the_end(void **state UNUSED)
{
	expect_whole_list("/api/v1/exclusions", "reason",
		"\"from\": \"2020-01-01T00:00:00Z\", \"to\": \"2020-01-01T01:00:00Z\"",
		&exclusion_type);
}

static void maintenances_are_listed_to_the_end(void **state UNUSED)
{
	expect_whole_list("/api/v1/maintenances", "announce", "\"for\": \"1h\"", &maintenance_type);
}

static void objectives_are_listed_to_the_end(void **state UNUSED)
{
	expect_whole_list("/api/v1/objectives", "name", "\"target\": 99.9", &objective_type);
}

/* ---- cursors */

static void committed_cb(void *arg UNUSED, enum store_error error)
{
	assert_int_equal(error, STORE_OK);
	pending--;
}

static void commit(struct store_batch *b)
{
	pending++;
	store_submit(co.store, b, STORE_OR_FAIL, committed_cb, NULL);
	assert_true(client_wait(&c, pending == 0));
}

static void dead_letters_continue_after_a_removed_one(void **state UNUSED)
{
	static const char *const keys[] = {"c", "a", "b"};
	struct store_batch *b = store_batch_new(co.store);

	for (int i = 0; i < 3; i++) {
		const struct store_message m = {
			.sequence = i + 1, .channel = "ops", .key = keys[i], .body = "{}"};

		store_add_message(b, &m);
		store_mark_message(b, m.key, OUTBOX_DEAD, 1, "HTTP status 500");
	}
	commit(b);
	expect_status(200, ask("GET", "/api/v1/deadletters?limit=1", NULL));
	json_t *page = answer();
	char *next = mem_printf("/api/v1/deadletters?cursor=%s", text_of(page, "next_cursor"));

	b = store_batch_new(co.store);
	store_forget_message(b, "b");
	commit(b);
	assert_int_equal(count_items("/api/v1/deadletters"), 2);
	assert_int_equal(count_items(next), 2);
	assert_int_equal(count_items("/api/v1/deadletters?cursor=a"), 1);
	free(next);
	json_decref(page);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			exclusions_are_listed_to_the_end, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			maintenances_are_listed_to_the_end, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			objectives_are_listed_to_the_end, set_up, tear_down),
		cmocka_unit_test_setup_teardown(
			dead_letters_continue_after_a_removed_one, set_up, tear_down),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
