// SPDX-License-Identifier: MIT
/*
 * The door's keys, which all coordinators of a database must share because probes pin them. With
 * ACME, its keys and certificates are included. The active coordinator stores its files in the
 * database, encrypted, and the others keep copies. All functions run in the beat thread.
 */
#ifndef QUORATE_SHARED_FILES_H
#define QUORATE_SHARED_FILES_H

#include "coordinator/store/postgres/runs.h"

#define SHARED_FILES 3

struct shared_files {
	const char *folder;       /* borrowed */
	char *text[SHARED_FILES]; /* as last seen in the database; NULL: not seen yet */
};
void shared_files_clear(struct shared_files *f);
/* Puts files that have changed into the database. Returns whether the database has all files
 * now. */
bool shared_files_upload(struct shared_files *f, struct runs *runs);
/* Copies files that have changed in the database. Returns whether there were any. */
bool shared_files_download(struct shared_files *f, struct runs *runs);
/* Whether the files are known, so that a door can be opened with them. */
bool shared_files_are_loaded(const struct shared_files *f);

#endif
