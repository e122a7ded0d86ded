// SPDX-License-Identifier: MIT
/* The file of a unix socket that a program wants to listen on. */
#ifndef QUORATE_BASE_UNIX_SOCKET_H
#define QUORATE_BASE_UNIX_SOCKET_H

#include "quorate/attr.h"

#include <sys/un.h>

/* Builds the address of PATH, and removes the file if no process listens on it: it is left over
 * from a crash. Returns -1 with errno if the path is too long (ENAMETOOLONG), another program
 * listens there (EADDRINUSE), or the file is not a socket (EEXIST). */
MUST_CHECK int unix_socket_prepare(const char *path, struct sockaddr_un *out);

#endif
