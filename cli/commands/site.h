// SPDX-License-Identifier: MIT
/* Writes the files of a status page into a directory that a web server serves. */
#ifndef QUORATE_CLI_SITE_H
#define QUORATE_CLI_SITE_H

#include "quorate/attr.h"

#include <jansson.h>
#include <stdint.h>
#include <stdio.h>

/* Each member of FILES is the content of a file. Files are replaced atomically. FOLDER is
 * created if it is missing. Returns -1 after printing an error to ERR. */
MUST_CHECK int site_write(const char *folder, const json_t *files, FILE *err);
/*
 * Call this when there are no new files. Marks those in FOLDER that are older than AGE_MS as
 * stale, so that they show a notice and lose their colours. Returns how many were marked.
 */
int site_mark_stale(const char *folder, int64_t age_ms, int64_t now_wall_ms);
/* Whether a page was exported to FOLDER. */
bool site_exists(const char *folder);
/* Removes the files with the names in FILES from FOLDER, and FOLDER if it is empty then. Returns 0,
 * or -1 after printing an error. */
int site_remove(const char *folder, const json_t *files, FILE *err);

#endif
