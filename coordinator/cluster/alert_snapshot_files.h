// SPDX-License-Identifier: MIT
/* Snapshots on the disk: one file for each, named by the id of its alert. Errors are logged, since
 * the snapshots remain in memory. */
#ifndef QUORATE_CLUSTER_ALERT_SNAPSHOT_FILES_H
#define QUORATE_CLUSTER_ALERT_SNAPSHOT_FILES_H

#include <jansson.h>

/* Calls FN with each snapshot (borrowed) in FOLDER, which need not exist. Removes files that are
 * unreadable or older than a week. */
void alert_snapshot_files_each(
	const char *folder, void (*fn)(void *arg, json_t *snapshot), void *arg);
void alert_snapshot_file_write(const char *folder, const char *alert, const char *text);
void alert_snapshot_file_remove(const char *folder, const char *alert);

#endif
