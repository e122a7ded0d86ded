// SPDX-License-Identifier: MIT
// needs: namespaces
/* The SQLite backend on a small tmpfs that fills up. */
#include "tests/unit/namespace_kit.h"
#include "tests/unit/store_sqlite_kit.h"

static bool may_mount;

/* Fills the file system to the last byte. */
static void fill_disk(struct fixture *f)
{
	static char block[4096];
	int fd = open(path_in(f, "ballast"), O_WRONLY | O_CREAT | O_APPEND, 0600);
	assert_int_not_equal(fd, -1);
	size_t size = sizeof(block);
	while (size > 0) {
		if (write(fd, block, size) == -1) {
			assert_int_equal(errno, ENOSPC);
			size /= 2;
		}
	}
	close(fd);
}

static enum store_error put_large(struct fixture *f, int n, enum store_mode mode)
{
	char text[100001];
	memset(text, 'x', sizeof(text) - 1);
	text[sizeof(text) - 1] = '\0';
	struct store_batch *b = store_batch_new(f->store);
	put(f, b, n, text);
	return fixture_commit(f, b, mode);
}

static enum store_error add_large_result(struct fixture *f, int n, enum store_mode mode)
{
	char text[100001];
	memset(text, ' ', sizeof(text) - 1);
	text[sizeof(text) - 1] = '\0';
	struct store_batch *b = store_batch_new(f->store);
	add_result(b, n, text);
	return fixture_commit(f, b, mode);
}

static void a_full_disk_is_survived(void **state)
{
	struct fixture *f = *state;
	if (!may_mount)
		skip();
	fixture_close(f);
	/* The reserve of 4 MiB is a small part of this disk, as of any other: once given back it is not made again at once. */
	assert_int_equal(mount("tmpfs", f->folder, "tmpfs", 0, "size=64m,mode=0700"), 0);
	fixture_open(f);
	assert_int_equal(put_large(f, 1, STORE_OR_FAIL), STORE_OK);
	assert_int_equal(add_large_result(f, 1, STORE_OR_FAIL), STORE_OK);

	fixture_close(f); /* a start after a clean stop, on a disk that has filled up meanwhile */
	fill_disk(f);
	fixture_open(f);
	assert_int_equal(put_large(f, 0, STORE_OR_FAIL), STORE_OK); /* in the room of the reserve */
	assert_int_equal(access(path_in(f, "reserve"), F_OK), -1);

	fixture_close(f); /* the same without a reserve */
	fill_disk(f);
	fixture_open(f);
	assert_int_equal(put_large(f, 2, STORE_EVENTUALLY), STORE_DEGRADED);
	assert_non_null(strstr(f->detail[STORE_PART_STATE], "full"));
	assert_int_equal(put_large(f, 3, STORE_OR_FAIL), STORE_DEGRADED);
	assert_int_equal(add_large_result(f, 2, STORE_EVENTUALLY), STORE_DEGRADED);
	assert_int_equal(f->health_bad[0], 1);
	assert_int_equal(f->health_bad[1], 1);
	assert_int_equal(count_objects(f), 2); /* reading goes on */

	fixture_close(f); /* a restart on the full disk: what was committed is there */
	fill_disk(f);
	fixture_open(f);
	assert_int_equal(count_objects(f), 2);
	assert_int_equal(put_large(f, 4, STORE_EVENTUALLY), STORE_DEGRADED);
	assert_int_equal(put_large(f, 5, STORE_EVENTUALLY), STORE_DEGRADED);
	assert_int_equal(add_large_result(f, 3, STORE_EVENTUALLY), STORE_DEGRADED);

	assert_int_equal(unlink(path_in(f, "ballast")), 0);
	fixture_wait_count(f, &f->health_good[0], 1);
	fixture_wait_count(f, &f->health_good[1], 1);
	assert_int_equal(put_large(f, 6, STORE_OR_FAIL), STORE_OK);
	assert_int_equal(count_objects(f), 5);   /* 0, 1, 4, 5, 6 */
	assert_in_range(count_results(f), 1, 2); /* the first may have gone, to make room */
	fixture_close(f);
	assert_sound(path_in(f, "state.db"));
	assert_sound(path_in(f, "results.db"));
	assert_int_equal(umount2(f->folder, MNT_DETACH), 0);
	fixture_open(f);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(a_full_disk_is_survived, setup, teardown),
	};
	may_mount = own_mounts(); /* before the store starts its threads */
	return cmocka_run_group_tests(tests, NULL, NULL);
}
