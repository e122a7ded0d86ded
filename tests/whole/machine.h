// SPDX-License-Identifier: MIT
/*
 * What the coordinator gets from the machine, made deterministic: the clocks, random numbers, and
 * the threads of the store (disk.c). The program is compiled with hidden symbols, so it replaces only
 * those functions of the product and of the C library that are marked with REPLACES.
 */
#ifndef QUORATE_TESTS_WHOLE_MACHINE_H
#define QUORATE_TESTS_WHOLE_MACHINE_H

#include "proto/base/loop.h"

#define REPLACES __attribute__((visibility("default")))

/* Sets the clock of a new process, and seeds its random numbers with that time. */
void machine_boot(int now_s);
/* Since the start of the history. */
int64_t machine_now_ms(void);
/* Moves the clock, and runs nothing. */
void machine_stall(int for_s);
/* Runs everything that is ready, without moving the clock. */
void machine_settle(struct loop *loop);
/* Moves the clock to the next timer, but not beyond UNTIL_MS, and settles. */
void machine_step(struct loop *loop, int64_t until_ms);

#endif
