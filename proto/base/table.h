// SPDX-License-Identifier: MIT
/* Prints a table as aligned columns with two blanks between them, without lines and trailing
 * blanks. If that is too wide for a terminal (terminal.h), empty columns are omitted, and the widest
 * cells move below their rows. No cell is cut. */
#ifndef QUORATE_BASE_TABLE_H
#define QUORATE_BASE_TABLE_H

#include "quorate/attr.h"

#include <stdio.h>

enum style { STYLE_PLAIN, STYLE_GOOD, STYLE_WARNING, STYLE_BAD, STYLE_FAINT, STYLE_BOLD };

/* The colour for a state, verdict, severity or fate, chosen by its name ("down", "up", "critical",
 * "lost", …). */
enum style style_of(const char *word);
/* Whether OUT is a terminal, and NO_COLOR is not set. */
bool style_has_color(FILE *out);
/* Prints TEXT, made safe for a terminal. Without COLOR there are no escape sequences. */
void style_print(FILE *out, bool color, enum style style, const char *text);

struct table;
/* HEADERS ends with NULL. A column whose header begins with '>' is aligned to the right. The
 * headers are borrowed, and must be literals. */
struct table *table_new(const char *const *headers);
/* Adds the next cell, row by row. TEXT is copied; NULL is shown as "-". */
void table_add(struct table *t, const char *text);
void table_add_styled(struct table *t, enum style style, const char *text);
void table_printf(struct table *t, const char *format, ...) PRINTF_LIKE(2, 3);
/* These add an RFC 3339 time, which may be NULL, as text_ago() and text_local() write it. */
void table_add_ago(struct table *t, const char *rfc3339);
void table_add_local(struct table *t, const char *rfc3339);
/* Prints all rows, and the header if there are any, each with INDENT blanks before it. Frees T. */
void table_print(struct table *t, FILE *out, bool color, int indent);

#endif
