// SPDX-License-Identifier: MIT
/* Memos on the disk: one file for each, named by the id of its alert. Errors are logged, since the memos go on in memory. */
#ifndef QUORATE_CLUSTER_MEMO_FILES_H
#define QUORATE_CLUSTER_MEMO_FILES_H

#include <jansson.h>

/* Calls FN with each memo (borrowed) in FOLDER, which need not exist. Removes files that are unreadable or older than a week. */
void memo_files_each(const char *folder, void (*fn)(void *arg, json_t *memo), void *arg);
void memo_file_write(const char *folder, const char *alert, const char *text);
void memo_file_remove(const char *folder, const char *alert);

#endif
