// SPDX-License-Identifier: MIT
/* What the coordinator says of its regular backups, by what the command has written down. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/backup/outcome.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int64_t day(int n)
{
	int64_t wall_ms;

	assert_int_equal(time_parse("2026-11-01T03:00:00Z", &wall_ms), 0);
	return wall_ms + (n - 1) * DAY_MS;
}

/* Backups of three days at most; a day is 0 when there was none. */
static const struct {
	const char *what;
	struct {
		int day;
		const char *problem;
	} backup[3];
	int today;
	const char *said; /* NULL: all is well */
} table[] = {
	{"nobody makes regular backups", {{0}}, 9, NULL},
	{"a good one", {{1, NULL}}, 1, NULL},
	{"a good one, three days ago", {{1, NULL}}, 4, NULL},
	{"none for more than three days", {{1, NULL}}, 5,
		"no backup was made since 2026-11-01: systemctl status "
		"quorate-coordinator-backup.timer, or docker compose ps backup"},
	{"a failure", {{1, NULL}, {2, "no room"}}, 2, "the backup of 2026-11-02 failed: no room"},
	{"a good one after it", {{1, NULL}, {2, "no room"}, {3, NULL}}, 3, NULL},
	{"the first one fails", {{1, "no room"}}, 1, "the backup of 2026-11-01 failed: no room"},
};

static void test_problem(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(table) / sizeof(table[0]); i++) {
		char folder[] = "/tmp/quorate-record.XXXXXX", *file, *said;

		assert_non_null(mkdtemp(folder));
		for (int b = 0; b < 3 && table[i].backup[b].day; b++)
			backup_outcome_write(
				folder, day(table[i].backup[b].day), table[i].backup[b].problem);
		said = backup_outcome_problem(folder, day(table[i].today));
		if (!said != !table[i].said || (said && strcmp(said, table[i].said) != 0))
			fail_msg("%s: %s", table[i].what, said ? said : "nothing");
		free(said);
		file = mem_printf("%s/last-backup", folder);
		(void)unlink(file);
		assert_int_equal(rmdir(folder), 0); /* nothing else is left there */
		free(file);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_problem)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
