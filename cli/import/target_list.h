// SPDX-License-Identifier: MIT
/*
 * Reads a list of targets as spreadsheets write it: cells separated by tabs, commas or semicolons,
 * quotes as in RFC 4180, and an optional header row. A row is rejected if a separator may be a
 * part of its URL. The dashboard has the same rules in targets.js; tests/web/lists.json tests both.
 */
#ifndef QUORATE_CLI_TARGET_LIST_H
#define QUORATE_CLI_TARGET_LIST_H

#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>

/*
 * Returns a new list with an item for each row that is neither empty nor the header: {"line",
 * "name", "type", "target", "tls" (only if true)}, or {"line", "error"}. Returns NULL and a static
 * sentence in *WHY if BYTES are not text in UTF-8 or UTF-16.
 */
json_t *target_list_parse(const char *bytes, size_t size_bytes, const char **why);
/* The same for the file PATH ("-": standard input), with NAME for messages. Returns NULL after
 * printing the error to ERR. */
json_t *target_list_load(const char *path, const char **name, FILE *err);

#endif
