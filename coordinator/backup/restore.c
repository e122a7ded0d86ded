// SPDX-License-Identifier: MIT
/*
 * The command restore. Everything is prepared and checked beside the files that it will replace.
 * While the files change places, a mark keeps the coordinator from starting, so that an interrupted
 * restore is noticed and not run. On a new machine the configuration and the files that belong to
 * it come first, since they say where the state is kept.
 */
#include "coordinator/backup/backup.h"

#include "coordinator/backup/door_keys.h"
#include "coordinator/backup/machine_files.h"
#include "coordinator/backup/remaining.h"
#include "coordinator/backup/revocations.h"
#include "coordinator/installation/installation.h"
#include "coordinator/installation/identity.h"
#include "coordinator/store/sqlite/archive.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const struct backup_file *file_named(const char *name)
{
	for (size_t i = 0; i < backup_files_n; i++)
		if (strcmp(backup_files[i].name, name) == 0)
			return &backup_files[i];
	return NULL;
}

struct restore {
	const struct coordinator_conf *conf;
	struct coordinator_conf restored; /* the backup's, when it was put into place */
	const struct backup_options *o;
	char *store;
	char *prepared, *aside, *mark;
	int lock_fd;
	bool keeps_results; /* the results.db that is in place stays there */
	struct door_keys door;
	json_t *revocations; /* steps for the operator */
	/* The owner of the store's folder, who also gets the files that root restores. */
	struct stat owner;
};

static int own_folder(struct restore *r)
{
	if (mkdir(r->store, 0700) == -1 && errno != EEXIST)
		return backup_fail_directory(r->store);
	if (stat(r->store, &r->owner) == -1 || access(r->store, W_OK | X_OK) == -1)
		return backup_fail_directory(r->store);
	r->lock_fd = backup_lock(r->store);
	return r->lock_fd == -1 ? -1 : 0;
}

/* The state that a coordinator makes at its first start, before anybody has used it. */
static bool is_unused(const char *store)
{
	struct archive_state state;
	char why[WHY_SIZE];

	return archive_read_state(store, &state, why) == 0 && state.key == KEY_FITS &&
	       state.objects[STORE_REGION] == 0 && state.objects[STORE_PROBE] == 0 &&
	       state.objects[STORE_MONITOR] == 0;
}

/* A state that was used is moved aside only when that was asked for. */
static int check_place(struct restore *r)
{
	char *state = mem_printf("%s/state.db", r->store);
	int rc = 0;

	if (backup_is_there(state) && !backup_is_there(r->mark) && !r->o->replace &&
		!is_unused(r->store))
		rc = backup_fail(
			"%s already contains a coordinator's state; --replace moves it aside",
			r->store);
	free(state);
	return rc;
}

static int prepare_one(struct restore *r, const struct backup_file *file)
{
	char *from = mem_printf("%s/%s", r->o->folder, file->name);
	char *to = mem_printf("%s/%s", r->prepared, file->name), why[WHY_SIZE];
	int rc = 1;

	(void)unlink(to); /* of an attempt that was interrupted */
	if (!file->is_database)
		rc = backup_copy_file(from, to);
	else if (backup_is_there(from) && (rc = archive_copy(from, to, why)) == -1)
		(void)backup_fail("%s", why);
	if (rc == 0)
		rc = backup_give_away(to, r->store);
	free(from);
	free(to);
	return rc;
}

static bool has_wrong_key(const char *folder)
{
	struct archive_state state;
	char why[WHY_SIZE];

	return archive_read_state(folder, &state, why) == 0 && state.key == KEY_WRONG;
}

/* A backup without keys needs the key that is already in place. */
static int prepare_key(struct restore *r)
{
	const struct backup_file *key = file_named("state.key");
	char *own = backup_own_path(r->conf, key);
	char *to = mem_printf("%s/%s", r->prepared, key->name);
	bool in_backup = backup_is_there(to);
	int rc = in_backup ? 0 : backup_copy_file(own, to);

	if (rc == 0 && !in_backup && has_wrong_key(r->prepared))
		rc = backup_fail(
			"%s is not the key of state.db in %s, which has no keys: copy the state.key of "
			"the old coordinator into that directory, and run restore again",
			own, r->o->folder);
	if (rc == 1)
		rc = backup_fail(
			"%s holds no state.key; accepted: the state.key of that coordinator, as %s",
			r->o->folder, own);
	if (rc == 0)
		rc = backup_give_away(to, r->store);
	free(own);
	free(to);
	return rc;
}

/*
 * The admin key in the state folder belongs to the state that goes away. When the backup has none,
 * an empty file takes its place, and the coordinator fills it at its next start.
 */
static int prepare_admin_key(struct restore *r)
{
	char *path = mem_printf("%s/admin.key", r->prepared);
	int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	int rc = fd == -1 ? backup_fail_file(path) : backup_give_away(path, r->store);

	if (fd != -1)
		close(fd);
	free(path);
	return rc;
}

