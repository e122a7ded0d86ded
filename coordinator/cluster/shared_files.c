// SPDX-License-Identifier: MIT
#include "coordinator/cluster/shared_files.h"

#include "proto/base/mem.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define TEXT_MAX (2 << 20)

/* The present key and the next one, for which each coordinator makes the certificate itself, and the state of ACME. */
static const char *const names[SHARED_FILES] = {"door.key", "door.next.key", "acme.json"};
#define REQUIRED_FILES 2

static void forget(struct shared_files *f, int i)
{
	if (f->text[i])
		explicit_bzero(f->text[i], strlen(f->text[i]));
	free(f->text[i]);
	f->text[i] = NULL;
}

void shared_files_clear(struct shared_files *f)
{
	for (int i = 0; i < SHARED_FILES; i++)
		forget(f, i);
}

/* NULL: there is no such file, or it is empty. The caller frees the text. */
static char *read_file(const char *path)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
	struct stat facts;
	bool fits = fd != -1 && fstat(fd, &facts) == 0 && facts.st_size <= TEXT_MAX;
	char *text = fits ? mem_alloc((size_t)facts.st_size + 1) : NULL;
	ssize_t n = fits ? read(fd, text, (size_t)facts.st_size) : -1;

	if (fd != -1)
		close(fd);
	if (n > 0)
		return text;
	free(text);
	return NULL;
}

/* The file gets its name only when it is complete. */
static bool write_file(const char *path, const char *text)
{
	char *part = mem_printf("%s.new", path);
	ssize_t size = (ssize_t)strlen(text);
	int fd = open(part, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600);
	bool written = fd != -1 && write(fd, text, (size_t)size) == size && fsync(fd) == 0;

	if (fd != -1)
		close(fd);
	written = written && rename(part, path) == 0;
	free(part);
	return written;
}

static bool same(const char *a, const char *b)
{
	return a && b && strcmp(a, b) == 0;
}

bool shared_files_give(struct shared_files *f, struct runs *runs)
{
	bool complete = true;

	for (int i = 0; i < SHARED_FILES; i++) {
		char *path = mem_printf("%s/%s", f->folder, names[i]), *text = read_file(path);
		char why[WHY_SIZE];
		free(path);
		if (text && !same(text, f->text[i]) &&
			runs_put_file(runs, names[i], text, why) == 0) {
			forget(f, i);
			f->text[i] = text;
		} else {
			complete = complete &&
				   (same(text, f->text[i]) || (!text && i >= REQUIRED_FILES));
			free(text);
		}
	}
	return complete;
}

static bool take_one(struct shared_files *f, int i, char *text)
{
	char *path = mem_printf("%s/%s", f->folder, names[i]), *own = read_file(path);
	bool written = same(own, text) || write_file(path, text);

	free(own);
	free(path);
	if (!written)
		return false;
	forget(f, i);
	f->text[i] = text;
	return true;
}

bool shared_files_take(struct shared_files *f, struct runs *runs)
{
	bool changed = false;

	for (int i = 0; i < SHARED_FILES; i++) {
		char *text = runs_get_file(runs, names[i]);
		if (text && !same(text, f->text[i]) && take_one(f, i, text))
			changed = true;
		else
			free(text);
	}
	return changed;
}

bool shared_files_are_there(const struct shared_files *f)
{
	return f->text[0] != NULL;
}
