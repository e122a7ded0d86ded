// SPDX-License-Identifier: MIT
/*
 * The report in JUnit's XML format. A failed test is a <failure>, and an undetermined one an
 * <error>. An error of the whole run is a test case of its own, because CI systems show a report
 * without cases as a success.
 */
#include "cli/gate/gate.h"

#include "proto/base/file.h"
#include "proto/base/html.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/utf8.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

/* Prints TEXT for an attribute or an element. XML 1.0 cannot represent most control characters,
 * U+FFFE and U+FFFF. */
static void print_text(FILE *out, const char *text)
{
	while (*text) {
		uint32_t c;
		size_t n = utf8_decode(text, &c);
		const char *entity = html_replacement(*text, 0);

		if (utf8_is_unsafe(c) || c == UTF8_REPLACEMENT || c == 0xfffe || c == 0xffff)
			fputs("\xef\xbf\xbd", out);
		else if (entity)
			fputs(entity, out);
		else
			fwrite(text, 1, n, out);
		text += n;
	}
}

static void print_attribute(FILE *out, const char *name, const char *value)
{
	fprintf(out, " %s=\"", name);
	print_text(out, value);
	fputc('"', out);
}

static void print_time(FILE *out, int64_t ms)
{
	fprintf(out, " time=\"%lld.%03d\"", (long long)(ms / 1000), (int)(ms % 1000));
}

static void print_votes(FILE *out, const json_t *trial)
{
	const json_t *vote;
	size_t i;

	json_array_foreach (value_at(trial, "votes"), i, vote) {
		const char *verdict = value_text(vote, "verdict", "?");
		char *value = gate_describe_value(vote);
		char *line = mem_printf("%s: %s: %s%s%s", value_text(vote, "region", "?"),
			text_same(verdict, "none") ? "no vote" : verdict,
			value_text(vote, "detail", ""), value ? "; " : "", value ? value : "");

		print_text(out, line);
		fputc('\n', out);
		free(line);
		free(value);
	}
}

/* Few CI systems know an element for repeated tests, but all show the output. */
static void print_output(FILE *out, const struct gate_test *test)
{
	fputs("      <system-out>", out);
	for (size_t i = 0; test->attempts > 1 && i < test->n_failures; i++) {
		char *line = gate_failure_text(&test->failure[i]);

		print_text(out, line);
		fputc('\n', out);
		free(line);
	}
	print_votes(out, test->trial);
	fputs("</system-out>\n", out);
}

/* Some CI systems show the message of a result, and others its text. */
static void print_case(FILE *out, const struct gate_test *test)
{
	static const char *const elements[OUTCOME_COUNT] = {[OUTCOME_UNDETERMINED] = "error",
		[OUTCOME_FAILED] = "failure",
		[OUTCOME_SKIPPED] = "skipped"};
	const char *element = elements[test->outcome];

	fputs("    <testcase", out);
	print_attribute(out, "classname", test->organization);
	print_attribute(out, "name", test->name);
	print_time(out, test->duration_ms);
	fputs(">\n", out);
	if (element) {
		fprintf(out, "      <%s", element);
		print_attribute(out, "message", test->summary);
		fputc('>', out);
		print_text(out, test->summary);
		fprintf(out, "</%s>\n", element);
	}
	if (test->trial || test->attempts > 1)
		print_output(out, test);
	fputs("    </testcase>\n", out);
}

/* The schema of Jenkins's xUnit plugin has `skipped` only for a single suite. */
static void print_head(FILE *out, bool is_root, const struct gate *gate)
{
	size_t count[OUTCOME_COUNT], more = gate->error != NULL;

	gate_count(gate, count);
	fprintf(out, "%s name=\"quorate\" tests=\"%zu\" failures=\"%zu\" errors=\"%zu\"",
		is_root ? "<testsuites" : "  <testsuite", gate->n + more, count[OUTCOME_FAILED],
		count[OUTCOME_UNDETERMINED] + more);
	if (!is_root)
		fprintf(out, " skipped=\"%zu\"", count[OUTCOME_SKIPPED]);
	print_time(out, gate->duration_ms);
	fputs(">\n", out);
}

static void print_report(FILE *out, const struct gate *gate)
{
	char program[] = "quorate", command[] = "quorate test";

	fputs("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n", out);
	print_head(out, true, gate);
	print_head(out, false, gate);
	for (size_t i = 0; i < gate->n; i++)
		print_case(out, &gate->test[i]);
	if (gate->error)
		print_case(out,
			&(struct gate_test){
				.organization = program, .name = command, .summary = gate->error});
	fputs("  </testsuite>\n</testsuites>\n", out);
}

const char *junit_check_path(const char *path)
{
	struct stat st;
	FILE *file;
	int first;

	if (!*path || text_same(path, "-") || (lstat(path, &st) == 0 && !S_ISREG(st.st_mode)))
		return "is not a regular file";
	if (!(file = fopen(path, "re")))
		return NULL;
	first = fgetc(file);
	(void)fclose(file);
	return first == EOF || first == '<' ? NULL : "exists, and is not XML";
}

int junit_write(const struct gate *gate, const char *path)
{
	char *text;
	size_t size;
	FILE *report = open_memstream(&text, &size);

	ensure(report);
	print_report(report, gate);
	ensure(fclose(report) == 0);
	int rc = file_replace(path, text, size, 0666, FILE_NO_SYNC), error = errno;
	/* An earlier report must not be taken for this one. */
	if (rc == -1 && unlink(path) == -1)
		(void)!truncate(path, 0);
	free(text);
	errno = error;
	return rc;
}
