// SPDX-License-Identifier: MIT
#include "cli/commands/site.h"

#include "proto/base/file.h"
#include "proto/base/mem.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILE_MAX_BYTES ((size_t)1024 * 1024)

static int report_write_error(FILE *err, const char *path)
{
	fprintf(err, "quorate: cannot write %s: %s\n", path, strerror(errno));
	return -1;
}

/* Whether NAME is that of an incident's file, or of a further part of the history. Other files are
 * not ours. */
static bool is_notice_file(const char *name)
{
	int end = 0;

	(void)!sscanf(name, "incident-%*36[0-9a-f-].html%n", &end);
	if (end != (int)strlen("incident-.html") + 36) {
		end = 0;
		(void)!sscanf(name, "history-%*2[0-9].html%n", &end);
	}
	return end > 0 && !name[end];
}

/* Whether NAME is that of a component's badge. */
static bool is_badge_file(const char *name)
{
	int end = 0;

	(void)!sscanf(name, "badge.%*64[0-9a-z_-].svg%n", &end);
	if (end == 0)
		(void)!sscanf(name, "badge.%*64[0-9a-z_-].%*2[0-9]d.svg%n", &end);
	return end > 0 && !name[end];
}

static int remove_file(const char *folder, const char *name, FILE *err)
{
	char *path = mem_printf("%s/%s", folder, name);
	int rc = unlink(path) == -1 && errno != ENOENT ? -1 : 0;

	if (rc == -1)
		fprintf(err, "quorate: cannot remove %s: %s\n", path, strerror(errno));
	free(path);
	return rc;
}

/* An incident or a component that was removed from the page must not stay public here. */
static int remove_outdated(const char *folder, const json_t *files, FILE *err)
{
	DIR *dir = opendir(folder);
	int rc = 0;

	for (const struct dirent *e; dir && (e = readdir(dir));)
		if ((is_notice_file(e->d_name) || is_badge_file(e->d_name)) &&
			!json_object_get(files, e->d_name) &&
			remove_file(folder, e->d_name, err) == -1)
			rc = -1;
	if (dir)
		closedir(dir);
	return rc;
}

int site_write(const char *folder, const json_t *files, FILE *err)
{
	const char *name;
	json_t *text;
	int rc = 0;

	if (mkdir(folder, 0755) == -1 && errno != EEXIST)
		return report_write_error(err, folder);
	json_object_foreach ((json_t *)(uintptr_t)files, name, text) {
		char *path = mem_printf("%s/%s", folder, name);
		/* A real coordinator never sends this. */
		if (strchr(name, '/') || !json_is_string(text))
			rc = (errno = EINVAL, report_write_error(err, path));
		else if (file_replace_text(path, json_string_value(text), 0666, 0) == -1)
			rc = report_write_error(err, path);
		free(path);
	}
	return files && remove_outdated(folder, files, err) == -1 ? -1 : rc;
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
	int rc = remove_outdated(folder, files, err);

	json_object_foreach ((json_t *)(uintptr_t)files, name, text)
		if (!strchr(name, '/') && remove_file(folder, name, err) == -1)
			rc = -1;
	(void)rmdir(folder); /* fails if it has other files, which stay */
	return rc;
}

/* ---- old files */

/* Replaces PLAIN with STALE in the file, whose style sheet defines the class `stale`. Returns 1 if
 * it did. */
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

/* Returns 1 if it has marked the file NAME. */
static int mark_if_old(const char *folder, const char *name, int64_t cutoff_wall_ms)
{
	char *path = mem_printf("%s/%s", folder, name);
	bool is_page = strcmp(name, "index.html") == 0 || is_notice_file(name);
	struct stat st;
	int n = 0;

	if ((is_page || strcmp(name, "badge.svg") == 0 || is_badge_file(name)) &&
		stat(path, &st) == 0 && st.st_mtim.tv_sec * 1000 < cutoff_wall_ms)
		n = is_page ? mark(path, "<body>", "<body class=stale>")
			    : mark(path, "<svg xmlns", "<svg class=\"stale\" xmlns");
	free(path);
	return n;
}

int site_mark_stale(const char *folder, int64_t age_ms, int64_t now_wall_ms)
{
	DIR *dir = opendir(folder);
	int n = 0;

	for (const struct dirent *e; dir && (e = readdir(dir));)
		n += mark_if_old(folder, e->d_name, now_wall_ms - age_ms);
	if (dir)
		closedir(dir);
	return n;
}
