// SPDX-License-Identifier: MIT
/* Readers of the overview get each change once, whoever else reads meanwhile. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/api/overview/versions.h"

#include <stdio.h>
#include <string.h>

static struct id row(int n)
{
	return (struct id){.byte = {[15] = (uint8_t)n}};
}

/* Reads N rows with these hashes as a reader that has the revision TEXT, which becomes the new one. Returns how many it wants. */
static int read_all(struct versions *v, const uint64_t *hash, int n, char *text)
{
	struct reading r;
	int wanted = 0;

	reading_begin(&r, v, text);
	for (int i = 0; i < n; i++) {
		struct id id = row(i);
		wanted += reading_wants(&r, &id, hash[i]);
	}
	reading_end(&r, true, text);
	return wanted;
}

static void test_each_change_once(void **state)
{
	struct versions *v = versions_new("acme", 1700000000000);
	char one[REVISION_TEXT_SIZE] = "", two[REVISION_TEXT_SIZE] = "";
	uint64_t hash[] = {1, 2, 3};

	(void)state;
	assert_int_equal(read_all(v, hash, 3, one), 3);
	assert_int_equal(read_all(v, hash, 3, one), 0);
	hash[1] = 7;
	assert_int_equal(read_all(v, hash, 3, two), 3);
	assert_int_equal(read_all(v, hash, 3, one), 1);
	assert_int_equal(read_all(v, hash, 3, two), 0);
	hash[1] = 2; /* what it was is a change, too */
	assert_int_equal(read_all(v, hash, 3, two), 1);
	versions_free(v);
}

static void test_a_removed_row_is_new_when_it_returns(void **state)
{
	struct versions *v = versions_new(NULL, 1700000000000);
	char text[REVISION_TEXT_SIZE] = "";
	uint64_t hash[] = {1, 2, 3};

	(void)state;
	assert_int_equal(read_all(v, hash, 3, text), 3);
	assert_int_equal(read_all(v, hash, 2, text), 0);
	assert_int_equal(read_all(v, hash, 3, text), 1);
	versions_free(v);
}

static void test_revisions_of_others(void **state)
{
	static const char *const texts[] = {"", "x", "18bcfe56801-3", "18bcfe56800-4",
		"18bcfe56800-0", "18bcfe56800--1", "18bcfe56800-3x", "3"};
	struct versions *v = versions_new(NULL, 1700000000000); /* 0x18bcfe56800 */
	char text[REVISION_TEXT_SIZE] = "";
	uint64_t hash[] = {1, 2, 3};

	(void)state;
	assert_int_equal(read_all(v, hash, 3, text), 3);
	assert_string_equal(text, "18bcfe56800-3");
	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
		strcpy(text, texts[i]);
		assert_int_equal(read_all(v, hash, 3, text), 3);
	}
	versions_free(v);
}

/* A change that another reader has seen, in a row that this one had passed, must come with its next reading. */
static void test_two_at_once(void **state)
{
	struct versions *v = versions_new(NULL, 1700000000000);
	char slow_text[REVISION_TEXT_SIZE] = "", text[REVISION_TEXT_SIZE] = "";
	uint64_t hash[] = {1, 2};
	struct id first = row(0), second = row(1);
	struct reading slow;

	(void)state;
	read_all(v, hash, 2, slow_text);
	reading_begin(&slow, v, slow_text);
	assert_false(reading_wants(&slow, &first, hash[0]));
	hash[0] = 9;
	assert_int_equal(read_all(v, hash, 2, text), 2);
	assert_false(reading_wants(&slow, &second, hash[1]));
	reading_end(&slow, true, slow_text);
	assert_int_equal(read_all(v, hash, 2, slow_text), 1);
	assert_int_equal(read_all(v, hash, 2, slow_text), 0);
	versions_free(v);
}

static void test_scopes_are_apart(void **state)
{
	struct versions *all = NULL, *acme = versions_of(&all, "acme", 5);
	char text[REVISION_TEXT_SIZE] = "";
	uint64_t hash[] = {1};

	(void)state;
	assert_ptr_equal(versions_of(&all, "acme", 6), acme);
	assert_ptr_not_equal(versions_of(&all, NULL, 6), acme);
	read_all(acme, hash, 1, text);
	assert_int_equal(read_all(versions_of(&all, "globex", 7), hash, 1, text), 1);
	assert_int_equal(read_all(versions_of(&all, "globex", 8), hash, 1, text), 0);
	for (int i = 0; i < 1000; i++) {
		char name[16];
		snprintf(name, sizeof(name), "o%d", i);
		versions_of(&all, name, 8);
		assert_ptr_equal(versions_of(&all, "acme", 9), acme);
	}
	/* The list is limited: the scope in use has stayed, but the idle one starts again. */
	assert_int_equal(read_all(versions_of(&all, "globex", 10), hash, 1, text), 1);
	versions_free_all(all);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_each_change_once),
		cmocka_unit_test(test_a_removed_row_is_new_when_it_returns),
		cmocka_unit_test(test_revisions_of_others),
		cmocka_unit_test(test_two_at_once),
		cmocka_unit_test(test_scopes_are_apart),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
