// SPDX-License-Identifier: MIT
/*
 * rollback --replace. The newer state is on the disk as a backup before one rename replaces it, so
 * an interrupted command can be repeated. As in a restore, revoked probes stay revoked, and no
 * event number is used twice.
 */
#include "coordinator/backup/rollback.h"

#include "coordinator/backup/revocations.h"
#include "coordinator/store/sqlite/archive.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static int copy_into(const char *folder, const struct backup_file *file, const char *from)
{
	char *to = mem_printf("%s/%s", folder, file->name), why[WHY_SIZE];
	int rc;

	if (!file->is_database)
		rc = backup_replace_file(from, to);
	else if (archive_copy(from, to, why) == -1)
		rc = backup_fail("%s", why);
	else
		rc = backup_give_away(to, folder);
	free(to);
	return rc;
}

static void remove_snapshot(const char *folder)
{
	for (size_t i = 0; i < backup_files_n; i++) {
		char *path = mem_printf("%s/%s", folder, backup_files[i].name);

		archive_remove(path);
		free(path);
	}
	(void)rmdir(folder);
}

/* Creates FOLDER with the keys, and with the store's file DATABASE as its state.db. */
static int make_snapshot(
	const struct coordinator_conf *conf, const char *database, const char *folder)
{
	const char *store = backup_store_folder(conf);

	if (mkdir(folder, 0700) == -1)
		return backup_fail_directory(folder);
	int rc = backup_give_away(folder, store);

	for (size_t i = 0; rc != -1 && i < backup_files_n; i++) {
		const struct backup_file *file = &backup_files[i];
		char *from = file->is_database ? mem_printf("%s/%s", store, database)
					       : backup_own_path(conf, file);

		if (!text_same(file->name, "results.db"))
			rc = copy_into(folder, file, from);
		free(from);
	}
	if (rc != -1 && backup_sync(folder) == 0 && backup_sync(store) == 0)
		return 0;
	remove_snapshot(folder);
	return -1;
}

static int prepare_copy(
	const struct coordinator_conf *conf, const char *copy, const char *prepared, json_t *steps)
{
	char why[WHY_SIZE];

	remove_snapshot(prepared); /* of an attempt that was interrupted */
	if (make_snapshot(conf, copy, prepared) == -1 ||
		revocations_keep(backup_store_folder(conf), prepared, steps) == -1)
		return -1;
	return archive_renumber(prepared, clock_wall_ms(), why) == 0 ? 0 : backup_fail("%s", why);
}

/* SQLite would apply a remaining log to the other database. It deletes the log when the last
 * connection closes, as ours has. */
static int move_state_in(const char *prepared, const char *store, const char *saved)
{
	char *from = mem_printf("%s/state.db", prepared), *to = mem_printf("%s/state.db", store);
	char *wal = mem_printf("%s-wal", to);
	int rc;

	if (backup_is_there(wal))
		rc = backup_fail(
			"another program, such as a backup, has %s open: try again when it has ended",
			to);
	else
		rc = rename(from, to) == 0 ? backup_sync(store) : backup_fail_file(to);
	if (rc == -1 && backup_is_there(from)) /* the newer state is still in place */
		remove_snapshot(saved);
	free(wal);
	free(from);
	free(to);
	return rc;
}

static char *unused_path(const char *store)
{
	char *path = mem_printf("%s/before-rollback", store);

	for (int i = 2; backup_is_there(path); i++) {
		free(path);
		path = mem_printf("%s/before-rollback.%d", store, i);
	}
	return path;
}

int rollback_replace(const struct coordinator_conf *conf, const char *copy)
{
	const char *store = backup_store_folder(conf);
	int lock_fd = backup_lock(store), rc = -1;

	if (lock_fd == -1)
		return -1;
	char *prepared = mem_printf("%s/rollback.new", store), *saved = unused_path(store);
	json_t *steps = json_array();

	if (prepare_copy(conf, copy, prepared, steps) == 0 &&
		make_snapshot(conf, "state.db", saved) == 0)
		rc = move_state_in(prepared, store, saved);
	remove_snapshot(prepared);
	if (rc == 0) {
		printf("The copy is in place: install the older version now. The newer state is saved in %s.\n",
			saved);
		for (size_t i = 0; i < json_array_size(steps); i++)
			text_printf(stdout, "- %s\n", json_string_value(json_array_get(steps, i)));
	}
	json_decref(steps);
	free(prepared);
	free(saved);
	close(lock_fd);
	return rc;
}
