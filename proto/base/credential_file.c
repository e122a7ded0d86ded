// SPDX-License-Identifier: MIT
#include "proto/base/credential_file.h"

#include "proto/base/file.h"
#include "proto/base/mem.h"
#include "proto/base/permission.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <glob.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static bool is_on_group_volume(const char *path)
{
	char *copy = mem_strdup(path);
	struct stat directory, file;
	bool found = stat(dirname(copy), &directory) == 0 && stat(path, &file) == 0;

	free(copy);
	return found && file.st_gid == directory.st_gid && permission_is_group_volume(&directory);
}

void credential_file_find(struct credential_file *out, const char *path)
{
	const char *folder = getenv("CREDENTIALS_DIRECTORY"), *slash = strrchr(path, '/');
	const char *name = slash ? slash + 1 : path;

	/* Bits of the group may stand for an access list that includes this user. */
	out->forbidden = S_IRWXO;
	if (folder && folder[0] == '/' && name[0] &&
		(size_t)snprintf(out->path, sizeof(out->path), "%s/%s", folder, name) <
			sizeof(out->path) &&
		access(out->path, F_OK) == 0)
		return;
	if (!is_on_group_volume(path))
		out->forbidden = S_IRWXG | S_IRWXO;
	if ((size_t)snprintf(out->path, sizeof(out->path), "%s", path) >= sizeof(out->path))
		out->path[0] = '\0';
}

/* ---- outside of the service */

#define UNIT_MAX_BYTES 65536

/* Whether LINE is a setting such as LoadCredential=NAME:… or ImportCredential=PATTERN. */
static bool provides(char *line, const char *name)
{
	char *value = strchr(line, '=');

	line += strspn(line, " \t");
	if (!value || line[0] == '#' || line[0] == ';')
		return false;
	*value++ = '\0';
	value += strspn(value, " \t");
	value[strcspn(value, ": \t")] = '\0';
	return strstr(line, "Credential") && fnmatch(value, name, 0) == 0;
}

static bool file_provides(const char *path, const char *name)
{
	char *text = file_read_text(path, O_NONBLOCK, UNIT_MAX_BYTES), *rest = text, *line;
	bool found = false;

	while (!found && (line = strsep(&rest, "\n")))
		found = provides(line, name);
	free(text);
	return found;
}

static bool unit_provides(const char *unit, const char *name)
{
	static const char *const places[] = {"/etc", "/run", "/usr/lib"};
	bool found = false;

	for (size_t i = 0; i < sizeof(places) / sizeof(*places) && !found; i++) {
		char *file = mem_printf("%s/systemd/system/%s", places[i], unit);
		char *pattern = mem_printf("%s.d/*.conf", file);
		glob_t drop_ins = {0};

		found = file_provides(file, name);
		(void)glob(pattern, 0, NULL, &drop_ins);
		for (size_t k = 0; k < drop_ins.gl_pathc && !found; k++)
			found = file_provides(drop_ins.gl_pathv[k], name);
		globfree(&drop_ins);
		free(pattern);
		free(file);
	}
	return found;
}

static bool is_started_by_systemd(void)
{
	const char *pid = getenv("SYSTEMD_EXEC_PID");

	return pid && strtol(pid, NULL, 10) == getpid();
}

bool credential_file_is_judgeable(const char *unit, const char *path)
{
	const char *folder = getenv("CREDENTIALS_DIRECTORY"), *slash = strrchr(path, '/');
	struct credential_file file;

	credential_file_find(&file, path);
	if (strcmp(file.path, path) != 0)
		return true;
	/* systemd can set the variable for ExecReload= without making the directory available. */
	if (folder && access(folder, X_OK) == -1)
		return false;
	if (fnmatch("/run/credentials/*", path, 0) == 0 ||
		unit_provides(unit, slash ? slash + 1 : path))
		return false;
	return is_started_by_systemd() || access(path, R_OK) == 0 || errno != EACCES;
}
