// SPDX-License-Identifier: MIT
/*
 * Says what would change a decision: for each other decision, the smallest number of seats that
 * would have to vote differently. Pure arithmetic on the quorum rule. tests/prop/outlook_prop.c
 * compares it with the rule itself for all tallies.
 */
#ifndef QUORATE_CORE_OUTLOOK_H
#define QUORATE_CORE_OUTLOOK_H

#include "coordinator/core/quorum.h"

/* The vote of a seat. Unlike a tally, it does not distinguish split seats from absent ones. */
enum answer { ANSWER_DOWN, ANSWER_UP, ANSWER_WARNING, ANSWER_SILENT, ANSWER_COUNT };
extern const char *const answer_names[]; /* down up warning silent */

/*
 * A change of votes that leads to the decision `to`: from[a] seats that now vote `a` would have to
 * vote `answer`.
 */
struct turn {
	enum decision to;
	enum answer answer;
	int from[ANSWER_COUNT];
	int seats;    /* sum of `from` */
	bool whoever; /* any seats with another vote will do, and `from` is only an example */
};

/* There are four decisions, one of which is the current one. */
#define TURNS_MAX 3

/* Fills TURNS with the three decisions other than the present one, the one that needs the fewest
 * seats first. Returns their number, 3. */
int outlook_find_changes(
	const struct quorum_rule *rule, const struct tally *tally, struct turn turns[TURNS_MAX]);

#endif
