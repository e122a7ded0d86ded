// SPDX-License-Identifier: MIT
/* Secrets in files that nobody else may read. */
#ifndef QUORATE_BASE_SECRET_H
#define QUORATE_BASE_SECRET_H

#include "quorate/attr.h"

#include <stddef.h>

/* Reads the file PATH, or the credential with its name (credential_file.h), into OUT, which has
 * SIZE bytes, and removes the final newline. Returns -1 with a message in WHY if the file cannot
 * be read, or other users can read it. The caller wipes OUT. */
MUST_CHECK int secret_load(const char *path, char *out, size_t size, char *why, size_t why_size);

#endif
