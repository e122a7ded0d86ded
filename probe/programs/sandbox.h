// SPDX-License-Identifier: MIT
/*
 * The sandbox of a program, set up between fork() and execve(). Inside it, a program
 *
 * - has no privilege, and cannot get one: no setuid bit and no file capability works;
 * - reads what the probe's user may read, but not the probe's own secrets (Landlock);
 * - writes only into a private working directory, which is removed afterwards;
 * - has limits of memory, processes, open files, processor time and the size of files;
 * - has no file of the probe open, and of the environment only PATH, LANG and TMPDIR.
 *
 * Network access is not restricted: that is up to the operator who configures the program.
 */
#ifndef QUORATE_PROBE_PROGRAMS_SANDBOX_H
#define QUORATE_PROBE_PROGRAMS_SANDBOX_H

#include "quorate/attr.h"

#include <limits.h>
#include <stdint.h>

#define SANDBOX_HIDDEN_MAX 8

/* The settings of all sandboxes: the real paths of files and directories that no program may
 * read. */
struct sandbox {
	char *hidden[SANDBOX_HIDDEN_MAX];
	int n_hidden;
};
/* A path of HIDDEN that does not exist is left out. */
void sandbox_init(struct sandbox *sandbox, int n_hidden, char *const *hidden);

/* The private directory of one run. */
struct sandbox_folder {
	char path[PATH_MAX];
};
/* Returns 0, or -1 and errno. */
MUST_CHECK int sandbox_folder_make(struct sandbox_folder *folder);
void sandbox_folder_remove(const struct sandbox_folder *folder);

/*
 * Enters the sandbox irreversibly. OUT and ERR become the standard output and error; every other
 * file is closed by execve(). The program may use LIMIT_MS of processor time. Returns 0, or -1 and
 * errno.
 */
MUST_CHECK int sandbox_enter(const struct sandbox *sandbox, const struct sandbox_folder *folder,
	int out, int err, int64_t limit_ms);
/* The environment of the program: borrowed, and valid until the next call. */
char *const *sandbox_environment(const struct sandbox_folder *folder);

/* ---- landlock.c */
/*
 * From now on this process and its children read everything but the N paths HIDDEN and what is in
 * them, write only into FOLDER, and signal only each other where the kernel supports that (Linux
 * 6.12). It needs no_new_privs. Returns 0, or -1 and errno: ENOSYS or EOPNOTSUPP if this kernel has
 * no Landlock.
 */
MUST_CHECK int landlock_restrict(char *const *hidden, int n, const char *folder);

#endif
