// SPDX-License-Identifier: MIT
/* Histories "with guarantees": when the failures of an ordinary installation wake people. tests/whole/README.md states the laws and their bounds. */
#ifndef QUORATE_TESTS_WAKING_GUARANTEES_H
#define QUORATE_TESTS_WAKING_GUARANTEES_H

#include "tests/whole/judge.h"

/* Like file_of(). */
json_t *guarantees_file(const struct world *w);
void guarantees_draw(struct history *h, uint64_t seed);
/* The time within which the outage that MONITOR has now must page, by LAW_TOTAL or LAW_MAJORITY. */
int guarantees_bound_s(const struct world *w, int monitor, enum law law);
/* Like judge_record(). */
void guarantees_judge(
	const struct history *h, const json_t *record, bool traces, struct ruling *out);

#endif
