// SPDX-License-Identifier: MIT
/* The Makefile gives these names to main() and loop_run() in coordinator/main.c. Each simulation defines the second one. */
#ifndef QUORATE_TESTS_WHOLE_PROGRAM_H
#define QUORATE_TESTS_WHOLE_PROGRAM_H

#include "proto/base/loop.h"

int coordinator_main(int argc, char **argv);
void driver_run_loop(struct loop *loop);

#endif
