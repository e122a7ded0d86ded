// SPDX-License-Identifier: MIT
/*
 * Errors about permissions. They name the user that the program runs as, because in a container or
 * a service that is not the user who reads them, and the command that repairs the file. Commands
 * use the number of the user, whose name may exist only inside of a container.
 */
#ifndef QUORATE_BASE_PERMISSION_H
#define QUORATE_BASE_PERMISSION_H

#include <stddef.h>
#include <sys/stat.h>

/* Each of the three writes a message that begins with PATH into OUT, and returns OUT. */

/* The file PATH could not be opened because of ERROR, which is any value of errno. */
const char *permission_explain_file(char *out, size_t size, const char *path, int error);
/* The same for a directory that the program creates, or of which it needs all files. */
const char *permission_explain_directory(char *out, size_t size, const char *path, int error);
/* Other users have access to PATH, whose status is ST. */
const char *permission_explain_shared(
	char *out, size_t size, const char *path, const struct stat *st);

/*
 * Whether DIRECTORY is a volume that was given to a group of this process: it has that group, and
 * the setgid bit. Kubernetes does this for fsGroup, and gives the group access to all files again
 * at each mount.
 */
bool permission_is_group_volume(const struct stat *directory);

#endif
