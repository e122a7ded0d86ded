// SPDX-License-Identifier: MIT
/* Copies of the planner with one mistake each. planner_mutants.py writes their source. */
#ifndef QUORATE_TESTS_PLANNER_MUTANTS_H
#define QUORATE_TESTS_PLANNER_MUTANTS_H

#include "tests/planner/driver.h"

struct mutant {
	const char *name; /* NULL ends the list */
	int law;          /* that it breaks */
	planner_fn *planner;
};
/* NULL in planner-laws, which is built without them because they take long to compile. */
[[gnu::weak]] extern const struct mutant mutants[];

#endif
