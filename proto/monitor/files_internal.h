// SPDX-License-Identifier: MIT
/* Private to files.c (errors and validation), files_read.c (documents and their monitors) and
 * files_objects.c. */
#ifndef QUORATE_PROTO_FILES_INTERNAL_H
#define QUORATE_PROTO_FILES_INTERNAL_H

#include "proto/schema/yaml.h"
#include "proto/monitor/files.h"

struct complaint {
	size_t file; /* the index of the file, for sorting */
	char *name;
	int line, column;
	char *path, *message;
	/* The first monitor that uses an invalid default; NULL: the error is in the monitor
	 * itself. */
	char *about;
};

/* Where a monitor was written. */
struct origin {
	size_t file;     /* index of the document */
	char *base;      /* its path there: "monitors[2]"; "": it is the whole document */
	json_t *written; /* borrowed: the monitor itself, without defaults */
};

struct files {
	struct yaml_doc **doc; /* a file has one or more */
	size_t n;
	json_t *monitors;
	struct origin *origin; /* as many as monitors */
	size_t n_origins;
	struct complaint *complaint;
	size_t n_complaints;
	bool from_peer;      /* see files_add_document() */
	char *organization;  /* one that a document names, if possible not `default`; NULL: none */
	bool one;            /* exactly one monitor is wanted */
	bool lists_monitors; /* a document has the list `monitors`, which may be empty */
	json_t *objects;     /* see files_objects() */
	json_t *positions;   /* the same lists, with [document, index] for each object */
};

/* The name of the short form ("http") that MONITOR is written in; NULL: in none. */
const char *files_short_form(const json_t *monitor);
/* ---- files_objects.c */
/* Collects the objects in ROOT, which is the document with the index FILE. */
void files_collect_objects(struct files *f, size_t file, const json_t *root);
/* As files_complain(). Returns false if PATH is not in one of the objects. */
bool files_complain_object(struct files *f, const char *path, const char *message);

/* Add an error about the file NAME with the index FILE, or about PATH in the document FILE. Both
 * return NULL for a duplicate error. */
struct complaint *files_complain_of(struct files *f, size_t file, const char *name, int line,
	int column, const char *path, const char *message);
struct complaint *files_complain_at(
	struct files *f, size_t file, const char *path, const char *message);

#endif
