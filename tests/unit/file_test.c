// SPDX-License-Identifier: MIT
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/file.h"
#include "proto/base/mem.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static char *folder;

static int set_up(void **state UNUSED)
{
	folder = mem_strdup("/tmp/quorate-file.XXXXXX");
	umask(027);
	return mkdtemp(folder) && chdir(folder) == 0 ? 0 : -1;
}

/* Fails if a temporary file was left. */
static int tear_down(void **state UNUSED)
{
	(void)unlink("file");
	int result = chdir("/") == 0 ? rmdir(folder) : -1;

	free(folder);
	return result;
}

static void expect_file(const char *path, const char *content, mode_t mode)
{
	char *text = file_read_text(path, O_NOFOLLOW, 100);
	struct stat st;

	assert_non_null(text);
	assert_string_equal(text, content);
	assert_int_equal(stat(path, &st), 0);
	assert_int_equal(st.st_mode & 0777, mode);
	free(text);
}

static void the_mode_follows_the_flags(void **state UNUSED)
{
	assert_int_equal(file_replace_text("file", "a longer text", 0644, FILE_KEEP_OWNER), 0);
	expect_file("file", "a longer text", 0644);
	assert_int_equal(file_replace_text("file", "short", 0666, 0), 0);
	expect_file("file", "short", 0640);
	assert_int_equal(file_replace_text("file", "", 0600, FILE_KEEP_OWNER | FILE_NO_SYNC), 0);
	expect_file("file", "", 0640);
}

static void a_link_is_replaced_and_its_target_stays(void **state UNUSED)
{
	assert_int_equal(file_replace_text("target", "old", 0600, 0), 0);
	assert_int_equal(symlink("target", "file"), 0);
	assert_null(file_read_text("file", O_NOFOLLOW, 100));
	assert_int_equal(file_replace_text("file", "new", 0600, 0), 0);
	expect_file("file", "new", 0600);
	expect_file("target", "old", 0600);
	assert_int_equal(unlink("target"), 0);
}

static void a_failure_has_its_errno_and_leaves_nothing(void **state UNUSED)
{
	assert_int_equal(mkdir("file", 0700), 0);
	assert_int_equal(file_replace_text("file", "text", 0600, 0), -1);
	assert_int_equal(errno, EISDIR);
	assert_null(file_read_text("file", 0, 1 << 20));
	assert_int_equal(errno, EISDIR);
	assert_int_equal(rmdir("file"), 0);
	assert_int_equal(file_replace_text("absent/file", "text", 0600, 0), -1);
	assert_int_equal(errno, ENOENT);
}

static void the_limit_is_exact_for_files_and_pipes(void **state UNUSED)
{
	static const char bytes[40000] = {[39999] = 'z'};

	assert_int_equal(file_replace("file", bytes, sizeof(bytes), 0600, FILE_NO_SYNC), 0);
	for (int i = 0; i < 4; i++) {
		int ends[2], piped = i & 1, excess = i >> 1;
		struct buf into;

		assert_int_equal(pipe(ends), 0);
		assert_int_equal(write(ends[1], bytes, sizeof(bytes)), sizeof(bytes));
		close(ends[1]);
		buf_init(&into, sizeof(bytes) - (size_t)excess);
		assert_int_equal(piped ? file_read_fd(ends[0], &into) : file_read("file", 0, &into),
			-excess);
		if (excess) {
			assert_int_equal(errno, EFBIG);
		} else {
			assert_int_equal(into.size_bytes, sizeof(bytes));
			assert_memory_equal(into.data, bytes, sizeof(bytes));
		}
		buf_clear(&into);
		close(ends[0]);
	}
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(the_mode_follows_the_flags),
		TEST(a_link_is_replaced_and_its_target_stays),
		TEST(a_failure_has_its_errno_and_leaves_nothing),
		TEST(the_limit_is_exact_for_files_and_pipes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
