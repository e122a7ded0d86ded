// SPDX-License-Identifier: MIT
/* Builds and extends JSON values. member.h reads them. */
#ifndef QUORATE_BASE_JSON_EDIT_H
#define QUORATE_BASE_JSON_EDIT_H

#include "quorate/list.h"

#include <jansson.h>

/* A new array. */
json_t *json_strings(const struct strings *list);
/* A new object with those members of FROM that are in NAMES, which NULL ends, in that order. */
json_t *json_pick(const json_t *from, const char *const *names);
/* Adds to the array "warnings" of OBJECT. Takes ownership of MESSAGE. */
void json_add_warning(json_t *object, const char *path, json_t *message);
/* Adds the "warnings" of FROM, which may be NULL, to those of OBJECT. */
void json_add_warnings_of(json_t *object, const json_t *from);
/* TEXT as a JSON string between BEFORE and AFTER; invalid UTF-8 becomes "". The caller frees the
 * result. */
char *json_quote(const char *before, const char *text, const char *after);
/* Returns TAKE as compact text, with additional FLAGS of jansson, and releases TAKE. The caller
 * frees the result. */
char *json_text(json_t *take, size_t flags);

#endif
