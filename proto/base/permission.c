// SPDX-License-Identifier: MIT
#include "proto/base/permission.h"

#include "proto/base/mem.h"

#include <errno.h>
#include <libgen.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* For example "quorate (uid 7443)". The caller frees it. */
static char *own_user(void)
{
	struct passwd entry, *found = NULL;
	char room[4096];

	if (getpwuid_r(geteuid(), &entry, room, sizeof(room), &found) == 0 && found)
		return mem_printf("%s (uid %u)", found->pw_name, (unsigned)geteuid());
	return mem_printf("uid %u", (unsigned)geteuid());
}

/* The nearest directory above PATH that this user can see. The caller frees it. */
static char *visible_parent(const char *path)
{
	char *parent = mem_strdup(path);
	struct stat st;

	do {
		char *next = mem_strdup(dirname(parent));

		free(parent);
		parent = next;
	} while (stat(parent, &st) == -1 && strcmp(parent, "/") != 0 && strcmp(parent, ".") != 0);
	return parent;
}

/* The command that gives this user access to PATH. The caller frees it. */
static char *remedy(const char *path, bool is_directory)
{
	const char *all = is_directory ? "-R " : "";
	unsigned user = geteuid();
	struct stat st;

	if (stat(path, &st) == 0) {
		if (st.st_uid != user)
			return mem_printf("chown %s%u %s", all, user, path);
		return mem_printf("chmod %s%s %s", all, is_directory ? "u+rwX" : "u+rw", path);
	}
	bool is_hidden = errno == EACCES;
	char *parent = visible_parent(path), *command;

	if (is_hidden)
		command = mem_printf("chmod %c+x %s",
			stat(parent, &st) == 0 && st.st_uid == user ? 'u' : 'o', parent);
	else if (is_directory)
		command = mem_printf("install -d -o %u -m 700 %s", user, path);
	else
		command = mem_printf("chown %u %s", user, parent);
	free(parent);
	return command;
}

static const char *explain(char *out, size_t size, const char *path, int error, bool is_directory)
{
	if (error != EACCES && error != EPERM) {
		snprintf(out, size, "%s: %s", path, strerror(error));
		return out;
	}
	char *user = own_user(), *command = remedy(path, is_directory);

	snprintf(out, size, "%s: %s; this program runs as %s; to give it access: %s", path,
		strerror(error), user, command);
	free(user);
	free(command);
	return out;
}

const char *permission_explain_file(char *out, size_t size, const char *path, int error)
{
	return explain(out, size, path, error, false);
}

const char *permission_explain_directory(char *out, size_t size, const char *path, int error)
{
	return explain(out, size, path, error, true);
}

/* chmod alone would lock this user out of another user's file, so the remedy may begin with
 * chown. */
const char *permission_explain_shared(
	char *out, size_t size, const char *path, const struct stat *st)
{
	bool is_directory = S_ISDIR(st->st_mode);
	char *user = own_user();
	char *chown_first = st->st_uid == geteuid() || geteuid() == 0
				    ? mem_strdup("")
				    : mem_printf("chown %u %s && ", (unsigned)geteuid(), path);

	snprintf(out, size,
		"%s: other users can %s it (mode %03o); this program runs as %s; run: %schmod %s %s",
		path, is_directory ? "write to" : "access", (unsigned)st->st_mode & 0777, user,
		chown_first, is_directory ? "700" : "600", path);
	free(user);
	free(chown_first);
	return out;
}

bool permission_is_group_volume(const struct stat *directory)
{
	int n = getgroups(0, NULL);
	gid_t *groups = mem_array(n > 0 ? (size_t)n : 1, sizeof(*groups));
	bool is_member = directory->st_gid == getegid();

	for (int i = n > 0 ? getgroups(n, groups) : 0; i-- > 0;)
		is_member |= groups[i] == directory->st_gid;
	free(groups);
	return is_member && (directory->st_mode & S_ISGID);
}
