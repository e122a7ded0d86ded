// SPDX-License-Identifier: MIT
/* Reading and replacing whole files. All functions set errno when they fail, and may be called from
 * any thread. */
#ifndef QUORATE_BASE_FILE_H
#define QUORATE_BASE_FILE_H

#include "proto/base/buf.h"

#include <sys/stat.h>
#include <sys/types.h>

/* Both append to INTO up to the end of the file, and return 0 or -1. EFBIG: the limit of INTO is
 * exceeded. */
MUST_CHECK int file_read_fd(int fd, struct buf *into);
/* OPEN_FLAGS: 0, O_NOFOLLOW or O_NONBLOCK. */
MUST_CHECK int file_read(const char *path, int open_flags, struct buf *into);
/* Like file_read(), but returns the content with a NUL at its end, or NULL. The caller frees it. */
char *file_read_text(const char *path, int open_flags, size_t max_bytes);
/* For secrets, of which no copy may remain: reads until the end of the file or until OUT is full.
 * Returns the size, or -1. */
MUST_CHECK ssize_t file_read_secret(int fd, char *out, size_t room);

enum file_flags {
	FILE_NO_SYNC = 1, /* does not wait for the disk, so a power failure may lose the file */
	/* owner and mode are those of the replaced file, if there is one; the umask does not
	 * apply */
	FILE_KEEP_OWNER = 2,
	FILE_FOLDER_OWNER =
		4 /* if root writes the file, it belongs to the owner of its directory */
};
/*
 * Replaces or creates PATH atomically and durably. A symbolic link is replaced, not followed.
 * Returns 0 or -1; after a failure
 * PATH has its former content, unless only the synchronization of the directory failed.
 */
MUST_CHECK int file_replace(
	const char *path, const void *data, size_t size_bytes, mode_t mode, unsigned flags);
MUST_CHECK int file_replace_text(const char *path, const char *text, mode_t mode, unsigned flags);
/* Creates PATH, which must not exist, durably but not atomically. This suits a directory that is
 * renamed when it is complete. */
MUST_CHECK int file_create(const char *path, const void *data, size_t size_bytes, mode_t mode);
/* Writes over the beginning of PATH, neither atomically nor durably, and creates it if necessary.
 * On most file systems this works on a full disk, if the file does not grow. */
MUST_CHECK int file_overwrite(const char *path, const void *data, size_t size_bytes, mode_t mode);

/* Whether A and B describe the same version of a file. A new mode or owner counts as a change,
 * because it can make the file readable. */
bool file_is_unchanged(const struct stat *a, const struct stat *b);

#endif
