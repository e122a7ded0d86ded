// SPDX-License-Identifier: MIT
/* What files.c (complaints and checks) and files_read.c (documents and their monitors) share. Not for
 * others. */
#ifndef QUORATE_PROTO_FILES_INTERNAL_H
#define QUORATE_PROTO_FILES_INTERNAL_H

#include "proto/schema/yaml.h"
#include "proto/monitor/files.h"

struct complaint {
	size_t file; /* its order */
	char *name;
	int line, column;
	char *path, *message;
	char *about; /* the first monitor that a wrong default was seen in; NULL: it stands in the
			monitor itself */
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
	char *organization; /* the first that a document names; NULL: none does */
	bool organizations_differ;
	bool one;                         /* exactly one monitor is wanted */
	json_t *receivers, *status_pages; /* see files_read.c */
};

/* The name of the short form ("http") that MONITOR is written in; NULL: in none. */
const char *files_short_form(const json_t *monitor);
/* ---- files_read.c */
/* Whether a file may have a list of receivers with the name MEMBER. */
bool files_is_receivers(const char *member);
/* Takes the receivers in ROOT, the document FILE. */
void files_take_receivers(struct files *f, size_t file, const json_t *root);

/* A complaint about the file NAME, the FILE-th, or about PATH in the document FILE. They return NULL
 * when the same was said already. */
struct complaint *files_complain_of(struct files *f, size_t file, const char *name, int line,
	int column, const char *path, const char *message);
struct complaint *files_complain_at(
	struct files *f, size_t file, const char *path, const char *message);

#endif
