// SPDX-License-Identifier: MIT
/*
 * Makes a file of monitors, as `quorate apply` reads it, from the files of another monitoring
 * system, and a report about every field of those files. Nothing here needs a coordinator.
 *
 * The order of calls: import_new(), import_read() for each file, import_convert(), and then any of
 * the functions that give the results.
 */
#ifndef QUORATE_CLI_IMPORT_H
#define QUORATE_CLI_IMPORT_H

#include "quorate/attr.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>

/* The limit of a file in JSON. One in YAML has the limits of proto/schema/yaml.h. */
#define IMPORT_MAX_MIB 32

struct import;

struct import_options {
	const char *organization; /* of all monitors; NULL: "default" */
	const char *zone;         /* in which the other system has its days and hours; NULL: UTC */
};

/* FORMAT: a name in the table of formats. Returns NULL if there is none with this name. The texts
 * of OPTIONS are borrowed. */
struct import *import_new(const char *format, const struct import_options *options);
void import_free(struct import *im);
/* The name that is most similar to FORMAT, or NULL; and all names with what each reads, for the
 * help and for error messages. */
const char *import_nearest_format(const char *format);
void import_print_formats(FILE *out);

/* Reads one file ("-": standard input). Returns 0, or -1 after printing to ERR what is wrong, where,
 * and what is accepted. */
MUST_CHECK int import_read(struct import *im, const char *path, FILE *err);
/* The same of a text in memory; NAME stands for the file in messages. */
MUST_CHECK int import_read_text(
	struct import *im, const char *name, const char *bytes, size_t size, FILE *err);
/* Converts what was read. Returns 0, or -1 after printing to ERR what is missing. */
MUST_CHECK int import_convert(struct import *im, FILE *err);

/* How many files of monitors there are, at least one, and the I-th of them, a new reference. `quorate
 * apply` takes each by itself. */
size_t import_parts(const struct import *im);
json_t *import_part(const struct import *im, size_t i);
/* The report. NAMES_MAX: after so many monitors a list of them is cut; 0: never. SECRETS_FILE: where
 * import_print_secrets() wrote to, or NULL. */
void import_print_report(
	const struct import *im, FILE *out, int names_max, const char *secrets_file);
/* Prints a script for sh that gives all credentials to the coordinator. Only this output has their
 * values. */
void import_print_secrets(const struct import *im, FILE *out);

#endif
