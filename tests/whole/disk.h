// SPDX-License-Identifier: MIT
/* Makes the simulated store slow. Like a thread of the real store, each lane keeps its own order. */
#ifndef QUORATE_TESTS_WHOLE_DISK_H
#define QUORATE_TESTS_WHOLE_DISK_H

#include <stdint.h>

enum disk_lane { DISK_STATE, DISK_RESULTS, DISK_QUERIES, DISK_LANES };

/* Applies to later commits or queries. A simulation that sets a delay has to call disk_finish(). */
void disk_set_delay(enum disk_lane lane, int64_t delay_ms);
/* The machine_now_ms() at which the next commit or query is due, but at most UNTIL_MS. */
int64_t disk_next_ms(int64_t until_ms);
/* Finishes the commits and queries that are due by UNTIL_MS. Returns whether there were any. */
bool disk_finish(int64_t until_ms);

#endif
