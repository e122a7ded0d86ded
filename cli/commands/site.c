// SPDX-License-Identifier: MIT
#include "cli/commands/site.h"

#include "proto/base/file.h"
#include "proto/base/mem.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILE_MAX_BYTES ((size_t)1024 * 1024)

static int complain(FILE *err, const char *path)
{
	fprintf(err, "quorate: cannot write %s: %s\n", path, strerror(errno));
	return -1;
}

int site_write(const char *folder, const json_t *files, FILE *err)
{
	const char *name;
	json_t *text;
	int rc = 0;

	if (mkdir(folder, 0755) == -1 && errno != EEXIST)
		return complain(err, folder);
	json_object_foreach ((json_t *)(uintptr_t)files, name, text) {
		char *path = mem_printf("%s/%s", folder, name);
		if (strchr(name, '/') ||
			!json_is_string(text)) /* no coordinator of ours says that */
			rc = (errno = EINVAL, complain(err, path));
		else if (file_replace_text(path, json_string_value(text), 0666, 0) == -1)
			rc = complain(err, path);
		free(path);
	}
	return rc;
}

bool site_exists(const char *folder)
{
	char *path = mem_printf("%s/index.html", folder);
	bool exists = access(path, F_OK) == 0;

	free(path);
	return exists;
}

int site_remove(const char *folder, const json_t *files, FILE *err)
{
	const char *name;
	json_t *text;
	int rc = 0;

	json_object_foreach ((json_t *)(uintptr_t)files, name, text) {
		char *path = mem_printf("%s/%s", folder, name);
		if (!strchr(name, '/') && unlink(path) == -1 && errno != ENOENT) {
			fprintf(err, "quorate: cannot remove %s: %s\n", path, strerror(errno));
			rc = -1;
		}
		free(path);
	}
	(void)rmdir(folder); /* fails if it has other files, which stay */
	return rc;
}

/* ---- old files */

/* The style in the file knows the class `stale`. */
static int mark(const char *path, const char *plain, const char *stale)
{
	char *text = file_read_text(path, 0, FILE_MAX_BYTES),
	     *at = text ? strstr(text, plain) : NULL, *marked;
	int marks = 0;

	if (at) {
		marked = mem_printf("%.*s%s%s", (int)(at - text), text, stale, at + strlen(plain));
		marks = file_replace_text(path, marked, 0666, 0) == 0;
		free(marked);
	}
	free(text);
	return marks;
}

int site_grow_old(const char *folder, int64_t age_ms, int64_t now_wall_ms)
{
	static const char *const marks[][3] = {{"index.html", "<body>", "<body class=stale>"},
		{"badge.svg", "<svg xmlns", "<svg class=\"stale\" xmlns"}};
	int n = 0;

	for (size_t i = 0; i < ARRAY_LEN(marks); i++) {
		char *path = mem_printf("%s/%s", folder, marks[i][0]);
		struct stat st;
		if (stat(path, &st) == 0 && now_wall_ms - st.st_mtim.tv_sec * 1000 > age_ms)
			n += mark(path, marks[i][1], marks[i][2]);
		free(path);
	}
	return n;
}
