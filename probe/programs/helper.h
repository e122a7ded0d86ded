// SPDX-License-Identifier: MIT
/* The process that starts programs for the probe; see order.h. */
#ifndef QUORATE_PROBE_PROGRAMS_HELPER_H
#define QUORATE_PROBE_PROGRAMS_HELPER_H

#include "probe/programs/sandbox.h"
#include "probe/programs/order.h"

/* The argument with which the probe starts itself as the helper: quorate-probe HELPER_WORD PATH …,
 * with its socket as descriptor 3. */
#define HELPER_WORD   "run-programs-for-the-probe"
#define HELPER_SOCKET 3

/* Whether the command line is that of the helper. To be called first in main(). */
bool helper_is_called(int argc, char *const *argv);
/* Serves the probe until the probe exits. Returns the exit status. */
int helper_main(int argc, char *const *argv);

/* ---- supervisor.c */
/* Runs the command for at most LIMIT_MS, reports its outcome to FD, and removes its remaining
 * processes and files. */
void supervisor_run(int fd, int64_t limit_ms, char *const *command, const struct sandbox *sandbox);

#endif
