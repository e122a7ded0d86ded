// SPDX-License-Identifier: MIT
/* Links with a secret: what the store has of them, when they end, and that a secret is good for one thing only. */
#include "tests/unit/store_fixture.h"

#include "coordinator/registry/access/secret_urls.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/monitor.h"

#include <string.h>

struct stage {
	struct fixture *f;
	struct secret_urls *links;
	json_t *details;
};

static int open_stage(void **state)
{
	struct stage *s = mem_alloc(sizeof(*s));
	s->f = fixture_new("sqlite:FOLDER");
	s->links = secret_urls_open(s->f->loop, s->f->store);
	assert_non_null(s->links);
	s->details = json_pack("{s:s}", "alert", "0193");
	*state = s;
	return 0;
}

static int close_stage(void **state)
{
	struct stage *s = *state;
	secret_urls_close(s->links);
	json_decref(s->details);
	fixture_free(s->f);
	free(s);
	return 0;
}

static void add(struct stage *s, int64_t until_wall_ms, char secret[LINK_SECRET_SIZE])
{
	const struct secret_url_use use = {"ack", s->details, until_wall_ms, "acme"};
	struct store_batch *b = store_batch_new(s->f->store);
	assert_true(secret_urls_add(s->links, b, &use, secret));
	assert_int_equal(fixture_commit(s->f, b, STORE_OR_FAIL), STORE_OK);
}

static bool leads(struct stage *s, const char *what, const char *secret)
{
	json_t *found = secret_urls_find(s->links, what, secret);
	bool same = found && json_equal(found, s->details);
	assert_true(same || !found);
	json_decref(found);
	return same;
}

static void test_secrets(void **state)
{
	struct stage *s = *state;
	char secret[LINK_SECRET_SIZE], other[LINK_SECRET_SIZE];
	add(s, UNSET, secret);
	add(s, UNSET, other);
	assert_string_not_equal(secret, other);
	assert_true(leads(s, "ack", secret));
	assert_false(leads(s, "feed", secret));
	secret[0] = secret[0] == '0' ? '1' : '0';
	assert_false(leads(s, "ack", secret));
	assert_false(leads(s, "ack", ""));
}

static void test_end(void **state)
{
	struct stage *s = *state;
	char over[LINK_SECRET_SIZE], lasting[LINK_SECRET_SIZE];
	add(s, clock_wall_ms() - 1, over);
	add(s, clock_wall_ms() + 3600000, lasting);
	assert_false(leads(s, "ack", over));
	assert_true(leads(s, "ack", lasting));
}

static void find_text(void *arg, const struct id *id UNUSED, const json_t *document)
{
	char *text = json_dumps(document, 0);
	const char *const *secret = arg;
	assert_non_null(text);
	assert_null(strstr(text, *secret));
	free(text);
}

/* After a restart links work, and the store never had their secrets. */
static void test_restart(void **state)
{
	struct stage *s = *state;
	char secret[LINK_SECRET_SIZE];
	const char *text = secret;
	add(s, UNSET, secret);
	assert_int_equal(store_each(s->f->store, STORE_LINK, find_text, &text), 0);
	secret_urls_close(s->links);
	s->links = secret_urls_open(s->f->loop, s->f->store);
	assert_non_null(s->links);
	assert_true(leads(s, "ack", secret));
	assert_int_equal(secret_urls_count(s->links, "acme"), 1);
}

static void test_removal(void **state)
{
	struct stage *s = *state;
	char secret[LINK_SECRET_SIZE];
	json_t *others = json_pack("{s:s}", "alert", "0194");
	add(s, UNSET, secret);
	struct store_batch *b = store_batch_new(s->f->store);
	secret_urls_remove(s->links, b, "ack", others);
	secret_urls_remove(s->links, b, "feed", s->details);
	assert_true(leads(s, "ack", secret));
	secret_urls_remove(s->links, b, "ack", s->details);
	assert_false(leads(s, "ack", secret));
	assert_int_equal(fixture_commit(s->f, b, STORE_OR_FAIL), STORE_OK);
	secret_urls_close(s->links);
	s->links = secret_urls_open(s->f->loop, s->f->store);
	assert_false(leads(s, "ack", secret));
	json_decref(others);
}

/* An organization that has used up its links takes none from the others. */
static void test_quota(void **state)
{
	struct stage *s = *state;
	char secret[LINK_SECRET_SIZE];
	struct secret_url_use use = {"ack", s->details, UNSET, "acme"};
	struct store_batch *b = store_batch_new(s->f->store);
	for (int i = 0; i < SECRET_URLS_PER_OWNER_MAX; i++)
		assert_true(secret_urls_add(s->links, b, &use, secret));
	assert_false(secret_urls_add(s->links, b, &use, secret));
	use.owner = NULL;
	assert_true(secret_urls_add(s->links, b, &use, secret));
	secret_urls_remove_owned(s->links, b, "acme");
	assert_int_equal(secret_urls_count(s->links, "acme"), 0);
	assert_true(leads(s, "ack", secret));
	store_batch_free(b);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_secrets, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(test_end, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(test_restart, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(test_removal, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(test_quota, open_stage, close_stage),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
