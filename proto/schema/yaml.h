// SPDX-License-Identifier: MIT
/*
 * Reads YAML files, and therefore JSON, as json_t. The position of every value is kept, so an error
 * message can name file, line and column. This is a safe subset of YAML: there are no tags;
 * duplicate keys are errors; plain scalars follow the core schema of YAML 1.2 (true/false, null,
 * integers, floats; "yes" and "on" are strings). Anchors, aliases and merge keys work. Limits: 4 MiB,
 * depth 32, and 200,000 values, or 100,000 in a file with aliases, including the repeated ones.
 */
#ifndef QUORATE_BASE_YAML_H
#define QUORATE_BASE_YAML_H

#include "proto/schema/schema.h"

#include <stdio.h>

struct yaml_doc;

struct yaml_error {
	char file[256];
	int line, column; /* from 1; 0: the whole file */
	char message[320];
};

/* Reads a file ("-": standard input) or a string with one document. Returns 0 and *OUT, which the
 * caller frees, or -1 and *ERROR. An empty document is an empty object. In a file, top-level
 * members that begin with "x-" are left out: they exist only for their anchors. */
MUST_CHECK int yaml_load_file(const char *path, struct yaml_doc **out, struct yaml_error *error);
MUST_CHECK int yaml_load_text(const char *name, const char *text, size_t size_bytes,
	struct yaml_doc **out, struct yaml_error *error);
/* Like yaml_load_text(), for the files of other programs, which may have the standard tags of YAML, such
 * as !!str. Binary data cannot be a JSON string: it becomes {YAML_BINARY: "its base64"}. */
#define YAML_BINARY "!!binary"
MUST_CHECK int yaml_load_foreign(const char *name, const char *text, size_t size_bytes,
	struct yaml_doc **out, struct yaml_error *error);
/* Like yaml_load_file(), for a file with one or more documents. TAKE becomes the owner of each
 * one. After an error, it has still received the preceding documents. */
typedef void (*yaml_take_fn)(void *arg, struct yaml_doc *take);
MUST_CHECK int yaml_load_each(
	const char *path, yaml_take_fn take, void *arg, struct yaml_error *error);
MUST_CHECK int yaml_load_each_text(const char *name, const char *text, size_t size_bytes,
	yaml_take_fn take, void *arg, struct yaml_error *error);
void yaml_doc_free(
	struct yaml_doc *doc); /* called yaml_doc_free, because libyaml has a yaml_free */

/* The value of the whole document, borrowed. */
json_t *yaml_root(struct yaml_doc *doc);
const char *yaml_name(const struct yaml_doc *doc);
/* Adds the top-level keys whose values have an anchor, at any depth, to the object KEYS. */
void yaml_anchored_keys(const struct yaml_doc *doc, json_t *keys);
/* Finds the position of the value at PATH ("monitors[3].expect.status") or, if that is missing,
 * of its nearest existing parent. */
void yaml_position(const struct yaml_doc *doc, const char *path, int *line, int *column);
/* Prints "FILE:LINE:COLUMN: MESSAGE". */
void yaml_print_error(const struct yaml_error *error, FILE *out);
/* Prints "FILE:LINE:COLUMN: PATH: MESSAGE" for each problem, sorted by position. */
void yaml_print_problems(const struct yaml_doc *doc, const struct problems *problems, FILE *out);

/* Writes VALUE as YAML that parses back to the same value. */
void yaml_write(const json_t *value, FILE *out);

/*
 * Reads the configuration file PATH into OBJECT, which SCHEMA describes. With MISSING_OK a missing
 * file results in the defaults. On failure prints every problem to OUT, clears OBJECT
 * and returns -1.
 */
MUST_CHECK int conf_load_to(
	const char *path, bool missing_ok, const struct schema *schema, void *object, FILE *out);
/* Like conf_load_to(). PREPARE may change the document before it
 * is decoded; if it adds problems, loading fails with those. */
typedef void (*conf_prepare_fn)(json_t *root, struct problems *problems);
MUST_CHECK int conf_load_prepared(const char *path, bool missing_ok, const struct schema *schema,
	conf_prepare_fn prepare, void *object, FILE *out);
/* Returns an OUT for a running daemon, which logs each problem as an event. The caller closes it. */
FILE *conf_log_open(void);

#endif
