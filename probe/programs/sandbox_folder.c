// SPDX-License-Identifier: MIT
/* The private working directory of a program. Its content is untrusted when it is removed. */
#include "probe/programs/sandbox.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define DEPTH_MAX 64 /* of nested directories; deeper ones are left behind */
#define NOBODY    65534

int sandbox_folder_make(struct sandbox_folder *folder)
{
	const char *place = getenv("TMPDIR");
	snprintf(folder->path, sizeof(folder->path), "%s/quorate-program.XXXXXX",
		place != NULL && place[0] == '/' && strlen(place) < PATH_MAX / 2 ? place : "/tmp");
	if (mkdtemp(folder->path) == NULL)
		return -1;
	return geteuid() == 0 ? chown(folder->path, NOBODY, NOBODY) : 0;
}

static void remove_entry(int parent, const char *name, int depth)
{
	if (unlinkat(parent, name, 0) == 0 || depth == DEPTH_MAX)
		return;
	(void)!fchmodat(parent, name, 0700, 0);
	int fd = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	DIR *dir = fd != -1 ? fdopendir(fd) : NULL;
	const struct dirent *entry;
	while (dir != NULL && (entry = readdir(dir)) != NULL)
		if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0)
			remove_entry(fd, entry->d_name, depth + 1);
	if (dir != NULL)
		closedir(dir);
	(void)unlinkat(parent, name, AT_REMOVEDIR);
}

void sandbox_folder_remove(const struct sandbox_folder *folder)
{
	remove_entry(AT_FDCWD, folder->path, 0);
}
