// SPDX-License-Identifier: MIT
/*
 * The coordinator that `quorate login` has chosen: its address, how its certificate is recognised,
 * and the key. They belong together, so the pin and the key are used for this address only. The
 * file is readable by its owner alone: login.json in $XDG_CONFIG_HOME/quorate, or in
 * ~/.config/quorate.
 */
#ifndef QUORATE_CLI_LOGIN_FILE_H
#define QUORATE_CLI_LOGIN_FILE_H

#include "quorate/attr.h"

#include <stdio.h>

struct login {
	char *url;
	char *pin; /* NULL: the certificate has to be valid */
	char *ca;  /* NULL: the system's CAs */
	char *key;
};

enum login_found { LOGIN_FOUND, LOGIN_ABSENT, LOGIN_DAMAGED };
/* Fills OUT; release it with login_clear(). Returns LOGIN_DAMAGED after printing an error to
 * ERR. */
enum login_found login_read(struct login *out, FILE *err);
/* Returns 0, or -1 after printing an error to ERR; the old file is then unchanged. */
MUST_CHECK int login_write(const struct login *login, FILE *err);
/* Removes the file. Returns LOGIN_ABSENT if there was none, or LOGIN_DAMAGED after printing an
 * error. */
enum login_found login_remove(FILE *err);
void login_clear(struct login *login);
/* The path of the file, which the caller frees; NULL: there is no home directory. */
char *login_path(void);

#endif
