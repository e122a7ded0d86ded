// SPDX-License-Identifier: MIT
/*
 * Secrets from the service manager (LoadCredential=NAME:/etc/… of systemd). If
 * CREDENTIALS_DIRECTORY has a file with the same name as the configured one, it is used instead. So
 * the configuration is the same inside and outside of the service, and the original file can belong
 * to root.
 */
#ifndef QUORATE_BASE_CREDENTIAL_FILE_H
#define QUORATE_BASE_CREDENTIAL_FILE_H

#include <limits.h>
#include <sys/stat.h>

struct credential_file {
	char path[PATH_MAX];
	mode_t forbidden; /* permissions that the file must not have, since others could read it */
};
/* Finds the file to open for PATH. If PATH is too long, the result does not exist. */
void credential_file_find(struct credential_file *out, const char *path);
/*
 * Whether this process finds the same for PATH as the service UNIT would. That is not so if it may
 * lack the unit's credentials, or the rights of the unit's user.
 */
bool credential_file_is_judgeable(const char *unit, const char *path);

#endif