/*
 * An intact results.db stays in place, since it is usually newer than the backup, and gets the
 * history that only the backup has. One without any content gives way to that of the backup.
 */
static int keep_results(struct restore *r)
{
	char *own = backup_own_path(r->conf, file_named("results.db"));
	char *theirs = mem_printf("%s/results.db", r->prepared), why[WHY_SIZE];
	struct archive_results found;
	int rc = 0;

	r->keeps_results = archive_read_results(r->store, &found, why) == 0 &&
			   (found.results > 0 || found.days > 0 || !backup_is_there(theirs));
	if (r->keeps_results && backup_is_there(theirs)) {
		if (archive_add_history(theirs, own, clock_wall_ms(), why) == -1)
			rc = backup_fail("%s", why);
		(void)unlink(theirs);
	}
	free(own);
	free(theirs);
	return rc;
}

/* If the store is elsewhere, a new machine may not have the directory of the keys yet. */
static int prepare_state_dir(const struct restore *r)
{
	const char *folder = r->conf->state_dir;

	if (mkdir(folder, 0700) == 0)
		return backup_give_away(folder, r->store);
	return errno == EEXIST ? 0 : backup_fail_directory(folder);
}

/* An interrupted restore may have moved the replaced state already. */
static int keep_revocations(const struct restore *r)
{
	char *moved = mem_printf("%s/state.db", r->aside);
	int rc = revocations_keep(
		backup_is_there(moved) ? r->aside : r->store, r->prepared, r->revocations);

	free(moved);
	return rc;
}

static int prepare(struct restore *r)
{
	bool secret_key = false, link_key = false;
	char why[WHY_SIZE];

	if (prepare_state_dir(r) == -1)
		return -1;
	if (mkdir(r->prepared, 0700) == -1 && errno != EEXIST)
		return backup_fail_directory(r->prepared);
	for (size_t i = 0; i < backup_files_n; i++)
		if (prepare_one(r, &backup_files[i]) == -1)
			return -1;
	if (prepare_key(r) == -1 || prepare_admin_key(r) == -1 ||
		backup_describe(r->prepared, r->prepared, &secret_key, &link_key) == -1 ||
		keep_revocations(r) == -1)
		return -1;
	door_keys_choose(r->conf, r->prepared, &r->door);
	if (archive_renumber(r->prepared, clock_wall_ms(), why) == -1)
		return backup_fail("%s", why);
	return keep_results(r) == 0 ? backup_sync(r->prepared) : -1;
}

/* Keys may be on another disk than the store. Then rename() reports EXDEV even if FROM does not
 * exist. */
static int move(const char *from, const char *to)
{
	if (rename(from, to) == 0 || errno == ENOENT)
		return 0;
	if (errno != EXDEV)
		return backup_fail("%s -> %s: %s", from, to, strerror(errno));
	int rc = backup_replace_file(from, to);
	if (rc == 0 && unlink(from) == -1)
		return backup_fail_file(from);
	return rc == -1 ? -1 : 0;
}

/* Moves the old file and its log aside, unless an interrupted restore has done that. */
static int put_aside(struct restore *r, const struct backup_file *file, const char *own)
{
	static const char *const ends[] = {"", "-wal", "-shm"};
	int rc = 0;

	for (size_t i = 0; rc == 0 && i < (file->is_database ? ARRAY_LEN(ends) : 1); i++) {
		char *from = mem_printf("%s%s", own, ends[i]);
		char *to = mem_printf("%s/%s%s", r->aside, file->name, ends[i]);

		rc = backup_is_there(to) ? (void)unlink(from), 0 : move(from, to);
		free(from);
		free(to);
	}
	return rc;
}

static int put_in_place(struct restore *r, const struct backup_file *file)
{
	char *from = mem_printf("%s/%s", r->prepared, file->name);
	char *own = backup_own_path(r->conf, file);
	/* A key that the backup does not have stays in place: it may be the operator's. */
	bool stays = file->is_database ? r->keeps_results && file == file_named("results.db")
				       : !backup_is_there(from);
	int rc = stays ? 0 : put_aside(r, file, own);

	if (rc == 0)
		rc = move(from, own);
	free(from);
	free(own);
	return rc;
}

static int swap(struct restore *r)
{
	int fd = open(r->mark, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);

	if (fd == -1)
		return backup_fail_file(r->mark);
	close(fd);
	if (mkdir(r->aside, 0700) == -1 && errno != EEXIST)
		return backup_fail_directory(r->aside);
	if (backup_give_away(r->aside, r->store) == -1 || backup_sync(r->store) == -1)
		return -1;
	for (size_t i = 0; i < backup_files_n; i++)
		if (put_in_place(r, &backup_files[i]) == -1)
			return -1;
	if (backup_sync(r->store) == -1)
		return -1;
	(void)rmdir(r->prepared);
	(void)rmdir(r->aside); /* stays when something is in it */
	return unlink(r->mark) == 0 ? backup_sync(r->store) : backup_fail_file(r->mark);
}

