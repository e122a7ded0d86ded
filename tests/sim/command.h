// SPDX-License-Identifier: MIT
/* Runs the real command line in the coordinator's thread, and so on virtual time. */
#ifndef QUORATE_TESTS_SIM_COMMAND_H
#define QUORATE_TESTS_SIM_COMMAND_H

#include "proto/base/loop.h"

#include <jansson.h>

/* WORDS follow "quorate". Returns the standard output, which the caller frees. A failure ends the process. */
char *command_run(struct loop *loop, const json_t *words);

#endif
