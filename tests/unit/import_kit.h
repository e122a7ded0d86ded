// SPDX-License-Identifier: MIT
/* For the tests of `quorate import`: runs it on texts, and lets the reader of `quorate apply` judge
 * what it writes. */
#ifndef TESTS_UNIT_IMPORT_KIT_H
#define TESTS_UNIT_IMPORT_KIT_H

#include "tests/unit/cli_kit.h"

#include "proto/monitor/files.h"

struct import_case {
	const char *input;
	const char *wanted;     /* the file of monitors, exactly; NULL: not compared */
	const char *report[12]; /* texts that the report must have */
};

/* Complaints about the monitors in TEXT, as `quorate apply` would print them, fail the test. */
static inline void assert_applies(const char *text)
{
	char *path = file_with(text), *complaints = NULL;
	struct files *files = files_new();
	size_t size;
	FILE *out = open_memstream(&complaints, &size);

	files_add(files, path);
	files_check(files);
	files_print_complaints(files, out);
	fclose(out);
	if (files_complaints(files) > 0)
		fail_msg("%s\nin:\n%s", complaints, text);
	free(complaints);
	files_free(files);
	file_remove(path);
}

static inline struct ran import_text(const char *format, const char *text)
{
	char *path = file_with(text);
	struct ran r = run("import", format, path);

	file_remove(path);
	return r;
}

static inline void check_imports(const char *format, const struct import_case *cases, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		struct ran r = import_text(format, cases[i].input);

		if (r.status != CLI_OK)
			fail_msg("case %zu: status %d:\n%s", i, r.status, r.err);
		if (cases[i].wanted)
			assert_string_equal(r.out, cases[i].wanted);
		for (const char *const *text = cases[i].report; *text; text++)
			assert_contains(r.err, *text);
		assert_applies(r.out);
		ran_free(&r);
	}
}

#endif
