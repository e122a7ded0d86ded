// SPDX-License-Identifier: MIT
/*
 * Monitor files, as `quorate apply` and `quorate-probe check` read them: organization, defaults,
 * monitors and other objects. The defaults are merged into each monitor. Every complaint (a
 * validation error, found here or by the coordinator) names the line and column in the user's
 * file.
 */
#ifndef QUORATE_PROTO_FILES_H
#define QUORATE_PROTO_FILES_H

#include "quorate/attr.h"

#include <jansson.h>
#include <stddef.h>
#include <stdio.h>

struct files;
struct yaml_doc;

struct files *files_new(void);
void files_free(struct files *f);

/* Returns MONITOR merged with DEFAULTS, as a new reference. Objects are merged recursively, a
 * null removes a default, and defaults that the check type does not support are omitted. */
json_t *files_complete(const json_t *defaults, const json_t *monitor);

/* Reads one more file ("-": standard input), or all monitor files of a directory in name order.
 * Errors become complaints. */
void files_add(struct files *f, const char *path);
/* Like files_add(), for a file with one monitor, which may be the whole document. */
void files_add_one(struct files *f, const char *path);
/* Adds a document from a peer, so only the first complaints are kept. */
void files_add_document(struct files *f, struct yaml_doc *take);
/* Gives monitors the organization of their document. files_check() includes this. */
void files_set_organizations(struct files *f);
/* Decodes every monitor as the coordinator will, and looks for names used twice. */
void files_check(struct files *f);
/* Like files_check(), but leaves to the coordinator what the organization's defaults may make
 * valid: a null. */
void files_check_for_apply(struct files *f);

/* Returns all monitors as they are sent: with their defaults, in the order of the files.
 * Borrowed. */
json_t *files_monitors(const struct files *f);

/* Whether the files define the set of monitors. Files with only other objects do not. */
bool files_list_monitors(const struct files *f);

/* A list of objects other than monitors, in a file and in a request to apply it. */
struct files_list {
	const char *name;
	bool inherits; /* the `organization` of the document is the default for its objects */
};
extern const struct files_list files_lists[];               /* ends with name NULL */
const struct files_list *files_find_list(const char *name); /* or NULL */
/* The lists that are not empty, by name, in the order of the files. Borrowed. */
json_t *files_objects(const struct files *f);

/* Adds an error from the coordinator about PATH ("monitors[3].expect.status", "routes[1].to": an
 * index into files_monitors(), or
 * into a list of files_objects()). */
void files_complain(struct files *f, const char *path, const char *message);
size_t files_complaints(const struct files *f);
/* Prints "FILE:LINE:COLUMN: PATH: MESSAGE" for each complaint, in the order of the files. */
void files_print_complaints(struct files *f, FILE *err);
/* Passes each complaint to FN, in the order of the files. LINE is 0 if it has no position. */
typedef void (*files_complaint_fn)(
	void *arg, int line, int column, const char *path, const char *message);
void files_each_complaint(struct files *f, files_complaint_fn fn, void *arg);

#endif
