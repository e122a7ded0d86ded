// SPDX-License-Identifier: MIT
/* Writes the files of a status page into a folder, from which a web server takes them. */
#ifndef QUORATE_CLI_SITE_H
#define QUORATE_CLI_SITE_H

#include "quorate/attr.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

/* Each member of FILES is the text of a file. A visitor gets a file as a whole, the old one or the new one. FOLDER is made if it is missing.
 * -1 after saying on ERR what is wrong. */
MUST_CHECK int site_write(const char *folder, const json_t *files, FILE *err);
/*
 * To be called when there are no new files: those in FOLDER that are older than AGE_MS say from now on that they are old, and lose their
 * colours. Returns how many did.
 */
int site_grow_old(const char *folder, int64_t age_ms, int64_t now_wall_ms);
/* Whether a page was exported to FOLDER. */
bool site_exists(const char *folder);
/* Removes the files with the names in FILES from FOLDER, and FOLDER if it is empty then. 0, or -1 after saying what is wrong. */
int site_remove(const char *folder, const json_t *files, FILE *err);

#endif
