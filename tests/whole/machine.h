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

/* Sets the clock of a new process to NOW_S after the origin WALL_MS, and seeds its random numbers with NOW_S. */
void machine_boot(int64_t wall_ms, int now_s);
/* Lets random numbers follow from SEED and the time, so that an additional alert does not move all later checks. 0: they form one sequence. */
void machine_seed_by_time(int seed);
/* Makes the loop of a second machine with the same clock, for probes that outlive the coordinator. The caller frees it. */
struct loop *machine_boot_remote(uint64_t seed);
/* Since the start of the history. */
int64_t machine_now_ms(void);
/* Moves the clock, and runs nothing. */
void machine_stall(int for_s);
/* Runs everything that is ready, without moving the clock. */
void machine_settle(struct loop *loop);
/* Moves the clock to the next timer of either machine, but not beyond UNTIL_MS, and settles. LOOP is NULL while no coordinator runs. */
void machine_step(struct loop *loop, int64_t until_ms);

#endif
