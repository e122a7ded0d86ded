// SPDX-License-Identifier: MIT
#include "coordinator/cluster/alert_snapshot_files.h"

#include "proto/base/clock.h"
#include "proto/base/file.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define KEPT_S (7 * 86400)

static json_t *read_file(const char *path)
{
	struct stat facts;
	json_error_t error;
	json_t *snapshot;

	if (stat(path, &facts) == -1 || clock_wall_ms() / 1000 - facts.st_mtime > KEPT_S)
		return NULL;
	if (!(snapshot = json_load_file(path, 0, &error)))
		log_warning(
			"memo.unreadable path=%s error=%s", log_quote(path), log_quote(error.text));
	return snapshot;
}

void alert_snapshot_files_each(
	const char *folder, void (*fn)(void *arg, json_t *snapshot), void *arg)
{
	DIR *dir = opendir(folder);

	if (!dir) {
		if (errno != ENOENT)
			log_errno("memo.read_failed path=%s", log_quote(folder));
		return;
	}
	for (const struct dirent *entry; (entry = readdir(dir));) {
		if (entry->d_name[0] == '.')
			continue;
		char *path = mem_printf("%s/%s", folder, entry->d_name);
		json_t *snapshot = read_file(path);
		if (snapshot)
			fn(arg, snapshot);
		else
			unlink(path);
		json_decref(snapshot);
		free(path);
	}
	closedir(dir);
}

/* The loop must not wait for the disk during an outage, so there is no fsync(): the copies on other
 * coordinators cover a power failure. */
void alert_snapshot_file_write(const char *folder, const char *alert, const char *text)
{
	char *path = mem_printf("%s/%s", folder, alert);
	bool written = (mkdir(folder, 0700) == 0 || errno == EEXIST) &&
		       file_replace_text(path, text, 0600, FILE_NO_SYNC) == 0;

	if (!written && log_ratelimit("memo.write", 60000) >= 0)
		log_errno("memo.write_failed path=%s", log_quote(path));
	free(path);
}

void alert_snapshot_file_remove(const char *folder, const char *alert)
{
	char *path = mem_printf("%s/%s", folder, alert);

	if (unlink(path) == -1 && errno != ENOENT)
		log_errno("memo.remove_failed path=%s", log_quote(path));
	free(path);
}
