// SPDX-License-Identifier: MIT
/* Prints the findings, as text and as JSON. */
#include "probe/commands/doctor_internal.h"

#include "proto/base/mem.h"
#include "proto/base/table.h"
#include "proto/base/text.h"
#include "proto/base/version.h"

#include <string.h>

#define STEP_COLUMNS 9 /* the longest name, "protocol", and a blank */
#define MARK_COLUMNS 6

static const char *const mark_names[] = {"ok", "note", "warn", "fail"};
static const char *const mark_words[] = {"ok", "note", "warn", "FAIL"};
static const char *const mark_colours[] = {"\033[32m", "\033[2m", "\033[33m", "\033[1;31m"};

static void print_finding(const struct finding *f, FILE *out)
{
	bool colour = style_has_color(out);
	fprintf(out, "  %s%-*s%s%-*s  %s\n", colour ? mark_colours[f->mark] : "", MARK_COLUMNS,
		mark_words[f->mark], colour ? "\033[0m" : "", STEP_COLUMNS, f->step, f->text);
	if (f->remedy)
		fprintf(out, "  %*s-> %s\n", MARK_COLUMNS + STEP_COLUMNS + 2, "", f->remedy);
}

void doctor_print_text(struct doctor *d, FILE *out)
{
	for (; d->n_printed < d->n_findings; d->n_printed++) {
		const struct finding *f = &d->finding[d->n_printed];
		if (d->options->quiet) {
			if (f->mark == MARK_FAIL)
				print_finding(f, out);
			continue;
		}
		if (d->n_printed == 0 || strcmp(f->group, f[-1].group) != 0)
			fprintf(out, "%s%s\n", d->n_printed ? "\n" : "", f->group);
		print_finding(f, out);
	}
}

static size_t count(const struct doctor *d, enum doctor_mark mark)
{
	size_t n = 0;
	for (size_t i = 0; i < d->n_findings; i++)
		n += d->finding[i].mark == mark;
	return n;
}

static void print_count(FILE *out, size_t n, const char *what)
{
	fprintf(out, "%zu %s%s", n, what, n == 1 ? "" : "s");
}

void doctor_print_end(const struct doctor *d, FILE *out)
{
	size_t failures = count(d, MARK_FAIL), warnings = count(d, MARK_WARN);
	if (d->options->quiet)
		return;
	fputc('\n', out);
	if (failures)
		print_count(out, failures, "failure");
	if (failures && warnings)
		fputs(", ", out);
	if (warnings)
		print_count(out, warnings, "warning");
	fputs(failures || warnings ? "\n" : "All checks passed.\n", out);
}

int doctor_exit(const struct doctor *d)
{
	if (count(d, MARK_FAIL))
		return DOCTOR_BROKEN;
	return count(d, MARK_WARN) && !d->options->quiet ? DOCTOR_WARNED : DOCTOR_FINE;
}

void doctor_print_json(const struct doctor *d, FILE *out)
{
	static const char *const verdicts[] = {"ok", "warn", "fail"};
	json_t *list = json_array();
	for (size_t i = 0; i < d->n_findings; i++) {
		const struct finding *f = &d->finding[i];
		json_array_append_new(list,
			json_pack("{s:s, s:s, s:s, s:s, s:s?}", "group", f->group, "step", f->step,
				"mark", mark_names[f->mark], "text", f->text, "remedy", f->remedy));
	}
	json_t *all = json_pack("{s:s?, s:s, s:s, s:s, s:i, s:o}", "probe", d->conf.name, "version",
		version_of_build, "user", d->our_name, "verdict", verdicts[doctor_exit(d)],
		"exit_status", doctor_exit(d), "findings", list);
	ensure(all);
	text_print_json(out, all, JSON_INDENT(2));
	fputc('\n', out);
	json_decref(all);
}
