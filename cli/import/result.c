// SPDX-License-Identifier: MIT
/*
 * The output of an import: monitor files that `quorate apply` can read, and the report. The
 * monitors are split if one file, or the resulting request, would exceed a limit.
 */
#include "cli/import/import_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/limits.h"

#include <stdlib.h>
#include <string.h>

/* Of a part, in compact JSON: as YAML, or with the defaults in each monitor, it is larger. */
#define PART_MAX_BYTES  (API_BODY_MAX_BYTES * 5 / 8)
#define PART_MAX_VALUES 150000 /* the YAML reader takes 200,000 */
#define ADVICE_COLUMNS  96

struct size {
	size_t bytes, values;
};

static void add_size(struct size *size, const json_t *value)
{
	const char *name;
	json_t *inner;
	size_t i;

	size->values++;
	size->bytes += 8 + json_string_length(value);
	json_array_foreach (value, i, inner)
		add_size(size, inner);
	json_object_foreach ((json_t *)(uintptr_t)value, name, inner) {
		size->bytes += strlen(name);
		add_size(size, inner);
	}
}

static void end_part(struct import *im, size_t end)
{
	im->part = mem_resize(im->part, im->n_parts + 1, sizeof(*im->part));
	im->part[im->n_parts++] = end;
}

static void divide(struct import *im)
{
	struct size sum = {0}, defaults = {0};
	const json_t *monitor;
	size_t i;

	add_size(&defaults, im->defaults);
	json_array_foreach (im->monitors, i, monitor) {
		struct size own = defaults;
		add_size(&own, monitor);
		if (sum.bytes + own.bytes > PART_MAX_BYTES ||
			sum.values + own.values > PART_MAX_VALUES) {
			end_part(im, i);
			sum = (struct size){0};
		}
		sum.bytes += own.bytes;
		sum.values += own.values;
	}
	end_part(im, i);
}

int import_convert(struct import *im, FILE *err)
{
	const char *missing = im->format->convert(im);

	if (missing) {
		text_printf(err, "%s: %s\n", im->document[0].name, missing);
		return -1;
	}
	divide(im);
	return 0;
}

size_t import_parts(const struct import *im)
{
	return im->n_parts;
}

/* Routes must exist before the first alert of their monitors, and a page needs all of its
 * monitors. */
static void add_objects(const struct import *im, size_t part, json_t *file)
{
	const char *name;
	json_t *list;

	json_object_foreach (im->objects, name, list)
		if (part == (strcmp(name, "status_pages") == 0 ? im->n_parts - 1 : 0))
			json_object_set(file, name, list);
}

json_t *import_part(const struct import *im, size_t i)
{
	json_t *file = json_object(), *monitors = json_array();

	for (size_t at = i > 0 ? im->part[i - 1] : 0; at < im->part[i]; at++)
		json_array_append(monitors, json_array_get(im->monitors, at));
	if (im->options.organization)
		json_object_set_new(file, "organization", json_string(im->options.organization));
	if (json_object_size(im->defaults) > 0)
		json_object_set(file, "defaults", im->defaults);
	json_object_set_new(file, "monitors", monitors);
	add_objects(im, i, file);
	return file;
}

/* ---- the report */

static void print_secrets(const struct import *im, FILE *out, const char *secrets_file)
{
	if (im->n_secrets == 0)
		return;
	fputs("\nCredentials are not in the file of monitors. Before 'quorate apply', run:\n", out);
	if (secrets_file) {
		char *line = NULL;

		import_add_path(&line, "sh ", secrets_file);
		import_print_command(out, 2, line);
		fputs("which does this:\n", out);
		free(line);
	}
	for (size_t i = 0; i < im->n_secrets; i++)
		import_print_secret_command(&im->secret[i], out);
}

static void print_advice(const char *advice, FILE *out)
{
	for (const char *end; advice && (end = strchr(advice, '\n')); advice = end + 1) {
		char *paragraph = mem_strndup(advice, (size_t)(end - advice));

		fputc('\n', out);
		text_print_wrapped(out, paragraph, ADVICE_COLUMNS, 0);
		fputc('\n', out);
		free(paragraph);
	}
}

void import_print_report(
	const struct import *im, FILE *out, int names_max, const struct import_files *files)
{
	import_print_summary(im, out, files);
	fputs("\n---- Details\n", out);
	import_print_whole_lists(im, out, names_max);
	import_report_print(im->report, out, names_max);
	print_advice(im->advice, out);
	print_secrets(im, out, files->secrets);
	if (im->n_parts > 1)
		fprintf(out,
			"\n"
			"The monitors are in %zu files, because 'quorate apply' accepts at most 4 MiB. Apply one after the other.\n",
			im->n_parts);
	import_print_remaining_commands(im, out);
}
