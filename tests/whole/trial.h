// SPDX-License-Identifier: MIT
/* Plays and judges a history, in a process and a directory of its own. */
#ifndef QUORATE_TESTS_WHOLE_TRIAL_H
#define QUORATE_TESTS_WHOLE_TRIAL_H

#include "tests/whole/driver.h"
#include "tests/whole/judge.h"

struct trial {
	struct ruling ruling;
	uint64_t checksum;       /* of the record */
	uint64_t pages_checksum; /* of what the pager has accepted */
	size_t n_pages;
};

/* OPTIONS are those of driver.h. */
struct trial trial_run(const struct history *h, unsigned options);
/* Whether the twin of H (twin.h) gets the same pages as in the trial T of H. If not, the pages of both are printed. */
bool trial_twin_agrees(const struct history *h, const struct trial *t);
/* Plays H without a judge, and prints its record as a JSON array. False: the coordinator has failed. */
bool trial_print_record(struct history *h);
/* Makes H as small as it can be while it breaks the same rule as in RULING. In shrink.c. */
void trial_shrink(struct history *h, const struct ruling *ruling);

#endif
