// SPDX-License-Identifier: MIT
/*
 * The coordinator that `quorate login` has chosen: its address, how its certificate is recognised,
 * and the key. They belong together, so the pin and the key are used for this address only. The file is
 * readable by its owner alone: login.json in $XDG_CONFIG_HOME/quorate, or in ~/.config/quorate.
 */
#ifndef QUORATE_CLI_LOGIN_FILE_H
#define QUORATE_CLI_LOGIN_FILE_H

#include "quorate/attr.h"

#include <stdio.h>

struct login {
	char *url;
	char *pin; /* NULL: the certificate has to be valid */
	char *ca;  /* NULL: the system's authorities */
	char *key;
};

enum login_found { LOGIN_FOUND, LOGIN_ABSENT, LOGIN_DAMAGED };
/* Fills OUT, which login_clear() empties. DAMAGED: after saying on ERR what is wrong with the file. */
enum login_found login_read(struct login *out, FILE *err);
/* Returns 0, or -1 after saying on ERR why the file could not be written: the old one stays. */
MUST_CHECK int login_write(const struct login *login, FILE *err);
/* The same for removing it; ABSENT: there was none. */
enum login_found login_remove(FILE *err);
void login_clear(struct login *login);
/* Where the file is; NULL: there is no home. Owned by the caller. */
char *login_path(void);

#endif
