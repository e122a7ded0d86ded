// SPDX-License-Identifier: MIT
/*
 * The commands backup and check. A backup is made under another name and gets its own when it is
 * complete.
 */
#include "coordinator/backup/backup.h"

#include "coordinator/backup/machine_files.h"
#include "coordinator/backup/outcome.h"
#include "coordinator/store/sqlite/archive.h"
#include "proto/base/clock.h"
#include "proto/base/file.h"
#include "proto/base/mem.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#define PARTIAL ".partial"
/* Each of several backups has this file. It gives their order, because a wrong clock may have
 * chosen their names. */
#define NUMBER "number"

/* -1: said why; 1: there is none. */
static int copy_out(
	const struct coordinator_conf *conf, const struct backup_file *file, const char *folder)
{
	char *from = backup_own_path(conf, file), *to = mem_printf("%s/%s", folder, file->name);
	char why[WHY_SIZE];
	int rc = 1;

	if (!file->is_database)
		rc = backup_copy_file(from, to);
	else if (backup_is_there(from) && (rc = archive_copy(from, to, why)) == -1)
		(void)backup_fail("%s", why);
	free(from);
	free(to);
	return rc;
}

/* A failure is reported, but does not stop the backup: the state matters more than the history. */
static bool copy_history(
	const struct coordinator_conf *conf, const struct backup_file *file, const char *folder)
{
	char *from = backup_own_path(conf, file), *to = mem_printf("%s/%s", folder, file->name);
	char why[WHY_SIZE];
	bool failed = backup_is_there(from) && archive_copy_history(from, to, why) == -1;

	if (failed)
		(void)backup_fail("the backup has the state, but not the history: %s", why);
	free(from);
	free(to);
	return !failed;
}

static int copy_all_out(const struct coordinator_conf *conf, const struct backup_options *o,
	const char *folder, bool *complete)
{
	int rc = o->without_keys ? 0 : machine_files_save(o, folder);

	for (size_t i = 0; rc != -1 && i < backup_files_n; i++) {
		const struct backup_file *file = &backup_files[i];

		if (o->without_results && strcmp(file->name, "results.db") == 0)
			*complete = copy_history(conf, file, folder);
		else if (!file->is_key || !o->without_keys)
			rc = copy_out(conf, file, folder);
	}
	return rc == -1 ? -1 : backup_sync(folder);
}

static void say_keys(const char *folder, bool secret_key, bool link_key)
{
	if (secret_key && link_key)
		printf("\nThe link key and the secret key are inside: keep %s as safe as the "
		       "coordinator itself.\n",
			folder);
	else if (secret_key)
		printf("\nThe secret key is inside, the link key is not: keep %s as safe as the "
		       "coordinator itself.\n",
			folder);
	else if (link_key)
		printf("\nThe link key is inside, the secret key is not: restoring needs state.key "
		       "from elsewhere.\n");
	else
		printf("\nNeither the link key nor the secret key is inside: restoring needs "
		       "state.key (and door.key, unless the probes join again) from elsewhere.\n");
}

/* Removes a backup, or what an earlier attempt has left behind, and only files that a backup
 * writes. */
static void remove_backup(const char *folder)
{
	static const char *const further[] = {NUMBER, "wake_after" /* up to 0.11.0 */};

	for (size_t i = 0; i < backup_files_n + ARRAY_LEN(further); i++) {
		char *path = mem_printf("%s/%s", folder,
			i < backup_files_n ? backup_files[i].name : further[i - backup_files_n]);

		(void)unlink(path);
		free(path);
	}
	machine_files_remove(folder);
	(void)rmdir(folder);
}

static int write_number(const char *folder, long number)
{
	char *path = mem_printf("%s/" NUMBER, folder), *text = mem_printf("%ld\n", number);
	int rc = file_create(path, text, strlen(text), 0600);

	if (rc == -1)
		(void)backup_fail_file(path);
	free(text);
	free(path);
	return rc;
}

/* Makes the name of FOLDER durable, before older backups are removed. A directory that may only be
 * written cannot be synced. */
static int sync_parent(const char *folder)
{
	char *parent = mem_printf("%s/..", folder);
	int rc = access(parent, R_OK) == 0 ? backup_sync(parent) : 0;

	free(parent);
	return rc;
}

/* NUMBER is 0 for a backup that is not one of several. */
static int make(const struct coordinator_conf *conf, const struct backup_options *o,
	const char *folder, long number)
{
	char *part = mem_printf("%s" PARTIAL, folder);
	bool secret_key = false, link_key = false, complete = true;
	int rc = -1;

	remove_backup(part);
	if (backup_is_there(folder))
		(void)backup_fail(
			"%s already exists; accepted: the name of a new directory", folder);
	else if (mkdir(part, 0700) == -1)
		(void)backup_fail_directory(part);
	else if ((!number || write_number(part, number) == 0) &&
		 copy_all_out(conf, o, part, &complete) == 0)
		rc = backup_describe(part, part, &secret_key, &link_key);
	if (rc == 0 && rename(part, folder) == -1)
		rc = backup_fail_directory(folder);
	if (rc != 0)
		remove_backup(part);
	else
		say_keys(folder, secret_key, link_key);
	if (rc == 0)
		rc = sync_parent(folder);
	free(part);
	return complete ? rc : -1;
}

