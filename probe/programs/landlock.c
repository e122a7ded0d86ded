// SPDX-License-Identifier: MIT
/*
 * Landlock lets a process give up access to files (Linux 5.13, landlock(7)). It has only rules
 * that allow. So everything around a hidden path is allowed: the other entries of its directory,
 * those of the parent directory, and so on.
 */
#include "probe/programs/sandbox.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/landlock.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define READING (LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_EXECUTE)
#define WRITING                                                                                    \
	(LANDLOCK_ACCESS_FS_WRITE_FILE | LANDLOCK_ACCESS_FS_REMOVE_DIR |                           \
		LANDLOCK_ACCESS_FS_REMOVE_FILE | LANDLOCK_ACCESS_FS_MAKE_CHAR |                    \
		LANDLOCK_ACCESS_FS_MAKE_DIR | LANDLOCK_ACCESS_FS_MAKE_REG |                        \
		LANDLOCK_ACCESS_FS_MAKE_SOCK | LANDLOCK_ACCESS_FS_MAKE_FIFO |                      \
		LANDLOCK_ACCESS_FS_MAKE_BLOCK | LANDLOCK_ACCESS_FS_MAKE_SYM)
/* Newer than the kernel headers of Debian 12. */
#define ACCESS_FS_TRUNCATE         (1ULL << 14)
#define SCOPE_ABSTRACT_UNIX_SOCKET (1ULL << 0)
#define SCOPE_SIGNAL               (1ULL << 1)
enum { VERSION_OF_TRUNCATE = 3, VERSION_OF_SCOPES = 6 };

/* struct landlock_ruleset_attr of Linux 6.12. Older kernels accept it as long as what they do not
 * know is 0. */
struct ruleset {
	uint64_t files, network, scopes;
};

/* Returns 0, or -1 and errno. A missing path needs no rule, and the target of a symbolic link has
 * its own. */
static int allow(int rules, const char *path, uint64_t access)
{
	struct landlock_path_beneath_attr rule = {.allowed_access = access};
	struct stat is;
	int fd = open(path, O_PATH | O_NOFOLLOW | O_CLOEXEC);
	if (fd == -1)
		return errno == ENOENT || errno == EACCES ? 0 : -1;
	int failed = fstat(fd, &is);
	rule.parent_fd = fd;
	if (failed == 0 && !S_ISLNK(is.st_mode))
		failed = (int)syscall(
			SYS_landlock_add_rule, rules, LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
	int error = errno;
	close(fd);
	errno = error;
	return failed;
}

/* Whether OUTER is INNER, or a directory that contains it. */
static bool contains_path(const char *outer, const char *inner)
{
	size_t n = strlen(outer);
	if (n > 0 && outer[n - 1] == '/')
		n--;
	return strncmp(outer, inner, n) == 0 && (inner[n] == '/' || inner[n] == '\0');
}

static int allow_around(int rules, const char *path, char *const *hidden, int n)
{
	char inner[PATH_MAX];
	bool whole = true;
	for (int i = 0; i < n; i++) {
		if (contains_path(hidden[i], path))
			return 0;
		whole = whole && !contains_path(path, hidden[i]);
	}
	if (whole)
		return allow(rules, path, READING);
	DIR *dir = opendir(path);
	const struct dirent *entry;
	int failed = 0;
	while (dir != NULL && failed == 0 && (entry = readdir(dir)) != NULL) {
		if (strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0)
			continue;
		int length = snprintf(inner, sizeof(inner), "%s/%s",
			strcmp(path, "/") == 0 ? "" : path, entry->d_name);
		if (length < (int)sizeof(inner))
			failed = allow_around(rules, inner, hidden, n);
	}
	if (dir != NULL)
		closedir(dir);
	return failed;
}

/* ---- the ruleset */

static int add_rules(int rules, char *const *hidden, int n, const char *folder, uint64_t writing)
{
	if (allow_around(rules, "/", hidden, n) == -1 ||
		allow(rules, "/dev/null", LANDLOCK_ACCESS_FS_WRITE_FILE) == -1)
		return -1;
	return allow(rules, folder, READING | writing);
}

int landlock_restrict(char *const *hidden, int n, const char *folder)
{
	int version =
		(int)syscall(SYS_landlock_create_ruleset, NULL, 0, LANDLOCK_CREATE_RULESET_VERSION);
	uint64_t writing = WRITING | (version >= VERSION_OF_TRUNCATE ? ACCESS_FS_TRUNCATE : 0);
	struct ruleset all = {.files = READING | writing,
		.scopes = version >= VERSION_OF_SCOPES ? SCOPE_ABSTRACT_UNIX_SOCKET | SCOPE_SIGNAL
						       : 0};
	int rules = (int)syscall(SYS_landlock_create_ruleset, &all, sizeof(all), 0);
	if (rules == -1 || add_rules(rules, hidden, n, folder, writing) == -1)
		return -1;
	return (int)syscall(SYS_landlock_restrict_self, rules, 0);
}
