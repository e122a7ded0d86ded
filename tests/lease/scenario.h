// SPDX-License-Identifier: MIT
/*
 * Scenarios: text files with one statement in each line. '#' begins a comment. Coordinators are
 * called a, b, c …; all slots are with one of them.
 *
 *   coordinators 3
 *   at 20s a stop for 9s          kill, stop, cut; "clock" sets its wall clock: for -2h
 *   at 60s database down for 40s  slow, disk, down
 *   end 100s
 *   expect b owns 64
 *   expect a starts 2
 *   expect taken within 8s
 *   expect replaced 1
 *
 * The laws of world.h have to hold in each of them.
 */
#ifndef QUORATE_TESTS_LEASE_SCENARIO_H
#define QUORATE_TESTS_LEASE_SCENARIO_H

#include "tests/lease/world.h"

/* Returns whether everything was as expected; else what was not is printed. */
bool scenario_play(const char *path);

#endif
