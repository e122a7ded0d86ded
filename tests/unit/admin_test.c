// SPDX-License-Identifier: MIT
/* The first admin key is never lost, at whichever step the coordinator is killed. */
#include "coordinator/admin.h"
#include "tests/unit/registry_kit.h"

#include "proto/base/mem.h"

#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

static char folder[64], path[80], part[84];

static int open_folder(void **state)
{
	strcpy(folder, "/tmp/quorate-admin.XXXXXX");
	ensure(mkdtemp(folder));
	snprintf(path, sizeof(path), "%s/admin.key", folder);
	snprintf(part, sizeof(part), "%s.new", path);
	return setup(state);
}

static int close_folder(void **state)
{
	unlink(path);
	unlink(part);
	rmdir(folder);
	return teardown(state);
}

static void start(struct world *w, bool another)
{
	assert_int_equal(admin_ensure_key(w->loop, w->registry, folder, another), 0);
}

/* The key in the file, which has to be valid. */
static void read_key(struct world *w, char key[KEY_TEXT_SIZE])
{
	FILE *f = fopen(path, "r");
	struct stat st;

	assert_non_null(f);
	assert_int_equal(fstat(fileno(f), &st), 0);
	assert_int_equal(st.st_mode & 0777, 0600);
	assert_non_null(fgets(key, KEY_TEXT_SIZE, f));
	fclose(f);
	key[strcspn(key, "\n")] = '\0';
	assert_non_null(registry_key(w->registry, key));
	assert_int_equal(registry_key(w->registry, key)->rights, ROLE_OPERATOR);
	assert_int_equal(access(part, F_OK), -1);
}

static int count_keys(struct world *w)
{
	const struct api_key *key = NULL;
	int n = 0;

	while ((key = objects_next(w->registry, &key_type, key)))
		n++;
	return n;
}

static void it_is_made_once(void **state)
{
	char first[KEY_TEXT_SIZE], second[KEY_TEXT_SIZE];

	start(*state, false);
	read_key(*state, first);
	start(*state, false);
	read_key(*state, second);
	assert_string_equal(first, second);
	assert_int_equal(count_keys(*state), 1);
}

static void killed_after_it_was_stored(void **state)
{
	char first[KEY_TEXT_SIZE], second[KEY_TEXT_SIZE];

	start(*state, false);
	read_key(*state, first);
	assert_int_equal(rename(path, part), 0);
	start(*state, false);
	read_key(*state, second);
	assert_string_equal(first, second);
	assert_int_equal(count_keys(*state), 1);
}

static void write_unknown(void)
{
	FILE *f = fopen(part, "w");

	assert_non_null(f);
	fputs("qk_0123456789012345678901234567890123456789012\n", f);
	fclose(f);
}

static void killed_before_it_was_stored(void **state)
{
	char key[KEY_TEXT_SIZE];

	write_unknown();
	start(*state, false);
	read_key(*state, key);
	assert_int_equal(count_keys(*state), 1);
}

/* --new-admin-key: the old key stays until the new one is valid. */
static void killed_while_another_was_made(void **state)
{
	char first[KEY_TEXT_SIZE], second[KEY_TEXT_SIZE];

	start(*state, false);
	read_key(*state, first);
	write_unknown();
	start(*state, false);
	read_key(*state, second);
	assert_string_equal(first, second);
	start(*state, true);
	read_key(*state, second);
	assert_string_not_equal(first, second);
	assert_int_equal(count_keys(*state), 2);
}

/* A key that nobody can read must not keep the next start from making one. */
static void a_folder_that_is_not_there(void **state)
{
	struct world *w = *state;

	assert_int_equal(admin_ensure_key(w->loop, w->registry, "/nowhere", false), -1);
	assert_int_equal(count_keys(w), 0);
	start(w, false);
	assert_int_equal(count_keys(w), 1);
}

int main(void)
{
#define IN_FOLDER(test) cmocka_unit_test_setup_teardown(test, open_folder, close_folder)
	const struct CMUnitTest tests[] = {
		IN_FOLDER(it_is_made_once),
		IN_FOLDER(killed_after_it_was_stored),
		IN_FOLDER(killed_before_it_was_stored),
		IN_FOLDER(killed_while_another_was_made),
		IN_FOLDER(a_folder_that_is_not_there),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
