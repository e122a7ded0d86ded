// SPDX-License-Identifier: MIT
// needs: namespaces
/* The spool on a small tmpfs that fills up. */
#include "tests/unit/namespace_kit.h"
#include "tests/unit/spool_kit.h"

static void a_full_disk_takes_nothing_half(void **state UNUSED)
{
	struct spool_place place[64];
	int n = 0;
	if (!own_mounts())
		skip();
	assert_int_equal(mount("tmpfs", dir, "tmpfs", 0, "size=256k,mode=0700"), 0);
	struct spool *s = open_it();
	while (append_sized(s, n + 1, 8, place, 1000) == 0) {
		n += 8;
		for (int i = 0; i < 8; i++)
			assert_true(spool_release(s, &place[i]));
		assert_true(n < 1000);
	}
	assert_true(n > 100);
	assert_non_null(strstr(spool_error(s), "No space left"));
	assert_int_equal(spool_waiting(s), n); /* what was written is there, whole */
	assert_int_equal(bytes_on_disk(), spool_size_bytes(s));
	assert_int_equal(append_sized(s, n + 1, 8, place, 1000), -1);
	for (int i = n; i > 0; i--) {
		assert_int_equal(take(s, &place[0]), i);
		spool_done(s, &place[0]); /* marks need no room, and make some */
	}
	assert_int_equal(spool_size_bytes(s), 0);
	assert_int_equal(append_sized(s, n + 1, 8, place, 1000), 0);
	assert_null(spool_error(s));
	assert_int_equal(spool_dropped(s), 0);
	spool_close(s);
	s = open_it();
	assert_int_equal(spool_waiting(s), 8);
	spool_close(s);
	assert_int_equal(umount2(dir, MNT_DETACH), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(a_full_disk_takes_nothing_half, set_up, tear_down),
	};
	log_set_level(LOG_LEVEL_ERROR);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
