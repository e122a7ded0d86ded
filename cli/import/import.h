// SPDX-License-Identifier: MIT
/*
 * Converts the files of another monitoring system into a monitor file for `quorate apply`, and
 * reports on every field of those files. Nothing here needs a coordinator.
 *
 * The order of calls: import_new(), import_read() for each file, import_convert(), and then any of
 * the functions that give the results.
 */
#ifndef QUORATE_CLI_IMPORT_H
#define QUORATE_CLI_IMPORT_H

#include "quorate/attr.h"

#include <jansson.h>
#include <stdio.h>

/* The size limit of a JSON file. A YAML file has the limits of proto/schema/yaml.h. */
#define IMPORT_MAX_MIB 32

struct import;

struct import_options {
	const char *organization; /* of all monitors; NULL: "default" */
	const char *zone;         /* the time zone of the other system's schedules; NULL: UTC */
	const char *prefix;       /* of names and ids; NULL: none; see import_has_all() */
	bool all;                 /* notifications and status pages too; see import_has_all() */
};

/* Creates an import for FORMAT, a name in the table of formats. Returns NULL if the format is
 * unknown. The strings of OPTIONS are borrowed. */
struct import *import_new(const char *format, const struct import_options *options);
void import_free(struct import *im);
/* Whether the format of IM has the options `all` and `prefix`. */
bool import_has_all(const struct import *im);
/* Whether NAME is a time zone of this system. The C library would silently treat any other name as
 * UTC. */
bool import_is_zone(const char *name);
/* For the help and for error messages: the format name most similar to FORMAT (or NULL), and a
 * list of all formats with their inputs. */
const char *import_nearest_format(const char *format);
void import_print_formats(FILE *out);

/* Reads one file ("-": standard input). Returns 0, or -1 after printing to ERR what is wrong,
 * where, and what is accepted. */
MUST_CHECK int import_read(struct import *im, const char *path, FILE *err);
/* Like import_read(), for data in memory. NAME is the file name in messages. */
MUST_CHECK int import_read_text(
	struct import *im, const char *name, const char *bytes, size_t size, FILE *err);
/* A running system, which is only read. */
struct import_server {
	const char *url, *token;
	const char *ca_file;  /* NULL: the system's */
	const json_t *groups; /* the names of the host groups to import; empty: all */
};
/* Whether the format of IM can be read from a running system. */
bool import_has_server(const struct import *im);
/* Like import_read(), for a running system. */
MUST_CHECK int import_read_server(struct import *im, const struct import_server *server, FILE *err);
/* Converts what was read. Returns 0, or -1 after printing to ERR what is missing. */
MUST_CHECK int import_convert(struct import *im, FILE *err);

/* The number of output files (at least one), and the I-th of them as a new reference. `quorate
 * apply` takes each file separately. */
size_t import_parts(const struct import *im);
json_t *import_part(const struct import *im, size_t i);
/* The files that were written, for the commands in the report. */
struct import_files {
	char *const *monitors; /* one for each part; NULL: standard output */
	const char *secrets;   /* written by import_print_secrets(); may be NULL */
};
/* Prints the report. Lists of monitors are truncated after NAMES_MAX names (0: never). */
void import_print_report(
	const struct import *im, FILE *out, int names_max, const struct import_files *files);
/* Prints a shell script that stores all credentials in the coordinator. Only this output
 * contains their values. */
void import_print_secrets(const struct import *im, FILE *out);

#endif
