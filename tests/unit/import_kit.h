// SPDX-License-Identifier: MIT
/* For the tests of `quorate import`: runs it on texts, and lets the reader of `quorate apply` judge
 * what it writes. */
#ifndef TESTS_UNIT_IMPORT_KIT_H
#define TESTS_UNIT_IMPORT_KIT_H

#include "tests/unit/cli_kit.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/monitor/files.h"
#include "proto/monitor/monitor.h"
#include "proto/schema/yaml.h"

struct import_case {
	const char *input;
	const char *wanted;     /* the file, for assert_imported(); NULL: not compared */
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

/* TEXT without the lines that turn a default of http monitors off; the caller frees it. */
static inline char *without_defaults_off(const char *text)
{
	static const char *const lines[] = {
		"\n    follow: false", "\n    allow_downgrade: false", "\n    compression: false"};
	static const char *const groups[] = {"\n  expect:", "\n  request:"};
	char *out = mem_strdup(text), *at;

	for (size_t i = 0; i < ARRAY_LEN(lines); i++)
		for (size_t n = strlen(lines[i]); (at = strstr(out, lines[i]));)
			memmove(at, at + n, strlen(at + n) + 1);
	for (size_t i = 0; i < ARRAY_LEN(groups); i++) {
		size_t n = strlen(groups[i]);

		for (at = out; (at = strstr(at, groups[i]));)
			if (at[n] == '\n' && strncmp(at + n, "\n    ", 5) != 0)
				memmove(at, at + n, strlen(at + n) + 1);
			else
				at++;
	}
	return out;
}

/* The file TEXT is WANTED. Its monitors follow redirects, and ask for compression, only where
 * WANTED says so. */
static inline void assert_imported(const char *text, const char *wanted)
{
	char *found = without_defaults_off(text), *expected = without_defaults_off(wanted);
	struct yaml_error error;
	struct yaml_doc *doc;
	json_t *in;
	size_t i;

	assert_string_equal(found, expected);
	assert_int_equal(yaml_load_text("", text, strlen(text), &doc, &error), 0);
	json_array_foreach (value_at(yaml_root(doc), "monitors"), i, in) {
		struct problems problems = {0};
		struct monitor m;

		if (!value_at(in, "http"))
			continue;
		assert_int_equal(monitor_decode(in, SCHEMA_STRICT, "", &m, &problems), 0);
		assert_true(m.expect->follow == 0 || value_at(in, "expect.follow"));
		assert_true(!m.expect->allow_downgrade || value_at(in, "expect.allow_downgrade"));
		assert_true(!m.request->compression || value_at(in, "request.compression"));
		monitor_clear(&m);
	}
	yaml_doc_free(doc);
	free(found);
	free(expected);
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
			assert_imported(r.out, cases[i].wanted);
		for (const char *const *text = cases[i].report; *text; text++)
			assert_contains(r.err, *text);
		assert_applies(r.out);
		ran_free(&r);
	}
}

#endif
