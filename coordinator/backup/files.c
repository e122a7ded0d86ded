// SPDX-License-Identifier: MIT
/* The files of the coordinator's state that a backup has, and how files are copied. */
#include "coordinator/backup/backup.h"

#include "proto/base/file.h"
#include "proto/base/mem.h"
#include "proto/base/permission.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILE_MAX_BYTES    (1 << 20)
#define FAILURE_MAX_BYTES 400

/* In the order in which they are restored: state.db, without which nothing starts, comes last. */
const struct backup_file backup_files[] = {
	{"state.key", true, true, false, "the secret key: decrypts the secrets in state.db"},
	{"door.key", false, true, false, "the link key: probes trust anyone who has it"},
	{"door.next.key", false, true, false, "the next link key"},
	{"door.crt", false, false, false, "the certificate of the link key"},
	{"acme.json", false, true, false, "the ACME account, and the keys of its certificates"},
	{"admin.key", false, true, false, "an API key with the role admin"},
	{"results.db", true, false, true, NULL},
	{"state.db", true, false, true, NULL},
};
const size_t backup_files_n = ARRAY_LEN(backup_files);

static char failure[FAILURE_MAX_BYTES];

int backup_fail(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(failure, sizeof(failure), format, args);
	va_end(args);
	fprintf(stderr, "quorate-coordinator: %s\n", failure);
	return -1;
}

int backup_fail_file(const char *path)
{
	char why[FAILURE_MAX_BYTES];

	return backup_fail("%s", permission_explain_file(why, sizeof(why), path, errno));
}

int backup_fail_directory(const char *path)
{
	char why[FAILURE_MAX_BYTES];

	return backup_fail("%s", permission_explain_directory(why, sizeof(why), path, errno));
}

const char *backup_failure(void)
{
	return failure;
}

bool backup_is_there(const char *path)
{
	struct stat st;

	return lstat(path, &st) == 0;
}

const char *backup_store_folder(const struct coordinator_conf *conf)
{
	return strncmp(conf->store, "sqlite:", 7) == 0 ? conf->store + 7 : NULL;
}

char *backup_own_path(const struct coordinator_conf *conf, const struct backup_file *file)
{
	return mem_printf(
		"%s/%s", file->in_store ? backup_store_folder(conf) : conf->state_dir, file->name);
}

int backup_give_away(const char *path, const char *folder)
{
	struct stat owner;

	if (geteuid() != 0 ||
		(stat(folder, &owner) == 0 && lchown(path, owner.st_uid, owner.st_gid) == 0))
		return 0;
	return backup_fail("the owner of %s cannot be set: %s", path, strerror(errno));
}

int backup_lock(const char *store)
{
	char *path = mem_printf("%s/lock", store);
	int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600), rc;

	if (fd == -1)
		rc = backup_fail_file(path);
	else if (flock(fd, LOCK_EX | LOCK_NB) == -1)
		rc = backup_fail("a coordinator is using %s: stop it first", store);
	else
		rc = backup_give_away(path, store);
	if (rc == -1 && fd != -1)
		close(fd);
	free(path);
	return rc == -1 ? -1 : fd;
}

/* ---- copying */

/* Whether root would follow a link that somebody else has made, to a file that is not theirs to
 * read. */
static bool is_foreign_link(const char *path)
{
	struct stat st;

	return geteuid() == 0 && lstat(path, &st) == 0 && S_ISLNK(st.st_mode) && st.st_uid != 0;
}

typedef int (*write_fn)(const char *path, const void *data, size_t size_bytes, mode_t mode);

static int copy(const char *from, const char *to, write_fn write_file)
{
	struct buf bytes;
	int rc = 0;

	if (is_foreign_link(from))
		return backup_fail("%s is a symbolic link that root does not own", from);
	buf_init(&bytes, FILE_MAX_BYTES);
	if (file_read(from, 0, &bytes) == -1)
		rc = errno == ENOENT ? 1
		     : errno == EFBIG
			     ? backup_fail("%s: larger than %d bytes", from, FILE_MAX_BYTES)
			     : backup_fail_file(from);
	else if (write_file(to, buf_text(&bytes), bytes.size_bytes, 0600) == -1)
		rc = backup_fail_file(to);
	if (bytes.data)
		explicit_bzero(bytes.data, bytes.size_bytes);
	buf_clear(&bytes);
	return rc;
}

int backup_copy_file(const char *from, const char *to)
{
	return copy(from, to, file_create);
}

static int replace(const char *path, const void *data, size_t size_bytes, mode_t mode)
{
	return file_replace(path, data, size_bytes, mode, FILE_FOLDER_OWNER);
}

int backup_replace_file(const char *from, const char *to)
{
	return copy(from, to, replace);
}

int backup_sync(const char *folder)
{
	int fd = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	int rc = fd == -1 ? -1 : fsync(fd);

	if (rc == -1)
		(void)backup_fail_directory(folder);
	if (fd != -1)
		close(fd);
	return rc;
}
