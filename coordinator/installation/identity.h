// SPDX-License-Identifier: MIT
/* The id of an installation, and the file installation.json (see installation.h). */
#ifndef QUORATE_INSTALLATION_IDENTITY_H
#define QUORATE_INSTALLATION_IDENTITY_H

#include "coordinator/conf.h"

#include <jansson.h>

#define INSTALLATION_ID_DIGITS 16

/* The directory of the store, borrowed; NULL: the store is not SQLite. */
const char *identity_sqlite_directory(const struct coordinator_conf *conf);
/* The caller frees the results of these three. */
char *identity_path(const struct coordinator_conf *conf);
char *identity_key_path(const struct coordinator_conf *conf);
/* The id that the key file PATH gives, which the caller frees; NULL: it is missing or damaged. */
char *identity_id_of(const char *path);
/* The id that the present state.key gives; NULL: the store has no key file, or that is missing or
 * damaged. */
char *identity_present_id(const struct coordinator_conf *conf);
bool identity_is_id(const char *text);

/*
 * A new reference to an object with "id", and perhaps "pin", "next_pin", "results_lost",
 * "on_postgresql" and "adopted" (a restore or an import wrote it, and no start has confirmed it).
 * NULL: the file is missing or damaged.
 */
json_t *identity_read(const struct coordinator_conf *conf);
bool identity_has(const json_t *record, const char *flag);
/* Writes RECORD to PATH, in any thread. Returns 0, or the value of errno. */
int identity_write(const char *path, const json_t *record);
/* Logs the outcome ERROR of identity_write(). A failure has no other effect, because monitoring
 * matters more than the record. */
void identity_log(const char *path, int error);

#endif
