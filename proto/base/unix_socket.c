// SPDX-License-Identifier: MIT
#include "proto/base/unix_socket.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

/* A socket file without a listener is left over from a crash. Returns -1 if there is a listener. */
static int remove_stale_socket(const struct sockaddr_un *address)
{
	struct stat facts;
	int fd, rc = 0;

	if (lstat(address->sun_path, &facts) == 0 && !S_ISSOCK(facts.st_mode)) {
		errno = EEXIST; /* connecting to a plain file is "refused", too */
		return -1;
	}
	fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd == -1)
		return -1;
	if (connect(fd, (const struct sockaddr *)address, sizeof(*address)) == 0 ||
		errno == EAGAIN) {
		errno = EADDRINUSE;
		rc = -1;
	} else if (errno == ECONNREFUSED) {
		rc = unlink(address->sun_path);
	} else if (errno != ENOENT) {
		rc = -1;
	}
	int saved = errno;
	close(fd);
	errno = saved;
	return rc;
}

int unix_socket_prepare(const char *path, struct sockaddr_un *out)
{
	*out = (struct sockaddr_un){.sun_family = AF_UNIX};
	if (strlen(path) >= sizeof(out->sun_path)) {
		errno = ENAMETOOLONG;
		return -1;
	}
	memcpy(out->sun_path, path, strlen(path) + 1);
	return remove_stale_socket(out);
}
