// SPDX-License-Identifier: MIT
/*
 * Which faults a quorum rule tolerates; docs/quorum.md has the table for users. Pure arithmetic. q
 * and u are the quorums for down and up. For n seats of which b lie, p have a broken path (they see
 * everything down) and c are silent:
 *
 *   no false alert     <=>  q >= b + p + 1
 *   no missed alert    <=>  q <= n - b - c
 *   no false recovery  <=>  u >= b + 1  or  q <= n - b - c
 *
 * These hold for the defaults of a dispute too, which only delay. With quorum.second_opinion, let k
 * of the p seats have a second probe that sees the truth, and s of the seats that see the target
 * one that lies. A liar can report an error that is never overruled. Opinions are requested only if
 * a seat says up, so k counts only if b + p + c < n, and s only if b > 0:
 *
 *   no false alert     <=>  q >= b + p - k + 1
 *   no missed alert    <=>  q <= n - b - c - s
 *
 * Without second opinions, a rule without false and missed alerts exists <=> n >= 2b + p + c + 1.
 * tests/prop/quorum_prop.c and second_opinion_prop.c compare all of this with the real rule.
 */
#ifndef QUORATE_CORE_TOLERANCE_H
#define QUORATE_CORE_TOLERANCE_H

#include "coordinator/core/quorum.h"

/* How many seats have which fault; at most rule->seats in all. */
struct seat_faults {
	int lying;          /* b: report whatever does the most harm */
	int broken;         /* p: always report down */
	int silent;         /* c: report nothing */
	int cleared;        /* k: broken, but a second opinion overrules them */
	int lying_opinions; /* s: neither lying nor silent, but their second opinion lies */
};

bool tolerance_no_false_alert(const struct quorum_rule *rule, const struct seat_faults *f);
bool tolerance_no_missed_alert(const struct quorum_rule *rule, const struct seat_faults *f);
bool tolerance_no_false_recovery(const struct quorum_rule *rule, const struct seat_faults *f);
/* Whether any rule over SEATS seats avoids both false and missed alerts. */
bool tolerance_possible(int seats, const struct seat_faults *f);

/* The largest numbers of faulty seats that cause neither a false nor a missed alert: `lying` seats
 * if there is no other fault; or, if none lies, `broken` and `silent` seats at the same time. */
struct seat_faults tolerance_of(const struct quorum_rule *rule);

/* How many more seats may fall silent before fresh votes can no longer reach q. TALLY says which
 * seats vote now. Negative: q cannot be reached even now. */
int tolerance_margin(const struct quorum_rule *rule, const struct tally *tally);

#endif
