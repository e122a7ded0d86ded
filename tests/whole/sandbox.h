// SPDX-License-Identifier: MIT
#ifndef QUORATE_TESTS_WHOLE_SANDBOX_H
#define QUORATE_TESTS_WHOLE_SANDBOX_H

/* Calls RUN in a process and an empty directory of its own, in memory if possible. Returns whether the process has ended with status 0. */
bool sandbox_run(void (*run)(void *arg), void *arg);

#endif
