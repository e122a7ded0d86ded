// SPDX-License-Identifier: MIT
/* Namespaces for the test program itself: as root, or by way of a user namespace. */
#ifndef TESTS_UNIT_NAMESPACE_KIT_H
#define TESTS_UNIT_NAMESPACE_KIT_H

#include "quorate/attr.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <unistd.h>

static bool write_file(const char *path, const char *text)
{
	int fd = open(path, O_WRONLY | O_CLOEXEC);
	if (fd == -1)
		return false;
	bool ok = write(fd, text, strlen(text)) == (ssize_t)strlen(text);
	close(fd);
	return ok;
}

/* KINDS: CLONE_NEWNET, CLONE_NEWNS. The process must have one thread. Returns false where that is not allowed. */
static bool own_namespace(int kinds)
{
	if (geteuid() == 0 && unshare(kinds) == 0)
		return true;
	char map[64];
	unsigned uid = geteuid(), gid = getegid();
	if (unshare(CLONE_NEWUSER | kinds) != 0)
		return false;
	snprintf(map, sizeof(map), "0 %u 1", uid);
	bool ok =
		write_file("/proc/self/setgroups", "deny") && write_file("/proc/self/uid_map", map);
	snprintf(map, sizeof(map), "0 %u 1", gid);
	return ok && write_file("/proc/self/gid_map", map);
}

/* Mounts that only this program sees. */
UNUSED static bool own_mounts(void)
{
	if (!own_namespace(CLONE_NEWNS))
		return false;
	/* In a chroot whose root is no mount point they stay shared, so a test unmounts what it mounts. */
	return mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL) == 0 || errno == EINVAL;
}

#endif
