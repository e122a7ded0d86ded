// SPDX-License-Identifier: MIT
/* Histories "with people": what people receive, and who is woken. tests/whole/README.md states the laws. */
#ifndef QUORATE_TESTS_LAST_MILE_H
#define QUORATE_TESTS_LAST_MILE_H

#include "tests/whole/judge.h"

void last_mile_draw(struct history *h, uint64_t seed);
/* Like judge_record(). */
void last_mile_judge(
	const struct history *h, const json_t *record, bool traces, struct ruling *out);

#endif
