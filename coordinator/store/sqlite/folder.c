// SPDX-License-Identifier: MIT
#include "coordinator/store/sqlite/folder.h"

#include "coordinator/store/sqlite/archive.h"
#include "proto/base/mem.h"
#include "proto/base/permission.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

/* A volume keeps its files when the pod gets another user, who then has access as a member of the
 * group only. */
static bool is_groups_file(const struct sqlite_store *s, int fd)
{
	struct stat folder, file;

	return stat(s->folder, &folder) == 0 && permission_is_group_volume(&folder) &&
	       fstat(fd, &file) == 0 && file.st_gid == folder.st_gid && !(file.st_mode & S_IRWXO);
}

/* Makes the file before SQLite opens it, with a mode that lets nobody else read it. SQLite gives
 * the same mode to the files -wal and -shm. */
int folder_make_file(const struct sqlite_store *s, const char *name, char why[WHY_SIZE])
{
	char *path = mem_printf("%s/%s", s->folder, name);
	int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (fd == -1 || (fchmod(fd, 0600) == -1 && !is_groups_file(s, fd))) {
		permission_explain_file(why, WHY_SIZE, path, errno);
		if (fd != -1)
			close(fd);
		fd = -1;
	}
	free(path);
	return fd;
}

static int make_folder(const char *folder, char why[WHY_SIZE])
{
	struct stat st;
	if (mkdir(folder, 0700) == -1 && errno != EEXIST) {
		snprintf(why, WHY_SIZE, "%s cannot be created: %s", folder, strerrordesc_np(errno));
		return -1;
	}
	if (stat(folder, &st) == -1 || !S_ISDIR(st.st_mode)) {
		snprintf(why, WHY_SIZE, "%s is not a directory", folder);
		return -1;
	}
	if (st.st_mode & (permission_is_group_volume(&st) ? S_IWOTH : S_IWGRP | S_IWOTH)) {
		permission_explain_shared(why, WHY_SIZE, folder, &st);
		return -1;
	}
	return 0;
}

static int lock_folder(struct sqlite_store *s, char why[WHY_SIZE])
{
	s->lock_fd = folder_make_file(s, "lock", why);
	if (s->lock_fd == -1)
		return -1;
	if (flock(s->lock_fd, LOCK_EX | LOCK_NB) == 0)
		return 0;
	if (errno == EWOULDBLOCK)
		snprintf(why, WHY_SIZE, "another coordinator is using %s", s->folder);
	else
		snprintf(why, WHY_SIZE, "%s/lock: %s", s->folder, strerrordesc_np(errno));
	return -1;
}

/* A file that exists only where a state.db was complete once; NULL: there is none. */
static const char *sign_of_use(const struct sqlite_store *s)
{
	static const char *const later[] = {"results.db", RESULTS_DAMAGED, "reserve"};

	for (size_t i = 0; i < ARRAY_LEN(later); i++)
		if (sqlite_file_bytes(s, later[i]) != -1)
			return later[i];
	/* The store "memory:" leaves admin.key, too, but no state.key. */
	if (sqlite_file_bytes(s, "admin.key") > 0 && sqlite_file_bytes(s, "state.key") > 0)
		return "admin.key";
	return NULL;
}

int folder_check_new(const struct sqlite_store *s, const char *condition, char why[WHY_SIZE])
{
	const char *sign = sign_of_use(s);

	if (!sign)
		return 0;
	snprintf(why, WHY_SIZE,
		"state.db is %s, but %s shows that this directory was in use: restore a backup (quorate-coordinator "
		"restore --replace BACKUP), or move all files out of the directory to start a new installation",
		condition, sign);
	return -1;
}

/* Runs before any file is created or opened: SQLite deletes the write-ahead log of an empty
 * database, which may be all that is left. */
static int check_state_file(const struct sqlite_store *s, char why[WHY_SIZE])
{
	int64_t size_bytes = sqlite_file_bytes(s, "state.db");

	return size_bytes > 0 ? 0 : folder_check_new(s, size_bytes == 0 ? "empty" : "missing", why);
}

/* Rejects a directory into which a backup was restored only in part. */
static int check_restored(const struct sqlite_store *s, char why[WHY_SIZE])
{
	if (sqlite_file_bytes(s, RESTORE_MARK) == -1)
		return 0;
	snprintf(why, WHY_SIZE, "a restore into %s did not finish: run it again", s->folder);
	return -1;
}

int folder_open(struct sqlite_store *s, char why[WHY_SIZE])
{
	if (make_folder(s->folder, why) == -1 || lock_folder(s, why) == -1 ||
		check_restored(s, why) == -1)
		return -1;
	return check_state_file(s, why);
}

/* ---- while the databases are open */

static bool has_log(sqlite3 *db)
{
	return sqlite_number(db, "SELECT journal_mode = 'wal' FROM pragma_journal_mode") != 0;
}

int folder_check_in_place(const struct sqlite_store *s, enum queue_kind queue, char why[WHY_SIZE])
{
	const char *name = queue == QUEUE_STATE ? "state.db" : "results.db";
	const char *log = queue == QUEUE_STATE ? "state.db-wal" : "results.db-wal";
	int moved = 0;

	if (!s->folder)
		return 0;
	(void)sqlite3_file_control(s->db[queue], NULL, SQLITE_FCNTL_HAS_MOVED, &moved);
	if (moved)
		snprintf(why, WHY_SIZE, "%s was deleted or replaced while in use: %s", name,
			queue == QUEUE_STATE
				? "move it back; or save `quorate export --all`, stop the coordinator, restore a "
				  "backup (quorate-coordinator restore --replace BACKUP), and apply the saved file"
				: "move it back, or restart the coordinator; a backup has the history");
	else if (sqlite_file_bytes(s, log) == -1 && has_log(s->db[queue]))
		snprintf(why, WHY_SIZE,
			"%s was deleted while in use: restart the coordinator without killing it, so that "
			"it saves the content",
			log);
	else
		return 0;
	return -1;
}
