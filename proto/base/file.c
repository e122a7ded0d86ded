// SPDX-License-Identifier: MIT
#include "proto/base/file.h"

#include "proto/base/mem.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define TEMPORARY_NAMES_MAX 1000

/* Closes FD without changing errno, and returns RESULT. */
static int close_with(int fd, int result)
{
	int error = errno;

	close(fd);
	errno = error;
	return result;
}

ssize_t file_read_secret(int fd, char *out, size_t room)
{
	size_t size = 0;
	ssize_t n;

	while (size < room && (n = read(fd, out + size, room - size)) != 0) {
		if (n == -1 && errno != EINTR)
			return -1;
		size += n == -1 ? 0 : (size_t)n;
	}
	return (ssize_t)size;
}

int file_read_fd(int fd, struct buf *into)
{
	char part[16384];
	struct stat st;
	ssize_t n = sizeof(part);
	bool fits = true;

	if (fstat(fd, &st) == 0 && S_ISREG(st.st_mode)) {
		fits = (uintmax_t)st.st_size <= into->max_bytes;
		if (fits)
			buf_expect(into, (size_t)st.st_size);
	}
	while (fits && n == sizeof(part) && (n = file_read_secret(fd, part, sizeof(part))) > 0)
		fits = buf_add(into, part, (size_t)n) == 0;
	explicit_bzero(part, sizeof(part));
	if (!fits)
		errno = EFBIG;
	return fits && n != -1 ? 0 : -1;
}

int file_read(const char *path, int open_flags, struct buf *into)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY | open_flags);

	return fd == -1 ? -1 : close_with(fd, file_read_fd(fd, into));
}

char *file_read_text(const char *path, int open_flags, size_t max_bytes)
{
	struct buf text;

	buf_init(&text, max_bytes);
	if (file_read(path, open_flags, &text) == 0)
		return buf_take(&text);
	buf_clear(&text);
	return NULL;
}

/* Creates a hidden file in FOLDER. Unlike mkstemp(), this applies the umask to MODE. */
static int create_temporary(const char *folder, mode_t mode, char **path)
{
	int fd = -1;

	for (int i = 0; i < TEMPORARY_NAMES_MAX; i++) {
		free(*path);
		*path = mem_printf("%s/.new-%ld-%d", folder, (long)getpid(), i);
		fd = open(*path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
		if (fd != -1 || errno != EEXIST)
			break;
	}
	return fd;
}

static int set_owner(int fd, const char *folder, const char *path, mode_t mode, unsigned flags)
{
	struct stat st;

	if ((flags & FILE_FOLDER_OWNER) && geteuid() == 0)
		return stat(folder, &st) == -1 ? -1 : fchown(fd, st.st_uid, st.st_gid);
	if (!(flags & FILE_KEEP_OWNER))
		return 0;
	if (lstat(path, &st) == -1 || !S_ISREG(st.st_mode))
		return fchmod(fd, mode);
	return fchown(fd, st.st_uid, st.st_gid) == -1 ? -1 : fchmod(fd, st.st_mode & 0777);
}

static int write_all(int fd, const char *data, size_t size_bytes)
{
	for (size_t done = 0; done < size_bytes;) {
		ssize_t n = write(fd, data + done, size_bytes - done);

		if (n == -1 && errno != EINTR)
			return -1;
		done += n == -1 ? 0 : (size_t)n;
	}
	return 0;
}

/* A directory may be writable without being readable, and some file systems cannot synchronize
 * one. */
static int sync_directory(const char *folder)
{
	int fd = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (fd == -1)
		return errno == EACCES ? 0 : -1;
	return close_with(fd, fsync(fd) == 0 || errno == EINVAL ? 0 : -1);
}

int file_replace(const char *path, const void *data, size_t size_bytes, mode_t mode, unsigned flags)
{
	char *copy = mem_strdup(path), *temporary = NULL;
	const char *folder = dirname(copy);
	bool sync = !(flags & FILE_NO_SYNC);
	int fd = create_temporary(folder, flags & FILE_KEEP_OWNER ? 0600 : mode, &temporary);
	int result = -1, error;

	if (fd != -1) {
		bool written = set_owner(fd, folder, path, mode, flags) == 0 &&
			       write_all(fd, data, size_bytes) == 0 && (!sync || fsync(fd) == 0);

		result = written ? close(fd) : close_with(fd, -1);
	}
	if (result == 0)
		result = rename(temporary, path);
	error = errno;
	if (result == -1 && fd != -1)
		(void)unlink(temporary);
	if (result == 0 && sync && (result = sync_directory(folder)) == -1)
		error = errno;
	free(temporary);
	free(copy);
	errno = error;
	return result;
}

int file_create(const char *path, const void *data, size_t size_bytes, mode_t mode)
{
	int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);

	return fd == -1 ? -1
			: close_with(fd, write_all(fd, data, size_bytes) == 0 ? fsync(fd) : -1);
}

int file_overwrite(const char *path, const void *data, size_t size_bytes, mode_t mode)
{
	int fd = open(path, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, mode);

	return fd == -1 ? -1 : close_with(fd, write_all(fd, data, size_bytes));
}

int file_replace_text(const char *path, const char *text, mode_t mode, unsigned flags)
{
	return file_replace(path, text, strlen(text), mode, flags);
}

static bool is_same_time(const struct timespec *a, const struct timespec *b)
{
	return a->tv_sec == b->tv_sec && a->tv_nsec == b->tv_nsec;
}

bool file_is_unchanged(const struct stat *a, const struct stat *b)
{
	return a->st_ino == b->st_ino && a->st_dev == b->st_dev && a->st_size == b->st_size &&
	       a->st_mode == b->st_mode && is_same_time(&a->st_mtim, &b->st_mtim) &&
	       is_same_time(&a->st_ctim, &b->st_ctim);
}