/* ---- the whole of it */

static void find_place(struct restore *r)
{
	r->store = mem_strdup(backup_store_folder(r->conf));
	r->prepared = mem_printf("%s/restore.new", r->store);
	r->aside = mem_printf("%s/before-restore", r->store);
	r->mark = mem_printf("%s/" RESTORE_MARK, r->store);
	r->lock_fd = -1;
}

static void leave_place(struct restore *r)
{
	if (r->lock_fd != -1)
		close(r->lock_fd);
	free(r->store);
	free(r->prepared);
	free(r->aside);
	free(r->mark);
}

/* A backup is private to the user who made it, and SQLite's error would not say so. */
static int check_readable(const char *folder)
{
	int rc = access(folder, X_OK) == -1 && errno == EACCES ? backup_fail_directory(folder) : 0;

	for (size_t i = 0; rc == 0 && i < backup_files_n; i++) {
		char *path = mem_printf("%s/%s", folder, backup_files[i].name);

		if (access(path, R_OK) == -1 && errno == EACCES)
			rc = backup_fail_file(path);
		free(path);
	}
	return rc;
}

/* Whether the databases of the backup are whole: nothing is put into place before that is known. */
static int check_source(const struct backup_options *o)
{
	char *results = mem_printf("%s/results.db", o->folder), why[WHY_SIZE];
	struct archive_results results_found;
	struct archive_state state;
	int rc = archive_read_state(o->folder, &state, why);

	if (rc == 0 && backup_is_there(results))
		rc = archive_read_results(o->folder, &results_found, why);
	free(results);
	return rc == 0 ? 0 : backup_fail("%s: %s", o->folder, why);
}

/* Whether the backup is about to replace another installation of the unit. A container's
 * configuration belongs to its host. */
static bool displaces_installation(const struct restore *r)
{
	if (!r->o->replace || !r->o->of_unit || geteuid() != 0 || backup_is_there(r->aside) ||
		!backup_is_there("/run/systemd/system"))
		return false;
	char *key = mem_printf("%s/state.key", r->o->folder);
	char *saved = identity_id_of(key), *present = identity_present_id(r->conf);
	bool differs = saved && present && strcmp(saved, present) != 0;

	free(present);
	free(saved);
	free(key);
	return differs;
}

/*
 * Puts into place what this machine lacks beside the state. The configuration is read again then:
 * it may name another folder for the state.
 */
static int restore_machine(struct restore *r, struct machine_files *files)
{
	files->displaces = displaces_installation(r);
	if (check_readable(r->o->folder) == -1 || check_source(r->o) == -1 ||
		machine_files_put(r->o, &r->owner, files) == -1)
		return -1;
	if (files->placed.n == 0)
		return 0;
	if (coordinator_conf_load(r->o->config, !r->o->config_given, &r->restored) == -1)
		return -1;
	r->conf = &r->restored;
	if (!backup_store_folder(r->conf))
		return backup_fail("store: %s stores nothing on disk", r->conf->store);
	leave_place(r);
	find_place(r);
	return own_folder(r);
}

static int restore_state(struct restore *r)
{
	if (backup_is_there(r->aside) && !backup_is_there(r->mark))
		return backup_fail(
			"%s still exists from an earlier restore: move it away first", r->aside);
	if (check_place(r) == -1 || prepare(r) == -1)
		return -1;
	return swap(r);
}

int backup_restore(const struct coordinator_conf *conf, const struct backup_options *o)
{
	struct restore r = {.conf = conf, .o = o, .revocations = json_array()};
	struct machine_files files = {0};
	int rc = -1;

	find_place(&r);
	if (own_folder(&r) == 0 && restore_machine(&r, &files) == 0)
		rc = restore_state(&r);
	if (rc == 0) {
		printf("\nRestored into %s.", r.store);
		if (backup_is_there(r.aside))
			printf(" The previous state is in %s.", r.aside);
		putchar('\n');
		if (r.keeps_results)
			puts("results.db was intact and stays in place, with the history of the backup added.");
		if (r.door.source == DOOR_KEYS_KEPT)
			puts("door.key and door.next.key are newer than the backup and stay in place. If the probes do not "
			     "connect, copy both from a backup that was made after the last rotation, and restart.");
		remaining_print(r.conf, o, &files, r.door.source, r.revocations);
		rc = installation_adopt(r.conf, o->config);
		if (r.door.source == DOOR_KEYS_OMITTED || r.door.source == DOOR_KEYS_KEPT)
			installation_expect_door(r.conf, r.door.pin);
	}
	leave_place(&r);
	json_decref(r.revocations);
	machine_files_clear(&files);
	coordinator_conf_clear(&r.restored);
	return rc == 0 ? 0 : 1;
}
