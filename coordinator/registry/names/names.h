// SPDX-License-Identifier: MIT
/*
 * Names as people type them. The same name can come as different bytes: a Mac writes ガ as two
 * characters, a web page has no-break spaces, a spreadsheet leaves a blank behind. Such names are
 * one name. A name with a character that nobody can see is rejected.
 */
#ifndef QUORATE_REGISTRY_NAMES_H
#define QUORATE_REGISTRY_NAMES_H

#include "quorate/attr.h"

/* The form in which names are compared: Unicode's form C, with common spaces and none around them.
 * Owned by the caller; NULL: NAME, which is UTF-8, has that form. */
char *name_form(const char *name);
bool name_same(const char *a, const char *b);
/* TEXT as a search compares it: without case, width and underscores. A new text; TEXT need not be
 * valid UTF-8. */
char *name_fold(const char *text);

#define NAME_WHY_SIZE 128
/* Whether NAME has an invisible character; WHY names it. Those that emoji and some scripts need
 * are accepted. */
bool name_has_invisible(const char *name, char why[NAME_WHY_SIZE]);

#endif
