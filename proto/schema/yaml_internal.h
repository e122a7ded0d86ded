// SPDX-License-Identifier: MIT
/* Private to yaml.c and yaml_*.c. */
#ifndef QUORATE_BASE_YAML_INTERNAL_H
#define QUORATE_BASE_YAML_INTERNAL_H

#include "proto/schema/yaml.h"

#include <yaml.h>

#define YAML_MAX_BYTES (4 * 1024 * 1024)

/* The place of a value. The children are those of the value, in the same order. A repeated value
 * shares its children with the first one, so the document owns all marks. */
struct mark {
	char *key; /* NULL: the value is an item of a list */
	int line, column;
	int height;      /* number of nested levels, including this one */
	bool has_anchor; /* on the value, or within it */
	struct mark **child;
	size_t n;
	size_t room;       /* room of `child`; 0: the children belong to another mark */
	struct mark *next; /* the next one of the document */
};

struct yaml_doc {
	char *name;
	json_t *root;
	struct mark *top;
	struct mark *marks; /* all marks, linked by `next` */
};

/* A value that aliases can repeat. */
struct anchored_value {
	char *name;
	json_t *value; /* owned */
	const struct mark *mark;
	size_t nodes; /* number of values in it, including repeated ones */
};

struct reader {
	yaml_parser_t parser;
	yaml_event_t event; /* the current event; yaml_next() frees it */
	bool has_event;
	const char *text; /* UTF-8 */
	size_t size_bytes;
	bool has_pairs;                /* `text` comes from yaml_hide_pairs() */
	struct yaml_doc *doc;          /* the document that is being read */
	struct anchored_value *anchor; /* the anchors of this document */
	size_t n_anchors;
	bool has_aliases;
	bool foreign; /* the standard tags are accepted */
	size_t nodes; /* number of values so far, including repeated ones */
	struct yaml_error *error;
};

/* ---- yaml_errors.c: both functions return -1 */
PRINTF_LIKE(4, 5) int yaml_fail(struct reader *r, int line, int column, const char *format, ...);
int yaml_fail_parser(struct reader *r); /* for an error that libyaml reports */
#define yaml_line(mark)   ((int)(mark)->line + 1)
#define yaml_column(mark) ((int)(mark)->column + 1)
/* Reports an error at the current event. */
#define yaml_fail_here(r, ...)                                                                     \
	yaml_fail(r, yaml_line(&(r)->event.start_mark), yaml_column(&(r)->event.start_mark),       \
		__VA_ARGS__)

/* ---- yaml_value.c */
MUST_CHECK int yaml_next(struct reader *r); /* moves to the next event */
/* Reads the value that begins with the current event, and stops at its last event. The caller owns
 * *OUT, also after an error. */
MUST_CHECK int yaml_read_value(struct reader *r, int depth, json_t **out, struct mark *mark);
MUST_CHECK int yaml_check_nodes(struct reader *r);
MUST_CHECK int yaml_check_depth(struct reader *r, int depth);

/* ---- yaml_plain.c: reads a plain (unquoted) scalar; NULL and *WHY: a number that cannot be
 * represented exactly */
json_t *yaml_plain(const char *text, const char **why);

/* ---- yaml_anchor.c */
/* Remembers VALUE under NAME. NODES is the number of values before it. */
void yaml_set_anchor(
	struct reader *r, const char *name, json_t *value, const struct mark *mark, size_t nodes);
void yaml_forget_anchors(struct reader *r);
/* Reads the value that the current event, an alias, repeats. */
MUST_CHECK int yaml_read_alias(struct reader *r, int depth, json_t **out, struct mark *mark);
/* Adds to OBJECT those members of MERGED (an object, or a list of objects) that it does not
 * have. */
void yaml_merge(json_t *object, struct mark *mark, const json_t *merged, const struct mark *from);

/* ---- yaml_pairs.c: characters that JSON writes as two escapes, such as "\ud83d\ude00" */
/* Returns TEXT in a form that libyaml can read, in which each character has its old position. The
 * caller frees it. NULL: there are no such pairs. */
char *yaml_hide_pairs(const char *text, size_t size_bytes, size_t *out_bytes);
/* Restores the pairs in a text that libyaml has read: as a character if it was QUOTED (in double
 * quotes), otherwise as the original escapes. Returns the new size. */
size_t yaml_show_pairs(char *text, size_t size_bytes, bool quoted);

/* ---- yaml_place.c */
struct mark *yaml_new_mark(struct yaml_doc *doc, const char *key, const yaml_mark_t *at);
void yaml_add_mark(struct mark *parent, struct mark *child);

#endif