/* ---- several backups in one folder */

/* "2026-12-23T03-12-05Z": without colons, which scp and tar would take for the name of a host. */
static char *name_by_time(int64_t wall_ms)
{
	char text[TIME_TEXT_SIZE];

	time_format(wall_ms, text);
	text[13] = text[16] = '-';
	return mem_printf("%.19sZ", text);
}

static int is_one_of_several(const struct dirent *entry)
{
	static const char form[] = "0000-00-00T00-00-00Z";
	const char *name = entry->d_name;

	for (size_t i = 0; i < sizeof(form) - 1; i++)
		if (form[i] == '0' ? name[i] < '0' || name[i] > '9' : name[i] != form[i])
			return 0;
	return 1;
}

struct earlier {
	char *path;
	long number; /* 0: an older version made it */
	bool partial;
};

static long read_number(const char *folder)
{
	char *path = mem_printf("%s/" NUMBER, folder);
	char *text = file_read_text(path, O_NOFOLLOW | O_NONBLOCK, sizeof("999999999"));
	long number = text ? strtol(text, NULL, 10) : 0;

	free(text);
	free(path);
	return number > 0 ? number : 0;
}

static int newest_first(const void *one, const void *other)
{
	const struct earlier *a = one, *b = other;

	return a->number == b->number ? strcmp(b->path, a->path) : a->number < b->number ? 1 : -1;
}

/* The N backups in FOLDER, the newest first. The caller frees the list and its paths. */
static struct earlier *list_earlier(const char *folder, size_t *n)
{
	struct dirent **entry = NULL;
	int found = scandir(folder, &entry, is_one_of_several, NULL);

	*n = found > 0 ? (size_t)found : 0;
	struct earlier *list = mem_array(*n + 1, sizeof(*list));
	for (size_t i = 0; i < *n; i++) {
		list[i].path = mem_printf("%s/%s", folder, entry[i]->d_name);
		list[i].number = read_number(list[i].path);
		list[i].partial = strstr(entry[i]->d_name, PARTIAL) != NULL;
		free(entry[i]);
	}
	free(entry);
	qsort(list, *n, sizeof(*list), newest_first);
	return list;
}

/* Makes the backup FOLDER. Then removes the oldest ones beyond o->keep, and whatever an interrupted
 * attempt has left behind. */
static int make_next(
	const struct coordinator_conf *conf, const struct backup_options *o, const char *folder)
{
	size_t n;
	struct earlier *list = list_earlier(o->folder, &n);
	int rc = make(conf, o, folder, list[0].number + 1), whole = 1;

	for (size_t i = 0; i < n; i++) {
		if (rc == 0 && (list[i].partial || ++whole > o->keep))
			remove_backup(list[i].path);
		free(list[i].path);
	}
	free(list);
	return rc;
}

/* Makes FOLDER if needed, and keeps others from making a backup there: a descriptor, or -1. */
static int lock_folder(const char *folder)
{
	int fd = -1;

	if (mkdir(folder, 0700) == 0 || errno == EEXIST)
		fd = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd == -1)
		return backup_fail_directory(folder);
	if (flock(fd, LOCK_EX | LOCK_NB) == 0)
		return fd;
	close(fd);
	return backup_fail("%s: another backup is being made there", folder);
}

static int make_one_of_several(const struct coordinator_conf *conf, const struct backup_options *o)
{
	int64_t now_wall_ms = clock_wall_ms();
	char *name = name_by_time(now_wall_ms), *folder = mem_printf("%s/%s", o->folder, name);
	int fd = lock_folder(o->folder), rc = fd == -1 ? -1 : make_next(conf, o, folder);

	if (fd != -1)
		close(fd);
	backup_outcome_write(conf->state_dir, now_wall_ms, rc == 0 ? NULL : backup_failure());
	free(folder);
	free(name);
	return rc;
}

int backup_make(const struct coordinator_conf *conf, const struct backup_options *o)
{
	int rc = o->keep > 0 ? make_one_of_several(conf, o) : make(conf, o, o->folder, 0);

	return rc == 0 ? 0 : 1;
}

/* ---- check */

int backup_check(const struct coordinator_conf *conf, const struct backup_options *o)
{
	const char *folder = o->folder ? o->folder : backup_store_folder(conf);
	const char *door = o->folder ? o->folder : conf->state_dir;
	bool secret_key = false, link_key = false;
	char *mark = mem_printf("%s/" RESTORE_MARK, folder);
	int rc;

	if (backup_is_there(mark))
		rc = backup_fail("a restore into %s did not finish: run it again", folder);
	else
		rc = backup_describe(folder, door, &secret_key, &link_key);
	free(mark);
	if (rc == 0 && o->folder)
		say_keys(folder, secret_key, link_key);
	return rc == 0 ? 0 : 1;
}
