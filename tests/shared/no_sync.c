// SPDX-License-Identifier: MIT
/*
 * Part of the library that the test programs link. A flush has no effect that a test could observe without a power cut, and it takes
 * seconds on a busy disk. These replace the C library's functions, also for SQLite. The real programs of end-to-end tests do flush.
 */
#include <fcntl.h>
#include <unistd.h>

int fsync(int fd)
{
	return fcntl(fd, F_GETFD) == -1 ? -1 : 0;
}

int fdatasync(int fd)
{
	return fsync(fd);
}
